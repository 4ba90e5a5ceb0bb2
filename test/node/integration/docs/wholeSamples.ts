// These turn a sample of the manual into a module that exports the given names.

export function wholeTypeScript(code: string, names: ReadonlyArray<string>): string {
	return `${code}\nexport = { ${names.join(", ")} };\n`;
}

export function wholeLuau(code: string, names: ReadonlyArray<string>): string {
	const fields = names.map((name) => `${name} = ${name}`).join(", ");
	return `local Baton = require(game:GetService("ServerScriptService").Baton)\n${code}\nreturn { ${fields} }\n`;
}

/** A cooldown would keep most clicks from the code behind it. */
export function withoutCooldown(code: string): string {
	return code.replace(/\bCOOLDOWN = \d+/, "COOLDOWN = 0");
}
