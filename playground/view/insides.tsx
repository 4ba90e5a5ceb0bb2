import { useMemo, useRef } from "preact/hooks";
import type { Recording } from "../../scenarios/results/recording.ts";
import { named } from "../names.ts";
import { flightsOf, presenceAnchor, serverAnchor } from "../scene/flights.ts";
import { recordAt, recordsIn } from "../scene/records.ts";
import { presenceAt, type ServerView } from "../scene/servers.ts";
import { tailsAt } from "../scene/tails.ts";
import { Flights } from "./flights.tsx";
import { RecordCard } from "./recordCard.tsx";
import { TailsCard } from "./tailsCard.tsx";
import { Word } from "./word.tsx";

interface Props {
	readonly recording: Recording;
	readonly servers: ReadonlyArray<ServerView>;
	readonly at: number;
	readonly isCalm: boolean;
}

/** What Roblox's stores hold at one moment, and the requests that travel between them and the servers. */
export function Insides({ recording, servers, at, isCalm }: Props) {
	const stage = useRef<HTMLElement>(null);
	const flights = useMemo(() => flightsOf(recording), [recording]);
	const records = useMemo(() => recordsIn(recording), [recording]);
	const names = useMemo(() => new Map(recording.servers.map(({ jobId, name }) => [jobId, name])), [recording]);
	const isShown = ({ server }: { readonly server: string }): boolean => servers.some(({ name }) => name === server);
	return (
		<section class="insides" ref={stage} aria-label="Locks, logs and requests">
			<h2>Locks, logs and requests</h2>
			<div class="senders">
				{servers.map(({ name, id, state }) => (
					<div key={name} class="card" data-state={state}>
						<h3>
							{named(name)} <Word of="JobId">{id}</Word>
						</h3>
						<div class="dock" data-anchor={serverAnchor(name)} />
					</div>
				))}
			</div>
			<div class="card">
				<h3>
					<Word of="presence">Heartbeats</Word>
				</h3>
				{presenceAt(recording, at)
					.filter(isShown)
					.map(({ server, left, sinceBeat }) => (
						<div class="beat" key={server} data-anchor={presenceAnchor(server)} data-server={server}>
							<b>{named(server)}</b>
							<meter
								min={0}
								max={recording.presence.ttlSeconds}
								low={recording.presence.ttlSeconds - 5}
								optimum={recording.presence.ttlSeconds}
								value={left}
								aria-label={`${named(server)} counts as alive for`}
							/>
							<span>
								{sinceBeat === undefined ? "none" : left > 0 ? `${left.toFixed(1)} s` : "silent"}
							</span>
						</div>
					))}
			</div>
			<TailsCard tails={tailsAt(recording, at).filter(isShown)} />
			{records.map((changes) => {
				const record = recordAt(changes, at, (jobId) => names.get(jobId) ?? "another server");
				return <RecordCard key={record.anchor} record={record} at={at} />;
			})}
			<Flights flights={flights} at={at} stage={stage} isCalm={isCalm} />
		</section>
	);
}
