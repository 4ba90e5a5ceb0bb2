import { Server } from "../../../kit/cloud/server";

/** Runs `body` in a thread of the calling server. Returns false if it has yielded, in which case it continues. */
export function runsAtOnce(server: Server, body: () => void): boolean {
	let isOver = false;
	server.task.spawn(() => {
		body();
		isOver = true;
	});
	return isOver;
}
