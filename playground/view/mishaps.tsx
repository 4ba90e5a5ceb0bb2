import type { ThrownMishap } from "../../scenarios/results/recording.ts";
import { named } from "../names.ts";
import type { ServerView } from "../scene/servers.ts";

interface Props {
	readonly thrown: ReadonlyArray<ThrownMishap>;
	readonly servers: ReadonlyArray<ServerView>;
	readonly onAdd: (fault: string) => void;
	readonly onRemove: (index: number) => void;
}

function labelOf(kind: ThrownMishap["kind"], server = ""): string {
	const labels = {
		lose: "Lose the next message",
		fail: "Fail the next write",
		silence: `Stop the heartbeats of ${server} for 30 s`,
		crash: `Crash ${server}`,
	};
	return named(labels[kind]);
}

/** The faults other than a crash, and a list of those that the visitor has added. */
export function Mishaps({ thrown, servers, onAdd, onRemove }: Props) {
	const button = (kind: ThrownMishap["kind"], server?: string) => (
		<button
			key={`${kind} ${server}`}
			type="button"
			onClick={({ detail }) => {
				if (detail < 2) onAdd(server === undefined ? kind : `${kind}.${server}`);
			}}
		>
			{labelOf(kind, server)}
		</button>
	);
	return (
		<section class="mishaps" aria-label="Other faults">
			<h2>Other faults</h2>
			<div class="buttons">
				{button("lose")}
				{button("fail")}
				{servers.filter(({ state }) => state === "running").map(({ name }) => button("silence", name))}
			</div>
			<ul>
				{thrown.map(({ kind, server, at, hits }, index) => (
					<li key={index}>
						At {at.toFixed(2)} s: {labelOf(kind, server)}{" "}
						{hits === 0 && <span class="quiet">(it had no effect) </span>}
						<button
							type="button"
							class="small"
							onClick={() => {
								onRemove(index);
							}}
						>
							Remove it
						</button>
					</li>
				))}
			</ul>
		</section>
	);
}
