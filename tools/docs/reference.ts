import { readFileSync } from "node:fs";
import ts from "typescript";
import { fromRoot } from "../lib/root.ts";

export const REFERENCE_PAGE = fromRoot("docs", "reference.md");

const HEAD = `<!-- npm run docs -- --write generates this page from the doc comments that tools/docs/reference.ts lists -->

# Reference

These are the doc comments of the options and calls that games use. Your editor shows them with their types. In Luau, call methods with a colon, and functions on the \`Baton\` module.

A call that can fail returns a \`Result\`. Check \`success\`, then read \`value\` or \`error\`, or call \`unwrap()\` to get the value or throw. Events have \`Connect\`, \`Once\` and \`Wait\`, as well as \`connect\` and \`once\`.

The package also exports Baton's building blocks, which few games need: \`Handoff\`, \`MemoryDriver\`, \`MessageDriver\`, \`Scheduler\`, \`Signal\`, \`robloxPlatform\` and \`plainKernel\`. The site's API section documents every export. [Monitoring](monitoring.md) lists the metrics, and [Warnings](warnings.md) the warning codes.`;

/**
 * A declaration as `file#name`, or one member as `file#name#member`. Members are listed with `prefix` before their
 * names.
 */
type Source = readonly [declaration: string, prefix?: string];

const SECTIONS: Readonly<Record<string, ReadonlyArray<Source>>> = {
	"Driver options": [["src/driver/options#DriverOptions"]],
	Driver: [["src/driver/dataDriver#DataDriver", "driver."]],
	"Load and peek options": [["src/driver/options#LoadOptions"], ["src/driver/options#PeekOptions"]],
	Profile: [["src/session/profile#Profile", "profile."]],
	"Lockless profile": [["src/lockless/locklessProfile#LocklessProfile", "lockless."]],
	Functions: [
		["src/session/editing#editing"],
		["src/transaction/trade#trade"],
		["src/transaction/transaction#transaction"],
		["src/receipts/receipts#receipts"],
		["src/receipts/receipts#boundReceipts"],
		["src/replication/replicate#replicate"],
		["src/client/replica#replica"],
		["src/replication/leaderstats#leaderstats"],
		["src/leaderboard/leaderboard#leaderboard"],
		["src/escrow/escrow#escrow"],
		["src/escrow/escrow#stock"],
		["src/driver/monitoring#health"],
		["src/data/robloxValues#toStored"],
		["src/data/robloxValues#fromStored"],
		["src/legacy/fromProfileStore#fromProfileStore"],
		["src/legacy/fromLapis#fromLapis"],
		["src/legacy/fromDataStore2#fromDataStore2"],
		["src/backend/http/http#httpBackend"],
	],
	Events: [["src/driver/monitoring#onWarning"], ["src/driver/monitoring#onMetric"]],
	"Drop-in additions": [
		["src/dropIn/storeTypes#StoreOfProfiles#TradeAsync", "store."],
		["src/dropIn/storeTypes#StoreOfProfiles#OnEscrow", "store."],
	],
	"Other objects": [
		["src/transaction/context#TransactionContext", "ctx."],
		["src/message/message#Message", "message."],
		["src/escrow/types#Escrow", "escrow."],
		["src/escrow/types#Stock", "stock."],
		["src/leaderboard/leaderboard#Leaderboard", "board."],
		["src/client/gallery#Replicas", "replicas."],
	],
	"Transaction options": [["src/transaction/options#TransactionOptions"]],
	"Message options": [["src/message/message#SendOptions"]],
	"Receipt options": [["src/receipts/receipts#ReceiptOptions"]],
	"Replication options": [["src/replication/replicate#ReplicateOptions"]],
	"Import options": [["src/legacy/legacyOptions#LegacyOptions"], ["src/legacy/fromDataStore2#DataStore2Options"]],
	"HTTP options": [["src/backend/http/options#HttpOptions"]],
	Errors: [["src/errors#ErrorType"], ["src/errors#ErrorDetails", "error."], ["src/errors#LostChanges"]],
	"Test kit": [
		["kit/api/cloud#Cloud", "cloud."],
		["kit/api/gameServer#GameServer", "server."],
		["kit/api/client#Client", "client."],
	],
	"Cloud options": [["kit/api/cloud#CloudOptions"]],
	"Server options": [["kit/api/gameServer#GameServerOptions"]],
	"Chaos module": [["kit/chaos/chaos#Chaos"]],
	"Chaos actions": [["kit/chaos/chaos#ChaosPlayer", "player."]],
	"Chaos rules": [["kit/chaos/chaos#Calm", "calm."]],
};

