import { readFileSync } from "node:fs";
import ts from "typescript";
import { fromRoot } from "../lib/root.ts";

export const WARNINGS_PAGE = fromRoot("docs", "warnings.md");
const SOURCE = fromRoot("src", "util", "diagnostics", "warningCodes.ts");

const HEAD = `<!-- npm run docs -- --write generates this page from src/util/diagnostics/warningCodes.ts -->

# Warnings

Each warning in the server's output ends with its code, such as \`[save_failing]\`. Search this page for that code. Codes never change, so you can filter on them in [\`onWarning\`](reference/errors.md#onwarning), or pass one to the kit's \`expectWarning\`.

An _error_ means that data is lost or at risk, or that players cannot play. A _warning_ points to a degraded feature or a possible bug. An _info_ needs no action.

A _mistake_ points to a bug in your code. It has the severity \`error\`, says "(fix your code)", and fails [your tests](testing.md). Other warnings say and do the same if invalid data or a failed migration has caused them.`;

/** A warning, as its source documents it. */
export interface DocumentedWarning {
	readonly code: string;
	readonly severity: string;
	readonly cause: string;
	readonly fix: string;
}

const oneLine = (comment: ts.JSDoc["comment"]): string =>
	(ts.getTextOfJSDocComment(comment) ?? "").replace(/\s+/g, " ");

const commentOf = (node: ts.Node): string => oneLine(ts.getJSDocCommentsAndTags(node).find(ts.isJSDoc)?.comment);

/** The warnings by the title of their section. */
export function readWarnings(): Map<string, Array<DocumentedWarning>> {
	const file = ts.createSourceFile(SOURCE, readFileSync(SOURCE, "utf8"), ts.ScriptTarget.ESNext, true);
	const sections = new Map<string, Array<DocumentedWarning>>();
	for (const statement of file.statements.filter(ts.isVariableStatement)) {
		const table = statement.declarationList.declarations[0]!.initializer!;
		if (!ts.isAsExpression(table) || !ts.isObjectLiteralExpression(table.expression)) continue;
		const warnings = table.expression.properties.filter(ts.isPropertyAssignment).map((property) => ({
			code: property.name.getText(),
			severity: (property.initializer as ts.StringLiteral).text,
			cause: commentOf(property),
			fix: oneLine(ts.getJSDocTags(property)[0]?.comment),
		}));
		sections.set(commentOf(statement), warnings);
	}
	return sections;
}

/** The text of {@link WARNINGS_PAGE}. */
export function generateWarningsPage(): string {
	const parts = [...readWarnings()].flatMap(([title, warnings]) => [
		`## ${title}`,
		...warnings.map(
			({ code, severity, cause, fix }) => `### \`${code}\`\n\n_${severity}._ ${cause}\n\n**Fix:** ${fix}`,
		),
	]);
	return `${[HEAD, ...parts].join("\n\n")}\n`;
}
