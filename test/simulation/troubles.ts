import { Server } from "../../kit/cloud/server";
import { TraceCall } from "../../kit/cloud/trace";
import { isPrompt } from "./tailLog";

/** Seconds after which a server no longer waits for a call. */
const GIVEN_UP_SECONDS = 30;

/** What has held up a server that has ended, read from the trace. */
export class Troubles {
	/** When it last ran: its end, or the start of the pause in which it ended. */
	public readonly stoppedAt: number;
	private readonly pauses = new Array<readonly [from: number, to: number]>();
	private readonly calls: ReadonlyArray<TraceCall>;

	public constructor({ world, name, endedAt }: Server) {
		let pausedAt: number | undefined;
		for (const { at, server, text } of world.trace.events) {
			if (server !== name || at > endedAt!) continue;
			if (text === "pause") pausedAt ??= at;
			if (text !== "resume" || pausedAt === undefined) continue;
			this.pauses.push([pausedAt, at]);
			pausedAt = undefined;
		}
		this.stoppedAt = pausedAt ?? endedAt!;
		this.calls = world.trace.calls.filter((call) => call.server === name && !isPrompt(call, this.stoppedAt));
	}

	/** Seconds for which it has run since then. Nobody plays on a frozen server. */
	public playedSince(at: number): number {
		return this.pauses.reduce((left, [from, to]) => (from >= at ? left - (to - from) : left), this.stoppedAt - at);
	}

	/** Whether it was frozen in this time, or a call for `key`, or any, failed or was slow. Tails and heartbeats have its JobId. */
	public has(key: string | undefined, from: number, to = math.huge): boolean {
		if (this.pauses.some(([paused, resumed]) => paused <= to && resumed >= from)) return true;
		return this.calls.some(
			(call) =>
				(key === undefined || call.key === key) &&
				call.at <= to &&
				(call.answeredAt ?? call.at + GIVEN_UP_SECONDS) >= from,
		);
	}
}
