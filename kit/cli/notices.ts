import type { Notice } from "../host/protocol.js";
import { counted } from "./counted.js";
import type { Files } from "./locate.js";

/** More notices of a kind than this are only counted. */
const SHOWN = 20;

/** Collects a run's warnings and stuck `WaitForChild` calls, deduplicated across servers. */
export class Notices {
	private readonly lines = { wait: new Set<string>(), warning: new Set<string>() };

	public constructor(private readonly files: Files) {}

	public add({ kind, text, trace }: Notice): void {
		const frames = trace.split("\n").filter((line) => /:\d+/.test(line) && !line.startsWith("host/"));
		const frame = frames.find((line) => this.files.isOwn(line)) ?? frames[0];
		const where = frame === undefined ? "" : `${this.files.translate(frame.replace(/(:\d+) .*/, "$1"))}: `;
		const what = kind === "wait" ? `still waits in ${text}` : this.files.translate(text).trimEnd();
		this.lines[kind].add(`⚠ ${where}${what.replaceAll("\n", "\n    ")}`);
	}

	public isEmpty(): boolean {
		return this.lines.wait.size + this.lines.warning.size === 0;
	}

	public report(): string {
		const list = (lines: Set<string>): Array<string> =>
			lines.size > SHOWN ? [...[...lines].slice(0, SHOWN), `… and ${lines.size - SHOWN} more`] : [...lines];
		const hint = "If these instances exist only in your saved place, pass that file: --place game.rbxl";
		const { wait, warning } = this.lines;
		return [...list(warning), ...list(wait), ...(wait.size > 0 ? [hint] : [])].join("\n");
	}

	public waiting(): string {
		return `${counted(this.lines.wait.size, "script")} waiting`;
	}

	/** Formats the totals for the run's summary line. */
	public counts(): string {
		return `${this.waiting()}, ${counted(this.lines.warning.size, "warning")}`;
	}
}
