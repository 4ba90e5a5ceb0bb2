import { named } from "../names.ts";
import { type TailsView, tailsAnchor } from "../scene/tails.ts";
import { Word } from "./word.tsx";

/** What servers keep for the case that they crash. */
export function TailsCard({ tails }: { readonly tails: ReadonlyArray<TailsView> }) {
	return (
		<div class="card tails">
			<h3>
				<Word of="unsaved">Write-ahead log</Word>
			</h3>
			{tails.map(({ server, unsaved, isSpilled, closedBy }) => (
				<div class="tail" key={server} data-anchor={tailsAnchor(server)} data-server={server}>
					<b>{named(server)}</b>
					<span>
						{unsaved.length === 0
							? "nothing"
							: unsaved.map(({ key, text }) => `${named(key)}: ${text}`).join("; ")}
						{isSpilled && <em> (in a DataStore, because MemoryStore cannot hold it)</em>}
						{closedBy !== undefined && <em> (closed by {named(closedBy)})</em>}
					</span>
				</div>
			))}
		</div>
	);
}
