import { posix } from "node:path";
import ts from "typescript";
import { type Declarations, programOf } from "./declarations.ts";

// TypeScript's assignability decides whether today's declarations can stand in for those of a release. Each exported name
// is compared by itself, with the names that it mentions taken from today's. So an addition to one type fails no other.

/** A name or member that has gone or narrowed. */
export interface Break {
	readonly name: string;
	readonly reason: string;
}

/** Classifies interfaces by name. One that matches neither must keep its members, and may gain only optional ones. */
export interface Roles {
	/** Interfaces that only programs supply. Each must accept what it did. */
	readonly inputs: RegExp;
	/** Interfaces that only the package implements. Each must keep its members, and may gain required ones. */
	readonly outputs: RegExp;
}

/** The claim that type `from` is assignable to type `to`. */
type Claim = readonly [name: string, from: string, to: string];

/** Unexported types of values that a program only passes on to a service. Their form is Baton's own. */
const OPAQUE = ["HttpRequest", "Generation"];

const specifierOf = (path: string): string => JSON.stringify(path.replace(/\.d\.ts$/, ".js"));

function hasFlag(node: ts.Declaration, flag: ts.ModifierFlags): boolean {
	return (ts.getCombinedModifierFlags(node) & flag) !== 0;
}

function exportsOf(program: ts.Program, entry: string): Map<string, ts.Declaration> {
	const checker = program.getTypeChecker();
	const symbols = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(entry)!)!);
	return new Map(
		symbols.map((symbol) => {
			const target = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
			return [symbol.name, target.declarations![0]!];
		}),
	);
}

function genericsOf({ typeParameters }: { readonly typeParameters?: ReadonlyArray<ts.Node> }): string {
	return typeParameters === undefined ? "" : `<${typeParameters.map((each) => each.getText()).join(", ")}>`;
}

/** Returns the text of a node, with `replace` applied to its outermost parts for which it returns a text. */
function rewritten(node: ts.Node, replace: (node: ts.Node) => string | undefined): string {
	const { text } = node.getSourceFile();
	let [result, at] = ["", node.pos];
	node.forEachChild((child) => {
		const replaced = replace(child);
		result +=
			replaced === undefined
				? text.slice(at, child.pos) + rewritten(child, replace)
				: text.slice(at, child.getStart()) + replaced;
		at = child.end;
	});
	return result + text.slice(at, node.end);
}

/** Drops private members, which make a class nominal, and makes properties of methods, whose parameters are bivariant. */
function strictMember(node: ts.Node): string | undefined {
	if (ts.isClassElement(node) && hasFlag(node, ts.ModifierFlags.Private)) return "";
	if (!ts.isMethodDeclaration(node) && !ts.isMethodSignature(node)) return undefined;
	const name = node.name.getText();
	const { members } = node.parent as ts.InterfaceDeclaration;
	if (members.filter((member) => member.name?.getText() === name).length > 1) return undefined;
	const head = `${hasFlag(node, ts.ModifierFlags.Static) ? "static " : ""}${name}${node.questionToken ? "?" : ""}`;
	const parameters = node.parameters.map((each) => each.getText()).join(", ");
	return `${head}: ${genericsOf(node)}(${parameters}) => ${node.type!.getText()};`;
}

/**
 * Whether a method such as `set<D, K extends FieldOf<D>>` is as it was. TypeScript does not find it assignable to a copy of
 * itself, since the bound keeps a `D` of its own.
 */
function isSameDependent(member: ts.Node, today: ts.Declaration): boolean {
	if (!ts.isMethodSignature(member) || !ts.isInterfaceDeclaration(today)) return false;
	const isDependent = member.typeParameters?.slice(1).some(({ constraint }) => constraint !== undefined) === true;
	return isDependent && today.members.some((other) => other.getText() === member.getText());
}

/**
 * Whether a function that mentions conditional types of its own file is as it was, and those are too. TypeScript does not
 * find it assignable to a copy of itself.
 */
function isSameConditional(node: ts.Declaration, today: ts.Declaration): boolean {
	const conditionalsOf = (declaration: ts.Declaration): Array<string> =>
		declaration
			.getSourceFile()
			.statements.filter(ts.isTypeAliasDeclaration)
			.filter(({ name, type }) => ts.isConditionalTypeNode(type) && declaration.getText().includes(name.text))
			.map((alias) => alias.getText());
	const before = conditionalsOf(node).join();
	return before !== "" && before === conditionalsOf(today).join() && node.getText() === today.getText();
}

