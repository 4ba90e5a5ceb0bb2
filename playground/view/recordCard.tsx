import { named } from "../names.ts";
import type { RecordView } from "../scene/records.ts";
import { isMeaning } from "../words.ts";
import { Word } from "./word.tsx";

/** Virtual seconds for which a change is marked. */
const FRESH_SECONDS = 0.4;

/** What a key holds: a player's record, a journal, a marker, a shard of a stock. */
export function RecordCard({ record, at }: { readonly record: RecordView; readonly at: number }) {
	const { anchor, title, kind, fields, changedAt } = record;
	const isFresh = at - changedAt < FRESH_SECONDS;
	return (
		<div class={`card record ${kind} ${isFresh ? "fresh" : ""}`} data-record={anchor}>
			<div class="head">
				<h3>
					<Word of={kind}>{title}</Word>
				</h3>
				<div class="dock" data-anchor={anchor} />
			</div>
			{fields.length === 0 ? (
				<p class="quiet">nothing stored</p>
			) : (
				<dl>
					{fields.map(({ name, text, tone = "" }) => (
						<div key={name}>
							<dt>{isMeaning(name) ? <Word of={name}>{name}</Word> : named(name)}</dt>
							<dd class={tone}>{named(text)}</dd>
						</div>
					))}
				</dl>
			)}
		</div>
	);
}
