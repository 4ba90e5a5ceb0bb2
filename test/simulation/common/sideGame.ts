import { World } from "../../../kit/cloud/world";
import { Verdicts } from "../judge/judge";

/** The result of a small game that a seed plays beside its main one, in a separate world. */
export interface SideReport {
	/** The rules that were broken; undefined if all were kept. */
	readonly failure?: string;
	readonly counts?: ReadonlyMap<string, number>;
	readonly trace: () => string;
}

/** Collects the verdicts on one game. */
export class Findings implements Verdicts {
	public readonly problems = new Array<string>();
	public readonly counts = new Map<string, number>();

	public constructor(public readonly world: World) {}

	public broken(key: string, text: string, at = this.world.now()): void {
		this.world.trace.note("rule", `BROKEN for ${key}: ${text}`);
		this.problems.push(string.format("%.3f %s: %s", at, key, text));
	}

	public count(what: string, times = 1): void {
		this.counts.set(what, (this.counts.get(what) ?? 0) + times);
	}

	/** Runs the game in its world. An error counts as a broken rule. */
	public play(title: string, body: () => void): SideReport {
		const { world, problems, counts } = this;
		const [isOk, cause] = pcall(() => world.run(body));
		if (!isOk) problems.push(tostring(cause));
		const failure = problems.isEmpty() ? undefined : `${title}:\n  ${problems.join("\n  ")}`;
		return { failure, counts, trace: () => world.trace.toText() };
	}
}
