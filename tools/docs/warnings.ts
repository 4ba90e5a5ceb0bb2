import { relative } from "node:path";
import ts from "typescript";
import { fromRoot } from "../lib/root.ts";

/** Stands for a part of a warning that is known only when it is printed. */
export const GAP = "<…>";

/** One text that a call of `warn` can print. */
export interface Warning {
	/** "src/file.ts:12" */
	readonly place: string;
	readonly text: string;
}

/** The texts of the parameters of the functions that are being read. */
type Bound = ReadonlyMap<ts.Node, () => ReadonlyArray<string>>;

function nodesIn(node: ts.Node, enters: (node: ts.Node) => boolean = () => true): Array<ts.Node> {
	const found = [node];
	node.forEachChild((child) => void (enters(child) && found.push(...nodesIn(child, enters))));
	return found;
}

const joined = (heads: ReadonlyArray<string>, tails: ReadonlyArray<string>): Array<string> =>
	heads.flatMap((head) => tails.map((tail) => head + tail));

/** Works out the texts of an expression from the source: through constants, conditions, calls and parameters. */
class Reader {
	private readonly calls: ReadonlyArray<ts.CallExpression>;
	private readonly checker: ts.TypeChecker;
	private readonly reading = new Set<ts.Node>();

	public constructor(files: ReadonlyArray<string>) {
		const program = ts.createProgram(files, { noLib: true, types: [], target: ts.ScriptTarget.ESNext });
		this.checker = program.getTypeChecker();
		this.calls = files.flatMap((file) => nodesIn(program.getSourceFile(file)!).filter(ts.isCallExpression));
	}

	/** The calls of `warn`, also under the name of a parameter that gets it. */
	public warnCalls(): ReadonlyArray<ts.CallExpression> {
		const isWarn = (node: ts.Node): boolean => /(^|\.)warn$/.test(node.getText());
		return this.calls.filter(
			({ expression }) =>
				isWarn(expression) || (ts.isIdentifier(expression) && this.valuesOf(expression).some(isWarn)),
		);
	}

	/** `isWhole`: the expression is all of the warning. Within one, the message of an error is a gap. */
	public textsOf(node: ts.Node | undefined, bound: Bound, isWhole: boolean): ReadonlyArray<string> {
		if (node === undefined || this.reading.has(node)) return [GAP];
		this.reading.add(node);
		const texts = this.read(node, bound, isWhole);
		this.reading.delete(node);
		return texts.length > 0 ? [...new Set(texts)] : [GAP];
	}

	private read(node: ts.Node, bound: Bound, isWhole: boolean): ReadonlyArray<string> {
		const same = (other?: ts.Node): ReadonlyArray<string> => this.textsOf(other, bound, isWhole);
		const part = (other: ts.Node): ReadonlyArray<string> => this.textsOf(other, bound, false);
		if (ts.isStringLiteralLike(node)) return [node.text];
		if (ts.isTemplateExpression(node)) {
			return node.templateSpans.reduce(
				(texts, span) => joined(joined(texts, part(span.expression)), [span.literal.text]),
				[node.head.text],
			);
		}
		if (ts.isBinaryExpression(node)) {
			const { left, right, operatorToken } = node;
			if (operatorToken.kind === ts.SyntaxKind.PlusToken) return joined(part(left), part(right));
			return operatorToken.kind === ts.SyntaxKind.QuestionQuestionToken ? [...same(left), ...same(right)] : [];
		}
		if (ts.isConditionalExpression(node)) {
			return [node.whenTrue, node.whenFalse].filter((each) => each.getText() !== "undefined").flatMap(same);
		}
		if (ts.isParenthesizedExpression(node) || ts.isNonNullExpression(node)) return same(node.expression);
		if (ts.isNewExpression(node))
			return node.expression.getText() === "BatonError" ? same(node.arguments?.[1]) : [];
		if (ts.isPropertyAccessExpression(node) && isWhole) {
			if (node.name.text === "message") return same(node.expression);
			return nodesIn(node.getSourceFile())
				.filter(ts.isBinaryExpression)
				.filter((each) => each.getText().startsWith(`${node.getText()} = `))
				.flatMap(({ right }) => same(right));
		}
		if (ts.isElementAccessExpression(node)) {
			const table = this.constantOf(this.declarationOf(node.expression));
			if (table === undefined || !ts.isObjectLiteralExpression(table)) return [];
			return table.properties.filter(ts.isPropertyAssignment).flatMap(({ initializer }) => same(initializer));
		}
		if (ts.isCallExpression(node)) return this.resultsOf(node, bound, isWhole);
		if (!ts.isIdentifier(node)) return [];
		const declaration = this.declarationOf(node);
		if (declaration === undefined || !ts.isParameter(declaration)) return same(this.constantOf(declaration));
		if (bound.has(declaration)) return bound.get(declaration)!();
		const passed = this.valuesOf(node).flatMap((value) => this.textsOf(value, new Map(), isWhole));
		// Within a warning only phrases count: a key or a name is a gap.
		return passed.map((text) => (isWhole || text.includes(" ") ? text : GAP));
	}

