import { robloxPlatform } from "../../../src/platform/roblox";
import { CheckStore } from "../checkStore";
import { Section } from "../report";
import { dataStoreFacts } from "./dataStoreFacts";
import { startClone } from "./disposableScript";
import { expectation, FactStore, measureFact } from "./fact";
import { otherFacts } from "./otherFacts";
import { scriptFacts } from "./scriptFacts";
import { valueFacts } from "./valueFacts";

/** Measures the facts that the emulated cloud rests on, on the real services. */
export class FactCheck {
	public readonly section = new Section(["Fact", "Expected"], { good: "as expected", bad: "Roblox has changed" });

	public constructor(
		private readonly platform = robloxPlatform(),
		private readonly stored = new CheckStore(),
	) {}

	/** Measures all at once, and removes their keys. Yields. */
	public measure(startScript = startClone): void {
		const { platform, stored } = this;
		const store = stored.store as unknown as FactStore;
		const prefix = `${stored.run}fact`;
		const facts = [...dataStoreFacts, ...otherFacts, ...valueFacts, ...scriptFacts];
		let left = facts.size();
		facts.forEach((fact, index) => {
			const tell = this.section.add(fact.what, expectation(fact));
			platform.task.spawn(() => {
				const measure = (time: string) => {
					return measureFact(fact, {
						platform,
						store,
						startScript,
						key: stored.note(`${prefix}${index}${time}`),
					});
				};
				// Any call can fail once, so report a difference only if it occurs twice.
				const first = measure("a");
				const { measured, isGood } = first.isGood ? first : measure("b");
				tell(measured, isGood);
				left -= 1;
			});
		});
		while (left > 0) platform.task.wait(0.1);
		stored.clean(prefix);
	}
}
