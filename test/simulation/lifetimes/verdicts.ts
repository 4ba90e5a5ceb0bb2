import { Findings } from "../common/sideGame";
import { EXEMPTED } from "../judge/judge";
import { keyOf } from "./api";
import { Exemption, EXEMPTIONS } from "./exemptions";

/** Reports a life's broken rules and exemptions, each once for an action. */
export class Verdicts {
	private readonly reported = new Set<string>();

	public constructor(private readonly findings: Findings) {
		// The report lists an exemption that no life needs with 0, so that it can be removed.
		for (const [, why] of pairs(EXEMPTIONS)) findings.count(EXEMPTED + why, 0);
	}

	public exempt(id: string, why: Exemption): void {
		if (this.reported.has(`${id} ${why}`)) return;
		this.reported.add(`${id} ${why}`);
		this.findings.world.trace.note("rule", `${id} is exempt: ${why}`);
		this.findings.count(EXEMPTED + why);
	}

	/** Reports the first problem with each action. */
	public broken(user: number, id: string, problem: string): void {
		if (!this.reported.has(id)) this.findings.broken(keyOf(user), `${id} ${problem}`);
		this.reported.add(id);
	}
}
