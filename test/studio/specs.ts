import TestEZ from "@rbxts/testez";
import { Pauses } from "./pauses";
import { skipReasonOf } from "./skips";

/** The parts of TestEZ that are used, as they are at run time. */
interface PlanNode {
	readonly type: string;
	modifier: string;
	readonly callback: Callback;
	getFullName(): string;
}

interface Plan {
	addChild(phrase: string, kind: "BeforeEach", modifier: "None"): { callback: () => void };
	visitAllNodes(visit: (node: PlanNode) => void): void;
}

interface ResultNode {
	readonly planNode: PlanNode & { readonly phrase: string };
	readonly status: string;
	readonly errors: Array<string>;
}

interface Results {
	visitAllNodes(visit: (node: ResultNode) => void): void;
}

interface TestEngine {
	readonly TestPlanner: {
		readonly createPlan: (
			modules: Array<{ method: () => void; path: Array<string>; pathStringForSorting: string }>,
		) => Plan;
	};
	readonly TestRunner: { readonly runPlan: (plan: Plan) => Results };
}

const engine = TestEZ as unknown as TestEngine;

/** Real seconds that one spec may take. */
const LIMIT_SECONDS = 120;

/** How many failures a summary tells in full, and how long each may be, in bytes. */
const [TOLD, TOLD_BYTES] = [50, 2000];

class Summary {
	public passed = 0;
	public failed = 0;
	public skipped = 0;
	/** What failed, and why. */
	public readonly failures = new Array<string>();

	public fail(module: Instance, name: string, message: string): void {
		this.failed += 1;
		const text = `${name}\n  ${module.GetFullName()}\n  ${message}`;
		print(`✖ ${text}`);
		if (this.failures.size() < TOLD) this.failures.push(text.sub(1, TOLD_BYTES));
	}

	public skip(name: string, reason: string): void {
		this.skipped += 1;
		print(`- ${name}: skipped, ${reason}`);
	}
}

interface Spec {
	readonly name: string;
	readonly callback: Callback;
	readonly node: PlanNode;
}

/** Gets the specs of a module, and returns those that must not run. */
type SpecFilter = (specs: ReadonlyArray<Spec>) => ReadonlyArray<Spec>;

/** Which spec modules to run. */
export interface Selection {
	/** Parts of the path, in lower case, that all have to be there. */
	readonly words: ReadonlyArray<string>;
	/** Every `parts`th of them, from the `part`th on, counted from 1. */
	readonly part: number;
	readonly parts: number;
	readonly leavesOut?: SpecFilter;
}

function isSelected(module: Instance, words: ReadonlyArray<string>): boolean {
	const path = module.GetFullName().lower().gsub("%.", "/")[0];
	return words.every((word) => path.find(word, 1, true)[0] !== undefined);
}

function runModule(module: ModuleScript, summary: Summary, beforeSpec: () => void, leavesOut?: SpecFilter): void {
	const title = module.Name.gsub("%.spec$", "")[0];
	// eslint-disable-next-line @typescript-eslint/no-require-imports -- a module that is found at run time
	const [loaded, method] = pcall(() => require(module) as () => void);
	if (!loaded) return summary.fail(module, `${title} (loading the module)`, tostring(method));
	if (!typeIs(method, "function")) return summary.fail(module, title, "a spec module must export one function");
	const plan = engine.TestPlanner.createPlan([{ method, path: [title], pathStringForSorting: title }]);
	const specs = new Array<Spec>();
	plan.visitAllNodes((node) => {
		const name = node.getFullName();
		if (node.modifier === "Focus") summary.fail(module, name, "focused: a focused spec hides all the others");
		if (node.type === "It") specs.push({ name, callback: node.callback, node });
	});
	for (const { node } of leavesOut?.(specs) ?? []) node.modifier = "Skip";
	plan.addChild("pause", "BeforeEach", "None").callback = beforeSpec;
	engine.TestRunner.runPlan(plan).visitAllNodes(({ planNode, status, errors }) => {
		if (planNode.type === "It" && status === "Success") summary.passed += 1;
		if (errors.size() === 0) return;
		// What a failed hook is reported as has no full name.
		const [named, name] = pcall(() => planNode.getFullName());
		const message = errors.join("\n");
		// A `describe` that throws hides an unknown number of specs, so it always fails.
		const reason = named && planNode.type === "It" ? skipReasonOf(message) : undefined;
		if (reason !== undefined) summary.skip(planNode.getFullName(), reason);
		else summary.fail(module, named ? name : `${title} ${planNode.phrase}`, message);
	});
}

/** Runs one module in a thread of its own, and gives up on it after a while. */
function runWithLimit(module: ModuleScript, summary: Summary, pauses: Pauses, leavesOut?: SpecFilter): void {
	let isOver = false;
	let began = os.clock();
	const beforeSpec = (): void => {
		began = os.clock();
		pauses.take();
	};
	const thread = task.spawn(() => {
		pauses.thread = coroutine.running();
		pauses.take();
		const [success, message] = pcall(() => runModule(module, summary, beforeSpec, leavesOut));
		if (!success) summary.fail(module, module.Name, tostring(message));
		isOver = true;
	});
	while (!isOver) {
		if (os.clock() - began > LIMIT_SECONDS) {
			task.cancel(thread);
			return summary.fail(module, module.Name, `a spec has not ended within ${LIMIT_SECONDS} s`);
		}
		task.wait();
	}
}

/**
 * Runs the spec modules below `root`, each alone, prints each failed or skipped spec and the totals, and returns
 * the totals. Yields.
 */
export function runSpecs(
	root: Instance,
	{ words, part, parts, leavesOut }: Selection = { words: [], part: 1, parts: 1 },
): Pick<Summary, "passed" | "failed" | "skipped" | "failures"> {
	const found = root
		.GetDescendants()
		.filter((each): each is ModuleScript => each.IsA("ModuleScript") && each.Name.match("%.spec$").size() > 0);
	found.sort((a, b) => a.GetFullName() < b.GetFullName());
	const modules = found
		.filter((module) => isSelected(module, words))
		.filter((_, index) => index % parts === part - 1);
	const summary = new Summary();
	let current: ModuleScript | undefined;
	const watching = game.GetService("ScriptContext").Error.Connect((message) => {
		if (current !== undefined) summary.fail(current, "an error in a thread that a spec started", message);
	});
	const pauses = new Pauses();
	pauses.during(() => {
		for (const module of modules) {
			current = module;
			runWithLimit(module, summary, pauses, leavesOut);
		}
	});
	// Errors of threads are told a moment later.
	task.wait();
	watching.Disconnect();
	if (summary.passed + summary.failed + summary.skipped === 0) {
		summary.failed += 1;
		print("✖ no spec ran");
	}
	const { passed, failed, skipped, failures } = summary;
	print(`${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`);
	return { passed, failed, skipped, failures };
}
