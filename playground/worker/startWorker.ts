/** Starts a worker with a Luau VM of its own. */
export function startWorker(): Worker {
	return new Worker(new URL("./worker.ts", import.meta.url), { type: "module" });
}
