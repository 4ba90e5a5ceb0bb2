import { DataStoreService, RunService } from "@rbxts/services";
import { ROSTER_NAME } from "../../../../src/wal/roster";
import { show } from "../../facts/fact";
import { Findings, timed } from "../findings";
import { Scene, setCoins, Stage, valueOf } from "../stage";

const [FIRST, SECOND, PLAYING, SELLER, BUYER] = [101, 102, 103, 104, 105];
/** A crash may cost 4 s of play. */
const KEPT_SECONDS = 5;
/** Of a trade's six writes. */
const WRITES_BEFORE_CRASH = 3;

const SAMPLES = { bytes: buffer.fromstring("bytes"), number: 0.1 + 0.2, position: new Vector3(0.1, -2.5, 1e6) };

/** What a task's server is like before it has done anything. */
export function noteServer(found: Findings): void {
	found.fact("A task runs", RunService.IsStudio() || game.JobId === "" ? "in Studio" : "on a live server");
	found.fact("BindToClose in a task", pcall(() => game.BindToClose(() => {}))[0] ? "is accepted" : "throws");
	const { StandardRead, StandardWrite, OrderedWrite, StandardList } = Enum.DataStoreRequestType;
	for (const kind of [StandardRead, StandardWrite, OrderedWrite, StandardList]) {
		found.figure(`First budget: ${kind.Name}`, DataStoreService.GetRequestBudgetForRequestType(kind), "requests");
	}
}

export const start: Scene = {
	title: "The first players",
	requests: 10,
	a: (stage) => {
		const { found, link, players } = stage;
		found.figure(
			"Baton: a first join",
			timed(() => stage.join(FIRST)),
		);
		const profile = players.get(FIRST)!;
		setCoins(profile, 1);
		found.figure(
			"Baton: a save",
			timed(() => valueOf(profile.save())),
		);
		setCoins(profile, 2);
		found.figure(
			"Baton: a release",
			timed(() => stage.leave(profile)),
		);
		found.fact("The two tasks are", link.hear("jobId") === game.JobId ? "one server" : "two servers");
		const stored = [FIRST, SECOND].map((userId) => `${valueOf(players.peek(userId))?.coins}`);
		found.promise("Both servers start, and store a player with these coins", stored.join(" and "), "2 and 3");
	},
	b: (stage) => {
		const profile = stage.join(SECOND);
		setCoins(profile, 3);
		stage.leave(profile);
		stage.link.tell("jobId", game.JobId);
	},
};

/** Who is on the roster, and whether a sweep would visit them. Yields. */
function listed({ cloud, platform }: Stage): string {
	cloud.stored.waitForBudget(Enum.DataStoreRequestType.OrderedList, 1);
	const names = new Array<string>();
	for (const { key, value } of cloud.ordered(ROSTER_NAME).GetSortedAsync(true, 100).GetCurrentPage()) {
		// The second copy of Baton, in the stuck trade, may be cut off before it has checked in.
		if (key.sub(-2) === "-2") continue;
		names.push(`${key === platform.jobId ? "a" : "b"}${value > platform.time() ? "" : " (overdue)"}`);
	}
	names.sort();
	return names.isEmpty() ? "nobody" : names.join(" and ");
}

export const roster: Scene = {
	title: "The roster",
	requests: 0,
	a: (stage) => {
		const { found, cloud } = stage;
		found.promise("The roster lists the servers", listed(stage), "a and b");
		const ordered = cloud.ordered(ROSTER_NAME);
		found.figure(
			"An ordered store: a write",
			timed(() => ordered.SetAsync("probe", 2 ** 40)),
		);
		cloud.stored.waitForBudget(Enum.DataStoreRequestType.OrderedList, 1);
		let keys = new Array<unknown>();
		const readOverdue = () => (keys = ordered.GetSortedAsync(true, 100, undefined, os.time()).GetCurrentPage());
		found.figure("An ordered store: a page", timed(readOverdue));
		found.fact("A page of the roster's overdue servers has", `${keys.size()} entries`);
		ordered.RemoveAsync("probe");
	},
};

export const crash: Scene = {
	title: "A crash",
	requests: 50,
	a: (stage) => {
		const { found, link, players } = stage;
		link.hear("crashed");
		const userIds = [PLAYING, SELLER, BUYER];
		const seconds = timed(() => stage.together(userIds.size(), (index) => stage.join(userIds[index - 1])));
		found.figure("Baton: three joins after a crash", seconds);
		const [playing, seller, buyer] = userIds.map((userId) => players.get(userId)!.data.coins);
		found.promise(`An unsaved edit, ${KEPT_SECONDS} s before the crash`, playing === 7 ? "kept" : "lost", "kept");
		const { samples } = players.get(PLAYING)!.data;
		const recovered = show(samples && { ...samples, position: stage.baton.fromStored(samples.position) });
		const state = recovered === show(SAMPLES) ? "unchanged" : recovered;
		found.promise("An unsaved buffer, 17-digit number and Vector3 are recovered", state, "unchanged");
		const isWhole = (seller === 100 && buyer === 100) || (seller === 130 && buyer === 70);
		const whole = "whole or undone";
		found.promise("A trade that the crash cuts", isWhole ? whole : `${seller} and ${buyer} coins`, whole);
	},
	// The task then ends. It is cut off first, since Roblox may close its server in good order.
	b: (stage) => {
		const { baton, cloud } = stage;
		const [playing, seller, buyer] = [PLAYING, SELLER, BUYER].map((userId) => stage.join(userId));
		valueOf(
			playing.update(() => ({ coins: 7, samples: { ...SAMPLES, position: baton.toStored(SAMPLES.position) } })),
		);
		task.wait(KEPT_SECONDS);
		let writes = 0;
		cloud.onWritten = () => (cloud.isCut = ++writes >= WRITES_BEFORE_CRASH);
		let hasAnswered = false;
		task.spawn(() => {
			baton.trade(seller, buyer, (mine, yours) => [{ coins: mine.coins + 30 }, { coins: yours.coins - 30 }]);
			hasAnswered = true;
		});
		while (!cloud.isCut && !hasAnswered) task.wait();
		if (hasAnswered) error("the trade has ended before the crash", 0);
		stage.link.tell("crashed");
	},
};

export const shutdown: Scene = {
	title: "A shutdown",
	requests: 5,
	a: (stage) => {
		stage.shutDown();
		const servers = listed(stage).gsub(" %(overdue%)", "")[0];
		stage.found.promise("After task a has closed and task b has crashed, the roster lists", servers, "b");
	},
};
