import { posix } from "node:path";
import ts from "typescript";
import { isRenamed, pathNow } from "./moves.ts";

/** The functions whose first argument is a title. */
const TITLED = ["describe", "it", "test"];

function isTitle(node: ts.Node): boolean {
	const call = node.parent;
	return ts.isCallExpression(call) && call.arguments[0] === node && TITLED.includes(call.expression.getText());
}

/** Returns the tokens of a module that affect what it tests. A relative import becomes a path from the top folder. */
function tokensOf(file: string, text: string): Array<string> {
	const tokensIn = (node: ts.Node): Array<string> => {
		if (ts.isJSDoc(node) || isTitle(node)) return [];
		if (ts.isStringLiteral(node)) {
			const isImport = ts.isImportDeclaration(node.parent) || ts.isExportDeclaration(node.parent);
			return ['"', isImport && node.text.startsWith(".") ? posix.join(file, "..", node.text) : node.text];
		}
		// A comment can be an assertion about types.
		if (ts.isToken(node)) return [...(node.getFullText().match(/@ts-[a-z-]+/g) ?? []), node.getText()];
		const children = node.getChildren();
		// Prettier adds a trailing comma when it wraps a line.
		const hasComma = children.at(-1)?.kind === ts.SyntaxKind.CommaToken;
		return (hasComma ? children.slice(0, -1) : children).flatMap(tokensIn);
	};
	return ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true).statements.flatMap(tokensIn);
}

/**
 * Returns true if two versions of the released TypeScript `file` differ only in titles, comments, formatting, and the
 * paths and names of `moves.json`. Pure.
 */
export function isSameTestCode(file: string, released: string, current: string): boolean {
	const [before, after] = [tokensOf(file, released), tokensOf(pathNow(file), current)];
	const isSame = (token: string, index: number): boolean => {
		const now = after[index]!;
		return token === now || (before[index - 1] === '"' ? pathNow(token) === now : isRenamed(token, now));
	};
	return before.length === after.length && before.every(isSame);
}
