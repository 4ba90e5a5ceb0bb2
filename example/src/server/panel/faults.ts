import { Platform, robloxPlatform } from "@rbxts/baton";
import { HttpService } from "@rbxts/services";
import { intercept } from "./intercept";

interface Faults {
	/** While true, DataStore writes fail. */
	isStalled: boolean;
	/** Once true, Baton's requests are not sent and never return. To other servers, this server has crashed. */
	isCrashed: boolean;
	/** Runs after each DataStore write, before Baton gets the result. */
	onWrite?: () => void;
}

export const faults: Faults = { isStalled: false, isCrashed: false };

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

/** `game.JobId` is empty in Studio. A live server must not get the option `jobId`, which turns off handoff. */
export const STUDIO_JOB_ID = game.JobId === "" ? HttpService.GenerateGUID(false) : undefined;

const roblox = robloxPlatform();

/** Roblox's services, with the faults that the test panel turns on. */
export const platform: Platform = {
	...roblox,
	dataStores: intercept(roblox.dataStores, (method, call) =>
		method === "GetRequestBudgetForRequestType" ? call() : intercept(call() as object, dataStoreRequest),
	),
	memoryStores: intercept(roblox.memoryStores, (_, call) => intercept(call() as object, request)),
	messaging: {
		PublishAsync(topic, message) {
			hangIfCrashed();
			roblox.messaging.PublishAsync(topic, message);
		},
		SubscribeAsync(topic, callback) {
			return roblox.messaging.SubscribeAsync(topic, (message) => faults.isCrashed || callback(message));
		},
	},
	bindToClose: (callback) => roblox.bindToClose(() => faults.isCrashed || callback()),
};
