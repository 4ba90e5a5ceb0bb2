import { spawn } from "node:child_process";

export interface Finished {
	readonly code: number;
	/** Both output streams, in the order they came. */
	readonly output: string;
	readonly stdout: string;
}

export interface ProcessOptions {
	readonly cwd?: string;
	readonly env?: NodeJS.ProcessEnv;
	/** Milliseconds after which the program is killed. */
	readonly timeout?: number;
}

/** Runs a program without a shell and collects what it prints. */
export function runProgram(
	program: string,
	args: ReadonlyArray<string>,
	options: ProcessOptions = {},
): Promise<Finished> {
	return new Promise((resolve, reject) => {
		const child = spawn(program, args, { ...options, killSignal: "SIGKILL", stdio: ["ignore", "pipe", "pipe"] });
		const chunks: Array<Buffer> = [];
		child.stdout.on("data", (chunk: Buffer) => chunks.push(chunk));
		const results: Array<Buffer> = [];
		child.stdout.on("data", (chunk: Buffer) => results.push(chunk));
		child.stderr.on("data", (chunk: Buffer) => chunks.push(chunk));
		child.on("error", reject);
		child.on("close", (code, signal) => {
			const output = Buffer.concat(chunks).toString("utf8");
			resolve({
				code: code ?? 1,
				stdout: Buffer.concat(results).toString("utf8"),
				output: signal === null ? output : `${output}\nended by ${signal}`,
			});
		});
	});
}

/** A larger young generation, in MB, saves compilers and linters 6 to 10 % of their CPU time. */
const YOUNG_SPACE = "--max-semi-space-size=64";

/** Runs a script with this Node. */
export function runNode(args: ReadonlyArray<string>, options: ProcessOptions = {}): Promise<Finished> {
	return runProgram(process.execPath, [YOUNG_SPACE, ...args], options);
}
