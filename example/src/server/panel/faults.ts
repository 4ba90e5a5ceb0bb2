import { Platform, robloxPlatform } from "@rbxts/baton";
import { HttpService } from "@rbxts/services";
import { intercept } from "./intercept";
import { reportReceived, reportSent } from "./messages";

interface Faults {
	/** While true, DataStore writes fail. */
	isStalled: boolean;
	/** Once true, Baton's requests are not sent and never return. To other servers, this server has crashed. */
	isCrashed: boolean;
	/** While true, Baton does not start its shutdown, so that an empty server can still answer a request for a lock. */
	delaysShutdown: boolean;
	/** Runs after each DataStore write, before Baton gets the result. */
	onWrite?: () => void;
}

export const faults: Faults = { isStalled: false, isCrashed: false, delaysShutdown: false };

const WRITES = ["UpdateAsync", "SetAsync", "RemoveAsync"];

function hangIfCrashed(): void {
	while (faults.isCrashed) coroutine.yield();
}

function request(_method: string, call: () => unknown): unknown {
	hangIfCrashed();
	const result = call();
	hangIfCrashed();
	return result;
}

function dataStoreRequest(method: string, call: () => unknown): unknown {
	if (!WRITES.includes(method)) return request(method, call);
	return request(method, () => {
		if (faults.isStalled) error("502: the test panel has stalled saves", 0);
		const result = call();
		faults.onWrite?.();
		return result;
	});
}

/** A server also polls MemoryStore for a list of lock requests, in case MessagingService is down. */
function memoryStoreRequest(method: string, call: () => unknown): unknown {
	const result = request(method, call);
	if (method === "GetAsync" && typeIs(result, "table"))
		for (const message of result as Array<unknown>) reportReceived("MemoryStore", message);
	return result;
}

/** `game.JobId` is empty in Studio. A live server must not get the option `jobId`, which turns off handoff. */
export const STUDIO_JOB_ID = game.JobId === "" ? HttpService.GenerateGUID(false) : undefined;

const roblox = robloxPlatform();

/** Roblox's services, with the faults that the test panel turns on. */
export const platform: Platform = {
	...roblox,
	dataStores: intercept(roblox.dataStores, (method, call) =>
		method === "GetRequestBudgetForRequestType" ? call() : intercept(call() as object, dataStoreRequest),
	),
	memoryStores: intercept(roblox.memoryStores, (_, call) => intercept(call() as object, memoryStoreRequest)),
	messaging: {
		PublishAsync(topic, message) {
			hangIfCrashed();
			roblox.messaging.PublishAsync(topic, message);
			reportSent(topic, message);
		},
		SubscribeAsync(topic, callback) {
			return roblox.messaging.SubscribeAsync(topic, (message) => {
				if (faults.isCrashed) return;
				reportReceived(topic, message.Data);
				callback(message);
			});
		},
	},
	bindToClose: (callback) =>
		roblox.bindToClose(() => {
			while (faults.delaysShutdown) task.wait(0.1);
			if (!faults.isCrashed) callback();
		}),
};
