import { readFileSync } from "node:fs";
import ts from "typescript";
import { fromRoot } from "../lib/root.ts";
import { LuauTypeWriter } from "../release/luauTypes.ts";
import { CITED_PAGES, EXAMPLES, PAGES, type Source } from "./referenceEntries.ts";
import { constructorSignatures, signaturesOf } from "./signatures.ts";

const GENERATED =
	"<!-- npm run docs -- --write generates this page from the declarations that tools/docs/referenceEntries.ts lists -->";

const CONVENTIONS = `In a signature, \`T\` is the type of your data. \`DeepReadonly<T>\` is \`T\` made read-only at any depth, \`Draft<T>\` is writable, and in \`Starter<T>\` any field is optional. \`FieldOf<T>\` is the name of a required top-level field, and \`NumberFieldOf<T>\` that of a number. In Luau, functions are fields of the \`Baton\` module. The test kit ships no Luau types, so its Luau signatures are translated from TypeScript.

A call that can fail returns a [\`Result\`](reference/types.md#result). Check \`success\`, then read \`value\` or \`error\`, or call \`unwrap()\` to get the value or throw. Events have \`Connect\`, \`Once\` and \`Wait\`, as well as \`connect\` and \`once\`.

The package also exports Baton's building blocks, which few games need: \`Handoff\`, \`MemoryDriver\`, \`MessageDriver\`, \`Scheduler\`, \`Signal\`, \`robloxPlatform\` and \`plainKernel\`. On the site, TypeScript API in the sidebar documents every export. [Troubleshooting](troubleshooting.md) leads to the cause and fix of each error, kick and warning.`;

/** Returns a declaration's doc comment as Markdown without its examples, or undefined if it is not for users. */
function markdownOf(node: ts.NamedDeclaration): string | undefined {
	const comment = ts.getJSDocCommentsAndTags(node).find(ts.isJSDoc)?.getText();
	const isHidden = (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Private) !== 0;
	if (comment === undefined || isHidden || comment.includes("@internal")) return undefined;
	return comment
		.replace(/^\/\*\*|\*\/$|^[\t ]*\* ?(?!\/)/gm, "")
		.replace(/```[^]*?```/g, "")
		.replace(/\{@link (\S+)\}/g, "`$1`")
		.trim()
		.replace(/(?<!\n)\n(?!\n|- ) */g, " ")
		.replace(/^(?!- )(.+)\n- /gm, "$1\n\n- ")
		.replace(/"([^"]+)" in the manual/g, (words, title: string) =>
			title in CITED_PAGES ? `[${title}](../${CITED_PAGES[title]})` : words,
		);
}

/** Returns the declarations of a name in a file, which are several if it has overloads. */
function declarationsOf(path: string, name: string): ReadonlyArray<ts.NamedDeclaration> {
	const file = fromRoot(`${path}.ts`);
	return ts
		.createSourceFile(file, readFileSync(file, "utf8").replaceAll("\r\n", "\n"), ts.ScriptTarget.ESNext, true)
		.statements.flatMap((statement): ReadonlyArray<ts.NamedDeclaration> =>
			ts.isVariableStatement(statement)
				? statement.declarationList.declarations
				: [statement as ts.DeclarationStatement],
		)
		.filter((node) => node.name?.getText() === name);
}

/** Returns a member's doc comment, or else that of its type if the same file declares it. */
function descriptionOf(node: ts.NamedDeclaration, path: string): string | undefined {
	const isBare = ts.isPropertySignature(node) && ts.getJSDocCommentsAndTags(node).length === 0;
	return markdownOf((isBare ? declarationsOf(path, node.type!.getText())[0] : undefined) ?? node);
}

function constructorEntryOf(path: string, name: string, writer: LuauTypeWriter): Array<string> {
	const node = declarationsOf(path, name).find(ts.isClassDeclaration)?.members.find(ts.isConstructorDeclaration);
	const description = node && markdownOf(node);
	if (node === undefined || description === undefined) throw new Error(`${name} has no documented constructor`);
	return [`### \`${name}.new()\``, constructorSignatures(node, writer), description];
}

function typeEntryOf(path: string, name: string, writer: LuauTypeWriter): Array<string> {
	const [node] = declarationsOf(path, name);
	if (node === undefined) throw new Error(`${path}#${name} is missing`);
	const description = markdownOf(node);
	return [`### \`${name}\``, signaturesOf([node], "", writer), ...(description !== undefined ? [description] : [])];
}

function entriesOf([declaration, prefix = ""]: Source, writer: LuauTypeWriter): Array<string> {
	const [path, name, member] = declaration.split("#") as [string, string, string?];
	if (member === "new") return constructorEntryOf(path, name, writer);
	if (member === "*") return typeEntryOf(path, name, writer);
	const nodes = declarationsOf(path, name)
		.flatMap((node): ReadonlyArray<ts.NamedDeclaration> =>
			ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node) ? node.members : [node],
		)
		// A constructor can declare properties as its parameters.
		.flatMap((node) => (ts.isConstructorDeclaration(node) ? node.parameters : [node]))
		.filter((node) => node.name !== undefined && (member === undefined || node.name.getText() === member));
	const entries = [...new Set(nodes.map((node) => node.name!.getText()))].flatMap((each) => {
		const overloads = nodes.filter(
			(node) => node.name!.getText() === each && descriptionOf(node, path) !== undefined,
		);
		// Of several overloads, the last documented one is the general case.
		const node = overloads.at(-1);
		if (node === undefined) return [];
		const example = EXAMPLES[prefix + each];
		return [
			// The heading has no parameters, so that a new one does not change its anchor.
			`### \`${prefix}${each}${ts.isFunctionLike(node) ? "()" : ""}\``,
			signaturesOf(overloads, prefix, writer),
			descriptionOf(node, path)!,
			...(example !== undefined ? [`[Example](../${example})`] : []),
		];
	});
	if (entries.length === 0) throw new Error(`${declaration} is missing or has no doc comments`);
	return entries;
}

function pageOf(title: string, parts: ReadonlyArray<string>): string {
	return `${[GENERATED, `# ${title}`, ...parts].join("\n\n")}\n`;
}

/** Returns the text of each page of the reference, by its path in the repository. */
export function generateReference(): ReadonlyMap<string, string> {
	const writer = new LuauTypeWriter();
	const subjects = Object.entries(PAGES);
	const list = subjects.map(([name, { title, summary }]) => `- [${title}](reference/${name}.md): ${summary}`);
	const intro = "These pages list the options and calls that games use, in TypeScript and Luau.";
	const texts = new Map([["docs/reference.md", pageOf("Reference", [intro, list.join("\n"), CONVENTIONS])]]);
	for (const [name, { title, sections }] of subjects) {
		const parts = Object.entries(sections).flatMap(([section, sources]) => [
			`## ${section}`,
			...sources.flatMap((source) => entriesOf(source, writer)),
		]);
		texts.set(`docs/reference/${name}.md`, pageOf(title, parts));
	}
	return texts;
}