/** Returns the claims for one export. `was` and `now` name it in the two packages. */
function claimsOf(
	name: string,
	node: ts.Declaration,
	today: ts.Declaration,
	was: string,
	{ inputs, outputs }: Roles,
): Array<Claim> {
	const now = `now.${name}`;
	const value = (label: string, before: string, after: string): Array<Claim> => [
		[label, after, before],
		// A function that ignores an argument is assignable, yet refuses a call with it.
		[label, `Arity<${before}>`, `Arity<${after}>`],
	];
	if (ts.isFunctionDeclaration(node) && isSameConditional(node, today)) return [];
	if (ts.isFunctionDeclaration(node) || ts.isVariableDeclaration(node))
		return value(name, `typeof ${was}`, `typeof ${now}`);
	const type = node as ts.ClassDeclaration | ts.InterfaceDeclaration | ts.TypeAliasDeclaration;
	const samples = type.typeParameters?.map(({ constraint }) =>
		/Array/.test(constraint?.getText() ?? "") ? "[Data]" : "Data",
	);
	const given = samples === undefined ? "" : `<${samples.join(", ")}>`;
	const [before, after] = [was + given, now + given];
	if (ts.isTypeAliasDeclaration(type)) {
		// One more string in a union breaks an exhaustive `Record` or `switch`.
		return [
			[name, before, after],
			[`all of ${name}`, `Extract<${after}, string>`, before],
		];
	}
	const claims: Array<Claim> = [[name, `keyof ${before}`, `keyof ${after}`]];
	if (inputs.test(name)) return [...claims, [name, before, after]];
	if (ts.isInterfaceDeclaration(type) && !outputs.test(name))
		claims.push([`implements ${name}`, `RequiredKeys<${after}>`, `RequiredKeys<${before}>`]);
	for (const member of type.members) {
		const key = member.name?.getText();
		if (hasFlag(member, ts.ModifierFlags.NonPublicAccessibilityModifier) || isSameDependent(member, today))
			continue;
		if (ts.isConstructorDeclaration(member)) {
			claims.push([`new ${name}`, `Arguments<typeof ${before}>`, `Arguments<typeof ${after}>`]);
		} else if (hasFlag(member, ts.ModifierFlags.Static)) {
			claims.push(...value(`${name}.${key}`, `typeof ${was}.${key}`, `typeof ${now}.${key}`));
		} else if (key !== undefined) {
			claims.push(...value(`${name}.${key}`, `${before}["${key}"]`, `${after}["${key}"]`));
		}
	}
	return claims;
}

const HELPERS = `interface Data { coins: number }
type Arguments<F> = F extends (...args: infer A) => unknown ? A : F extends new (...args: infer A) => unknown ? A : [];
type RequiredKeys<T> = keyof { [K in keyof T as {} extends Pick<T, K> ? never : K]: 0 };
type Arity<F> = Extract<keyof Arguments<F>, \`\${number}\`>;`;

/** Returns the changes in `today` that break a program written for `released`. */
export function findBreaks(released: Declarations, today: Declarations, roles: Roles): Array<Break> {
	const options = { ...today.options, noUnusedLocals: false, verbatimModuleSyntax: false };
	const files = new Map([...released.files, ...today.files]);
	const both = programOf([...files.keys()], options, files);
	const [before, after] = [exportsOf(both, released.entry), exportsOf(both, today.entry)];
	const kept = new Map<ts.Node, string>(
		[...before].flatMap(([name, node]) => (after.has(name) ? [[node, name]] : [])),
	);
	/** Finds an exported type in today's package, if its file imports nothing and has not changed. */
	const unchangedTwinOf = (node: ts.TypeAliasDeclaration): { name: string; path: string } | undefined => {
		const { fileName, text, statements } = node.getSourceFile();
		const path = posix.join(posix.dirname(today.entry), posix.relative(posix.dirname(released.entry), fileName));
		const isSame = today.files.get(path) === text && !statements.some(ts.isImportDeclaration);
		return isSame && hasFlag(node, ts.ModifierFlags.Export) ? { name: node.name.text, path } : undefined;
	};
	const relink = (node: ts.Node): string | undefined => {
		const name = kept.get(node);
		if (name !== undefined && !ts.isVariableDeclaration(node)) {
			const own = (node as ts.NamedDeclaration).name;
			const renamed = rewritten(node, (part) => (part === own ? `Was${name}` : strictMember(part)));
			return `${renamed}\nimport { ${name} } from ${specifierOf(today.entry)};\nexport { ${name} };`;
		}
		// TypeScript does not find a generic conditional type assignable to a copy of itself.
		const twin = ts.isTypeAliasDeclaration(node) ? unchangedTwinOf(node) : undefined;
		if (twin !== undefined)
			return `import { ${twin.name} } from ${specifierOf(twin.path)};\nexport { ${twin.name} };`;
		if (ts.isInterfaceDeclaration(node) && OPAQUE.includes(node.name.text))
			return `export type ${node.name.text} = any;`;
		// A class that the package does not export may change.
		return ts.isClassDeclaration(node)
			? `export type ${node.name!.text}${genericsOf(node)} = any;`
			: strictMember(node);
	};
	for (const path of files.keys()) {
		files.set(path, rewritten(both.getSourceFile(path)!, released.files.has(path) ? relink : strictMember));
	}
	const imports = [`import * as now from ${specifierOf(today.entry)};`];
	const claims = [...kept].flatMap(([node, name]) => {
		const source = ts.isVariableDeclaration(node) ? name : `Was${name}`;
		imports.push(`import { ${source} as Was${name} } from ${specifierOf(node.getSourceFile().fileName)};`);
		return claimsOf(name, node as ts.Declaration, after.get(name)!, `Was${name}`, roles);
	});
	const path = today.entry.replace(/\.d\.ts$/, ".claims.ts");
	// One claim a line, so that a diagnostic's line names it.
	files.set(
		path,
		[...claims.map(([, from, to]) => `(value: ${from}): ${to} => value;`), ...imports, HELPERS].join("\n"),
	);
	const program = programOf([path], options, files);
	const file = program.getSourceFile(path)!;
	return [
		...[...before.keys()]
			.filter((name) => !after.has(name))
			.map((name) => ({ name, reason: "It is not exported." })),
		...[...program.getSyntacticDiagnostics(), ...program.getSemanticDiagnostics(file)].map((diagnostic) => ({
			name:
				(diagnostic.file === file && claims[file.getLineAndCharacterOfPosition(diagnostic.start!).line]?.[0]) ||
				diagnostic.file!.fileName,
			reason: ts
				.flattenDiagnosticMessageText(diagnostic.messageText, "\n")
				.replace(/import\("[^"]*"[^)]*\)\./g, ""),
		})),
	];
}
