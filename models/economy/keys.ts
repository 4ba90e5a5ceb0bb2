import type { Move } from "../engine/model.ts";
import { copyOf } from "../engine/values.ts";
import { type Call, type Errand, type Key, type On, ORIGIN, type Run, type World } from "./state.ts";

/** Returns the possible results of adding one request to a run. The game's `decide` may grant or refuse each time. */
function withRequest(on: On, run: Run, call: Call, id: number, { grantedOn }: Errand): Array<Run> {
	const { key, replies } = run;
	const answer = key.answers[id];
	const isSuccessor = call.session !== ORIGIN;
	replies[id] = "no";
	if (answer === "fence") return [run];
	if (answer === "grant" && (on.known || isSuccessor)) {
		replies[id] = "give";
	} else if (id <= key.floor) {
		if (on.look) replies[id] = "look";
	} else if (isSuccessor) {
		if (!on.fence || key.isSoldOut) return [run];
		key.answers[id] = "fence";
		run.writes = true;
	} else {
		const granting = copyOf(run);
		granting.key.answers[id] = "grant";
		granting.replies[id] = "give";
		granting.grants.push(id);
		granting.writes = true;
		if (on.doubt && grantedOn >= key.seq) run.writes = true;
		if (!key.isSoldOut) return [granting, run];
	}
	return [run];
}

/** Returns every possible result of a call's transform for one value of its key. */
function runsOf(on: On, world: World, call: Call, key: Key): Array<Run> {
	const { errands } = world.sessions[call.session]!;
	const first: Run = { key: copyOf(key), replies: errands.map(() => undefined), grants: [], writes: false };
	for (const id of call.forgotten) {
		first.writes ||= key.answers[id] !== undefined;
		first.key.answers[id] = undefined;
	}
	return call.asked.reduce(
		(runs, id) => runs.flatMap((run) => withRequest(on, run, call, id, errands[id]!)),
		[first],
	);
}

function write(world: World, shard: number, key: Key): void {
	if (world.budget.stale) world.previous[shard] = world.keys[shard];
	world.keys[shard] = { ...key, seq: key.seq + 1 };
}

/** Whether nobody has written the key since the call's last run read it. */
export function canLand(world: World, { run, shard }: Call): boolean {
	return run?.key.seq === world.keys[shard]!.seq;
}

/** The store's moves for a call: run its transform, or store its last result. `find` locates the call in any state. */
export function storeMoves(on: On, world: World, move: Move<World>, name: string, find: (of: World) => Call): void {
	const call = find(world);
	const { run: last, shard } = call;
	if (call.replies !== undefined) return;
	if (last !== undefined && canLand(world, call)) {
		const land = (next: World): void => {
			write(next, shard, last.key);
			for (const id of last.grants) next.granted[id]! += 1;
			Object.assign(find(next), { run: undefined, replies: last.replies });
		};
		move(`${name} lands`, land, "sure");
		return;
	}
	const stale = last === undefined ? world.previous[shard] : undefined;
	for (const key of stale === undefined ? [world.keys[shard]!] : [world.keys[shard]!, stale]) {
		for (const run of runsOf(on, world, call, key)) {
			const replies = call.asked.map((id) => `, ${run.replies[id]} ${id}`).join("");
			const change = (next: World): void => {
				if (key === stale && --next.budget.stale! === 0) next.previous = [];
				const { errands } = next.sessions[call.session]!;
				for (const id of run.grants) errands[id]!.grantedOn = Math.max(errands[id]!.grantedOn, key.seq);
				Object.assign(find(next), run.writes ? { run } : { run: undefined, replies: run.replies });
			};
			const label = `${name} runs on Seq ${key.seq}${replies}${run.writes ? "" : ", and writes nothing"}`;
			move(label, change, key === stale ? "luck" : "sure");
		}
	}
}

/** Other servers' writes to a key. A sweep may remove any answer at any time, so safety depends on no clock. */
export function otherServerMoves(on: On, world: World, move: Move<World>, shard: number): void {
	const key = world.keys[shard]!;
	if (world.keys.length > 1 && !key.isSoldOut) {
		move(`others buy the rest of shard ${shard}`, (next) => write(next, shard, { ...key, isSoldOut: true }));
	}
	key.answers.forEach((answer, id) => {
		if (answer === "grant" && on.archive && !world.archive[id]) {
			move(`a sweep archives ${id}`, (next) => (next.archive[id] = true));
		} else if (answer !== undefined) {
			move(`a sweep removes ${id} from key ${shard}`, (next) => {
				const swept = copyOf(key);
				swept.answers[id] = undefined;
				if (on.floor) swept.floor = Math.max(key.floor, id);
				write(next, shard, swept);
			});
		}
	});
}
