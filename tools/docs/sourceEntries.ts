import { readFileSync } from "node:fs";
import ts from "typescript";
import { fromRoot } from "../lib/root.ts";

/** A member of a table or a union, with the comment above it: a cause, and then a line that starts with `@fix`. */
export interface Entry {
	readonly name: string;
	/** The string that a table has under `name`. In a union, it is the name itself. */
	readonly value: string;
	readonly cause: string;
	readonly fix: string;
}

/** An object of strings that is declared `as const`. */
export interface Table {
	readonly name: string;
	readonly comment: string;
	readonly entries: ReadonlyArray<Entry>;
}

function statementsOf(path: string): ReadonlyArray<ts.Statement> {
	return ts.createSourceFile(path, readFileSync(fromRoot(path), "utf8"), ts.ScriptTarget.ESNext, true).statements;
}

/** Returns the words of a comment in one line. */
const wordsOf = (comment: string): string =>
	comment
		.replace(/^\s*(\/\*\*|\/\/|\*(?!\/))|\*\/\s*$/gm, "")
		.replace(/\s+/g, " ")
		.trim();

/** Returns the entry that the comments before `start` describe. Throws if they lack the cause or the fix. */
function entryOf(name: string, value: ts.Node, start: ts.Node): Entry {
	const file = start.getSourceFile();
	const [cause, fix] = wordsOf(file.text.slice(start.pos, start.getStart())).split(" @fix ");
	if (!cause || !fix) throw new Error(`${name} in ${file.fileName} needs a comment with its cause and an @fix line`);
	if (!ts.isStringLiteral(value)) throw new Error(`${name} in ${file.fileName} must be a string literal`);
	return { name, value: value.text, cause, fix };
}

/** Returns the tables of a file. `path` is from the repository's root. */
export function readTables(path: string): Array<Table> {
	return statementsOf(path)
		.filter(ts.isVariableStatement)
		.flatMap((statement) => {
			const { name, initializer } = statement.declarationList.declarations[0]!;
			const table = ts.isSatisfiesExpression(initializer!) ? initializer.expression : initializer!;
			if (!ts.isAsExpression(table) || !ts.isObjectLiteralExpression(table.expression)) return [];
			const entries = table.expression.properties.map((each) =>
				entryOf(each.name!.getText(), ts.isPropertyAssignment(each) ? each.initializer : each, each),
			);
			const comment = wordsOf(ts.getJSDocCommentsAndTags(statement)[0]!.getText());
			return [{ name: name.getText(), comment, entries }];
		});
}

/** Returns the members of the union of strings `name`, each of which starts its own line with `|`. */
export function readUnion(path: string, name: string): Array<Entry> {
	const alias = statementsOf(path)
		.filter(ts.isTypeAliasDeclaration)
		.find((each) => each.name.text === name);
	if (alias === undefined || !ts.isUnionTypeNode(alias.type)) throw new Error(`${path} has no union ${name}`);
	// A member's comment precedes its `|`, so it belongs to that token.
	const bars = alias.type
		.getChildAt(0)
		.getChildren()
		.filter(({ kind }) => kind === ts.SyntaxKind.BarToken);
	return alias.type.types.map((member, index) =>
		entryOf(member.getText().slice(1, -1), member.getChildAt(0), bars[index]!),
	);
}
