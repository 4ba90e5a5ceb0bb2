import { Chaos } from "./chaos";

/** Returns true if the module's `expectedErrors` allow this message. */
export function isExpectedError({ expectedErrors = [] }: Partial<Chaos>, message: string): boolean {
	return expectedErrors.some((part) => message.find(part, 1, true)[0] !== undefined);
}

/** Returns true if a `pcall` or an `xpcall` of the running thread would catch an error. */
export function isInProtectedCall(): boolean {
	for (let level = 1; ; level++) {
		const [called] = debug.info(level, "f") as LuaTuple<[unknown]>;
		if (called === undefined) return false;
		if (called === pcall || called === xpcall) return true;
	}
}