/** Returns a declaration's doc comment as Markdown without its examples, or undefined if it is not for users. */
function markdownOf(node: ts.NamedDeclaration): string | undefined {
	const comment = ts.getJSDocCommentsAndTags(node).find(ts.isJSDoc)?.getText();
	const isHidden = (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Private) !== 0;
	if (comment === undefined || isHidden || /@internal|@deprecated/.test(comment)) return undefined;
	return comment
		.replace(/^\/\*\*|\*\/$|^[\t ]*\* ?(?!\/)/gm, "")
		.replace(/```[^]*?```/g, "")
		.replace(/\{@link (\S+)\}/g, "`$1`")
		.trim()
		.replace(/(?<!\n)\n(?!\n|- ) */g, " ")
		.replace(/^(?!- )(.+)\n- /gm, "$1\n\n- ");
}

function signatureOf(node: ts.NamedDeclaration): string {
	const name = node.name!.getText();
	if (!ts.isFunctionLike(node)) return name;
	const parameters = node.parameters
		.filter((parameter) => parameter.name.getText() !== "this")
		.map(({ name, dotDotDotToken, questionToken, initializer }) => {
			const isOptional = (questionToken ?? initializer) !== undefined;
			return `${dotDotDotToken?.getText() ?? ""}${name.getText()}${isOptional ? "?" : ""}`;
		});
	return `${name}(${parameters.join(", ")})`;
}

function entriesOf([declaration, prefix = ""]: Source): Array<string> {
	const [path, name, member] = declaration.split("#");
	const text = readFileSync(fromRoot(`${path!}.ts`), "utf8").replaceAll("\r\n", "\n");
	const nodes = ts
		.createSourceFile(path!, text, ts.ScriptTarget.ESNext, true)
		.statements.flatMap((statement): ReadonlyArray<ts.NamedDeclaration> =>
			ts.isVariableStatement(statement)
				? statement.declarationList.declarations
				: [statement as ts.DeclarationStatement],
		)
		.filter((node) => node.name?.getText() === name)
		.flatMap((node): ReadonlyArray<ts.NamedDeclaration> =>
			ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node) ? node.members : [node],
		)
		// A constructor can declare properties as its parameters.
		.flatMap((node) => (ts.isConstructorDeclaration(node) ? node.parameters : [node]))
		.filter((node) => member === undefined || node.name?.getText() === member);
	// Of several overloads, the last documented one is the general case.
	const entries = new Map<string, string>();
	for (const node of nodes) {
		const markdown = node.name === undefined ? undefined : markdownOf(node);
		if (markdown !== undefined)
			entries.set(node.name!.getText(), `### \`${prefix}${signatureOf(node)}\`\n\n${markdown}`);
	}
	if (entries.size === 0) throw new Error(`${declaration} is missing or has no doc comments`);
	return [...entries.values()];
}

/** Returns the text of {@link REFERENCE_PAGE}. */
export function generateReferencePage(): string {
	const parts = Object.entries(SECTIONS).flatMap(([title, sources]) => [
		`## ${title}`,
		...sources.flatMap(entriesOf),
	]);
	return `${[HEAD, ...parts].join("\n\n")}\n`;
}
