import assert from "node:assert/strict";
import { withMishap } from "../../../../playground/address.ts";
import { serversAt } from "../../../../playground/scene/servers.ts";
import type { Beside } from "../../../../scenarios/results/account.ts";
import type { Recording } from "../../../../scenarios/results/recording.ts";
import type { HostEvent } from "../../../../tools/host/protocol.ts";
import { runLuauProgram } from "../../../../tools/host/runProgram.ts";
import { makeTestPlace } from "../../../../tools/lib/testPlace.ts";

/** The faults of one run, as the page's address has them. */
export type Faults = ReadonlyArray<string>;

const place = await makeTestPlace();

async function play(what: string, id: string, runs: ReadonlyArray<Faults>): Promise<Array<HostEvent>> {
	const events: Array<HostEvent> = [];
	const argument = { what, case: id, profile: "live", seed: "1", mishaps: runs.map((each) => each.join()).join(";") };
	await runLuauProgram(
		{ places: [place], program: "playground", argument },
		{ onEvent: (each) => events.push(each) },
	);
	assert.deepEqual(
		events.filter(({ type }) => type === "unrecorded"),
		[],
	);
	return events;
}

/** Records a case as the page's worker does, once for each of `runs`. */
export async function record(id: string, ...runs: ReadonlyArray<Faults>): Promise<Array<Recording>> {
	return (await play("recording", id, runs)).flatMap((event) => (event.type === "recorded" ? [event.recording] : []));
}

/** Plays a case with the other libraries, once for each of `runs`. */
export async function beside(id: string, ...runs: ReadonlyArray<Faults>): Promise<Array<Beside>> {
	return (await play("beside", id, runs)).flatMap((event) => (event.type === "beside" ? [event.played] : []));
}

/** Returns the run that each of the page's fault buttons leads to, if it is pressed at `at`. */
export function pressesAt(recording: Recording, at: number, earlier: Faults = []): Array<Faults> {
	const running = serversAt(recording, at).filter(({ state }) => state === "running");
	const faults = ["lose", "fail", ...running.flatMap(({ name }) => [`silence.${name}`, `crash.${name}`])];
	return faults.map((fault) => withMishap(earlier, fault, at));
}
