import type { Account } from "../../scenarios/results/account.ts";
import type { Address } from "../address.ts";
import { caseOf } from "../cases.ts";
import { type Row, rowOf, verdictOf } from "../claims.ts";
import { nameOf } from "../names.ts";
import { useBeside } from "../playback/useBeside.ts";

const LIBRARIES = ["Baton", "ProfileStore", "Lapis"];

const MARKS = { kept: "✓", open: "!", lost: "✕" };

interface Props {
	readonly account: Account;
	readonly of: Address;
	/** What to say instead of the outcome, until the run has been shown to its end. */
	readonly pending?: { readonly headline: string; readonly details: string };
}

/** What is at stake, and at the end what became of it. */
export function Outcome({ account, of, pending }: Props) {
	const verdict = verdictOf(account);
	const { headline, details } = pending ?? verdict;
	const isOver = pending === undefined;
	return (
		<section class="outcome" aria-label="Outcome" data-tone={isOver ? verdict.tone : "pending"}>
			<div class="verdict" aria-live="polite">
				{isOver && <span aria-hidden="true">{MARKS[verdict.tone]}</span>}
				<p class="headline">{headline}</p>
				<p>{details}</p>
			</div>
			{caseOf(of.case).isCompared === true ? (
				<Libraries account={account} of={of} isOver={isOver} />
			) : (
				isOver && <Players account={account} />
			)}
		</section>
	);
}

function Players({ account }: Pick<Props, "account">) {
	const players = account.players.map((player) => ({ name: nameOf(player.user), row: rowOf(account, player) }));
	const shared = account.shared.map(({ name, coins }) => ({
		name,
		row: { coins: `${coins}`, wait: "", isLoss: false },
	}));
	return <Table heading="Player" lines={[...players, ...shared]} blank="" />;
}

/** The same case with each library, unchanged from npm. */
function Libraries({ account, of, isOver }: Pick<Props, "account" | "of"> & { readonly isOver: boolean }) {
	const { played, problem } = useBeside(of);
	const lines = LIBRARIES.map((name, index) => {
		const its = index === 0 ? account : played.find(({ library }) => library === name)?.account;
		return { name, row: isOver && its !== undefined ? rowOf(its, its.players[0]!) : undefined };
	});
	return <Table heading="Library" lines={lines} blank={!isOver ? "–" : problem === undefined ? "…" : "not known"} />;
}

interface TableProps {
	readonly heading: string;
	readonly lines: ReadonlyArray<{ readonly name: string; readonly row?: Row }>;
	/** Stands for the figures of a line without a row. */
	readonly blank: string;
}

function Table({ heading, lines, blank }: TableProps) {
	return (
		<table>
			<thead>
				<tr>
					<th scope="col">{heading}</th>
					<th scope="col">Coins</th>
					<th scope="col">Wait</th>
				</tr>
			</thead>
			<tbody>
				{lines.map(({ name, row }) => (
					<tr key={name}>
						<th scope="row">{name}</th>
						<td class={row?.isLoss === true ? "bad" : ""}>{row?.coins ?? blank}</td>
						<td>{row?.wait ?? blank}</td>
					</tr>
				))}
			</tbody>
		</table>
	);
}
