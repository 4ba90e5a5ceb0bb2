import type { Chance, Move } from "../engine/model.ts";
import { judgeReturn } from "./judge.ts";
import {
	NO_GENERATION,
	type Put,
	type SessionWrite,
	type Setup,
	type Taking,
	type World,
	type Write,
} from "./state.ts";
import type { Player } from "./stories.ts";

export function unlock(setup: Setup, world: World, player: Player): void {
	world.records[player].seq = undefined;
	world.violation ??= judgeReturn(setup, world, player);
}

/** Applies a write, and returns whether the store accepted it. */
export function land(setup: Setup, world: World, write: Write): boolean {
	const { places } = world;
	switch (write.kind) {
		case "put":
			return landPut(setup, world, write);
		case "take":
			return landTaking(setup, world, write);
		case "save":
		case "release":
			return landSessionWrite(setup, world, write);
		case "opening": {
			if ((places.spill?.opening ?? 0) >= write.opening) return false;
			const kept = setup.on.keepOnOpen ? places.spill : undefined;
			places.spill = { number: 0, ...NO_GENERATION, ...kept, opening: write.opening, isClosed: undefined };
			return true;
		}
		case "stub":
			places.primary &&= {
				form: 1,
				number: places.primary.number,
				...NO_GENERATION,
				isClosed: true,
				isStub: true,
			};
			return true;
		case "removal":
			places.spill = undefined;
			return true;
	}
}

function landPut({ on }: Setup, { places }: World, { place, value, makes }: Put): boolean {
	const stored = places[place];
	if (stored === undefined) {
		if (place === "primary" ? !makes : on.noMake) return false;
	} else {
		const isOvertaken = stored.number >= value.number && (place === "primary" || on.spillCompare);
		if (stored.isClosed || isOvertaken || (on.opening && stored.opening !== value.opening)) return false;
	}
	places[place] = value;
	return true;
}

function landTaking(setup: Setup, world: World, { player, seq, tail }: Taking): boolean {
	const record = world.records[player];
	if (record.seq === undefined || (record.seq !== seq && !tail?.isLoggedRelease)) return false;
	if (tail && record.seq >= tail.from && record.seq <= tail.to) record.data = { ...record.data!, ...tail.patch };
	unlock(setup, world, player);
	return true;
}

function landSessionWrite(setup: Setup, world: World, { kind, player, seq, version }: SessionWrite): boolean {
	if ((world.records[player].seq ?? Infinity) >= seq) return false;
	world.records[player] = { data: setup.story[player][version], seq };
	if (kind === "release") unlock(setup, world, player);
	return true;
}

/** Whether a late write could still change anything. */
export function matters(world: World, write: Write): boolean {
	if ("player" in write) {
		const { seq } = world.records[write.player];
		return seq !== undefined && (write.kind === "take" || seq < write.seq);
	}
	const { primary } = world.places;
	if (write.kind !== "put" || write.place !== "primary" || write.makes || primary === undefined) return true;
	return !primary.isClosed && (world.budget.loss > 0 || primary.number < write.value.number);
}

/** Sends the write that `begin` builds. It either gets a response or may be applied late. */
export type Send<W> = <T extends Write>(
	label: string,
	begin: (next: W) => T,
	onAnswer?: (next: W, hasLanded: boolean, write: T) => void,
) => void;

export function senderOf<W extends World>(setup: Setup, { budget }: W, move: Move<W>, chance: Chance): Send<W> {
	return (label, begin, onAnswer) => {
		const answer = (next: W): void => {
			const write = begin(next);
			const hasLanded = land(setup, next, write);
			onAnswer?.(next, hasLanded, write);
		};
		move(label, answer, chance);
		if (budget.late === 0) return;
		move(`${label}: no answer`, (next) => {
			next.budget.late -= 1;
			next.late.push(begin(next));
		});
	};
}
