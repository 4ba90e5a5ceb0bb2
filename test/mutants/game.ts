import { DataDriver } from "../../src";
import { Break, Load } from "./mutant";

/** Returns the class `DataDriver`, so that a mutant can replace its methods. */
export function drivers(load: Load): DataDriver<object> {
	return (load("src/driver/dataDriver") as { DataDriver: unknown }).DataDriver as DataDriver<object>;
}

/**
 * Makes an exported function return an error where it would throw. What it throws after calling the game's own function
 * is still thrown.
 */
export function throwsNothing(path: string, name: string): Break {
	return (load) => {
		const { BatonError, err } = load("src") as typeof import("../../src");
		const exported = load(path) as Record<string, (...args: Array<defined>) => unknown>;
		const original = exported[name];
		exported[name] = (...args) => {
			let hasCalled = false;
			const watched = args.map((arg) => {
				if (!typeIs(arg, "function")) return arg;
				return (...given: Array<defined>) => {
					hasCalled = true;
					return (arg as (...given: Array<defined>) => unknown)(...given);
				};
			});
			const [isOk, answer] = pcall(() => original(...watched));
			if (!isOk && hasCalled) error(answer, 0);
			return isOk ? answer : err(new BatonError("busy", tostring(answer)));
		};
	};
}
