import { playBeside, Beside } from "../../../bench/peers/beside";
import { crashRows } from "../../../scenarios/cases/crash";
import { allOrNothing } from "../../../scenarios/cases/findings";
import { handoffRows } from "../../../scenarios/cases/handoff";
import { cases } from "../../../scenarios/cases/index";
import { Recording } from "../../../scenarios/cases/scenario";
import { expectText, holds, must, near, same } from "../assertions";
import { boot } from "../host";

/** The moments at which each fault is added, as shares of a case's operation. */
const SHARES = [0.02, 0.3, 1];
/** The playground begins this many seconds before the operation, or earlier. */
const LEAD_SECONDS = 0.3;
/** Plays 40 servers first, and then the same as `crash-inventory`. */
const SLOW_CASE = "crash-after-many-servers";

function record(id: string, mishaps: string): Recording {
	return cases.find((each) => each.id === id)!.record("live", 1, mishaps);
}

function balancesOf({ aftermath }: Recording): string {
	return aftermath!.balances.map(({ owner, coins }) => `${owner}: ${coins}`).join(", ");
}

/** Returns the faults that the playground offers at a moment. */
function buttonsAt({ servers, events }: Recording, at: number): Array<string> {
	const hasEnded = (name: string): boolean =>
		events.some((event) => event.at <= at && event.server === name && ["crash", "closed"].includes(event.text));
	const faults = ["lose", "fail"];
	for (const { name, startedAt } of servers) {
		if (startedAt <= at && !hasEnded(name)) faults.push(`silence.${name}`, `crash.${name}`);
	}
	return faults.map((fault) => `${fault}@${string.format("%.3f", at + 0.0005)}`);
}

function eventsBefore({ events }: Recording, at: number): string {
	return events.mapFiltered((event) => (event.at < at ? `${event.at} ${event.text}` : undefined)).join("\n");
}

/** Adds a fault to `earlier`, and returns what is wrong with the result, if anything. */
function flawOf(id: string, earlier: Recording, mishaps: string, at: number): string | undefined {
	const recording = record(id, mishaps);
	const { failure, aftermath } = recording;
	if (failure !== undefined || aftermath === undefined) return `${mishaps}: ${failure}`;
	const isKnown = !aftermath.balances.isEmpty() && aftermath.balances.every(({ coins }) => coins !== undefined);
	if (!isKnown) return `${mishaps}: ${balancesOf(recording)}`;
	if (aftermath.finding?.isWhole === false) return `${mishaps}: ${aftermath.finding.text} ${balancesOf(recording)}`;
	if (eventsBefore(recording, at) !== eventsBefore(earlier, at)) return `${mishaps} changes what came before it`;
	return undefined;
}

function beside(id: string, mishaps: string): Array<Beside> {
	const rows = new Array<Beside>();
	playBeside({ id, profile: "live", seed: 1, mishaps, boot }, (row) => rows.push(row));
	return rows;
}

export = () => {
	for (const { id } of cases) {
		it(`${id} ends with known, whole balances after each fault at several moments [full]`, () => {
			const plain = record(id, "");
			const [since, { endsAt }] = [plain.since!, plain];
			const all = [math.max(0, since - LEAD_SECONDS), ...SHARES.map((share) => since + share * (endsAt - since))];
			const flaws = new Array<string>();
			for (const at of id === SLOW_CASE ? [all[0]] : all) {
				for (const button of buttonsAt(plain, at)) {
					const flaw = flawOf(id, plain, button, at);
					if (flaw !== undefined) flaws.push(flaw);
				}
			}
			same(flaws.join("\n"), "", "the flaws");
		});
	}

	for (const id of ["crash-play-kept", "trade-committed", "transaction-mixed-stores", "limited-drop"]) {
		it(`${id} survives a second fault while the players rejoin, and while their data is saved [full]`, () => {
			const first = `crash.S1@${record(id, "").since! + 0.5}`;
			const once = record(id, first);
			const flaws = new Array<string>();
			for (const at of [8, 1, 0.1, 0].map((early) => once.endsAt - early)) {
				for (const button of buttonsAt(once, at)) {
					const flaw = flawOf(id, once, `${first},${button}`, at);
					if (flaw !== undefined) flaws.push(flaw);
				}
			}
			same(flaws.join("\n"), "", "the flaws");
		});
	}

	for (const { id } of [...crashRows, ...handoffRows]) {
		it(`${id} has measured coins for every library after each server's crash [full]`, () => {
			const plain = record(id, "");
			for (const crash of buttonsAt(plain, plain.since! + 0.1).filter((button) => holds(button, "crash"))) {
				const rows = beside(id, crash);
				for (const { library, coinsAfter } of rows) must(coinsAfter !== undefined, `${library} after ${crash}`);
				const player = record(id, crash).aftermath!.balances.find(({ owner }) => owner === "Player 7");
				if (player !== undefined) same(rows[0].coinsAfter, player.coins, `Baton's coins after ${crash}`);
			}
		});
	}

	it("after an added crash, a new server shows a trade as committed or as undone", () => {
		const { since, upTo } = record("trade-committed", "");
		const [early, late] = [since! + 0.01, upTo! - 0.01].map((at) => record("trade-committed", `crash.S1@${at}`));
		same(balancesOf(early), "Player 1: 100, Player 2: 100", "the balances after an early crash");
		expectText(early.aftermath!.finding!.text, "changed nothing");
		same(balancesOf(late), "Player 1: 90, Player 2: 110", "the balances after a late crash");
		expectText(late.aftermath!.finding!.text, "committed");
		same(late.servers.map(({ name }) => name).join(), "S1, S2", "the servers");
	});

	it("a trade with only one side, or with another amount, is not whole", () => {
		for (const [mine, yours] of [
			[90, 100],
			[100, 110],
			[80, 120],
		]) {
			const { isWhole } = allOrNothing("trade", [
				[mine, 100, 90],
				[yours, 100, 110],
			]);
			same(isWhole, false, `${mine} and ${yours}`);
		}
	});

	it("a player whose next server has crashed joins a third, with every library", () => {
		const recording = record("crash-play-kept", "crash.S2@55");
		same(balancesOf(recording), "Player 7: 25", "the balances");
		const joins = recording.events.filter(({ text }) => text === "join 7");
		same(joins.map(({ server }) => server).join(), "S1, S3", "the servers joined");
		const others = beside("crash-play-kept", "crash.S2@55");
		const baton = others.shift()!;
		same(baton.coinsAfter, 25, "Baton's coins");
		const back = recording.events.find(({ server, text }) => server === "S3" && text.sub(1, 7) === "Player7")!;
		near(baton.waitSeconds, back.at - joins[1].at, 1e-6, "Baton's wait in the table");
		same(others.size(), 2, "the other libraries");
		for (const { library, waitSeconds, coinsAfter } of others)
			must(waitSeconds !== undefined && coinsAfter === 0, `${library}: ${waitSeconds} s, ${coinsAfter} coins`);
	});
};