	private resultsOf(call: ts.CallExpression, bound: Bound, isWhole: boolean): ReadonlyArray<string> {
		const argument = (index: number): ReadonlyArray<string> => this.textsOf(call.arguments[index], bound, isWhole);
		if (call.expression.getText() === "signed")
			return argument(0).map((text) => `Baton: ${text.replaceAll("Baton: ", "")}`);
		return this.valuesOf(call.expression).flatMap((target) => {
			if (!(ts.isFunctionDeclaration(target) || ts.isArrowFunction(target)) || target.body === undefined)
				return [];
			const { body, parameters } = target;
			const inner = new Map(parameters.map((parameter, index) => [parameter, () => argument(index)]));
			const returns = nodesIn(body, (each) => !ts.isFunctionLike(each)).filter(ts.isReturnStatement);
			const results = ts.isBlock(body) ? returns.map(({ expression }) => expression) : [body];
			return results
				.filter((result) => result?.getText() !== "undefined")
				.flatMap((result) => this.textsOf(result, inner, isWhole));
		});
	}

	/** What a name may stand for: a function, a constant's value, or whatever the callers pass. */
	private valuesOf(name: ts.Node): ReadonlyArray<ts.Node> {
		const declaration = this.declarationOf(name);
		if (declaration === undefined) return [];
		if (!ts.isParameter(declaration)) return [this.constantOf(declaration) ?? declaration];
		const owner = declaration.parent;
		const index = owner.parameters.indexOf(declaration);
		// Its default may be another parameter.
		const fallback = owner.parameters.findIndex(
			({ name }) => name.getText() === declaration.initializer?.getText(),
		);
		// By name first, since the checker is slow.
		const isNamed = (node: ts.Node): boolean =>
			owner.name !== undefined && node.getText().endsWith(owner.name.getText());
		return this.calls
			.filter(({ expression }) => isNamed(expression) && this.declarationOf(expression) === owner)
			.flatMap((call) => call.arguments[index] ?? call.arguments[fallback] ?? []);
	}

	private declarationOf(node: ts.Node): ts.Declaration | undefined {
		const symbol = this.checker.getSymbolAtLocation(node);
		const isImport = symbol !== undefined && (symbol.flags & ts.SymbolFlags.Alias) !== 0;
		return (isImport ? this.checker.getAliasedSymbol(symbol) : symbol)?.valueDeclaration;
	}

	private constantOf(declaration: ts.Node | undefined): ts.Expression | undefined {
		if (declaration === undefined || !ts.isVariableDeclaration(declaration)) return undefined;
		const value = (declaration.parent.flags & ts.NodeFlags.Const) !== 0 ? declaration.initializer : undefined;
		return value !== undefined && ts.isAsExpression(value) ? value.expression : value;
	}
}

/** A text that ends in a cause needs no entry for each cause. */
function withoutCauses(texts: ReadonlyArray<string>): ReadonlyArray<string> {
	const isOpen = (text: string): boolean => text.endsWith(`: ${GAP}`) || text.endsWith(`. ${GAP}`);
	const open = texts.filter((text) => isOpen(text) && hasWords(text));
	return texts.filter(
		(text) => !open.some((other) => other !== text && text.startsWith(other.slice(0, -GAP.length))),
	);
}

/** Every text that these files give to a function named `warn`, with {@link GAP} for its variable parts. */
export function warningsIn(files: ReadonlyArray<string>): ReadonlyArray<Warning> {
	const reader = new Reader(files);
	return reader.warnCalls().flatMap((call) => {
		const file = call.getSourceFile();
		const line = file.getLineAndCharacterOfPosition(call.getStart()).line + 1;
		const place = `${relative(fromRoot(), file.fileName).replaceAll("\\", "/")}:${line}`;
		const texts = reader.textsOf(call.arguments[0], new Map(), true).map((text) => text.replaceAll("\n", " "));
		return withoutCauses(texts).map((text) => ({ place, text }));
	});
}

/** False for a warning that only passes on a text from elsewhere, such as an error's message. */
export function hasWords(text: string): boolean {
	return /[a-z]/.test(text.replace("Baton:", "").replaceAll(GAP, ""));
}

/** The warnings that a page quotes, each as a line "> `text`". */
export function quotedIn(page: string): ReadonlyArray<string> {
	return [...page.matchAll(/^> `(.*)`\r?$/gm)].map((match) => match[1]!);
}

/** Whether a quote is the whole of a warning. It may have anything in a gap, such as `<key>`. */
export function isQuoteOf(text: string, quote: string): boolean {
	const fixed = text.split(GAP).map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
	return new RegExp(`^${fixed.join(".*")}$`).test(quote);
}
