import { robloxErrorKind } from "../../../src/backend/robloxErrors";
import { RobloxErrorKind } from "../../../src/errors";

function expectKind(kind: RobloxErrorKind, texts: ReadonlyArray<string>, isStudio = false): void {
	for (const text of texts) {
		const found = robloxErrorKind(text, isStudio);
		if (found !== kind) error(`${found}, not ${kind}: ${text}`, 2);
	}
}

export = () => {
	describe("the classification of DataStore error messages", () => {
		it("throttling, server errors, network errors and unknown messages are retryable", () => {
			expectKind("retryable", [
				"301: GetAsync request dropped. Request was throttled but queue was full.",
				"304: UpdateAsync request dropped. Request was throttled but queue was full.",
				"306: RemoveAsync request dropped. Request was throttled but queue was full.",
				"404: OrderedDataStore doesn't exist.",
				"DataStoreService: InvalidPlace: The provided place is invalid. API: UpdateAsync, Data Store: P",
				"DataStoreService: InvalidUniverse: The provided universe is invalid. API: UpdateAsync, Data Store: P",
				"501: Can't parse response",
				"502: API Services rejected request with error. HTTP 500 (Internal Server Error)",
				"502: API Services rejected request with error. HTTP 429 (Too Many Requests)",
				"502: API Services rejected request with error. HttpError: ConnectFail",
				"502: API Services rejected request with error. Error code: 8. The request rate exceeds the allowed maximum for the key",
				"505: malformed response",
				"DataStoreService: InternalServerError: An internal server error occurred. API: UpdateAsync, Data Store: PlayerData",
				"DataStoreService: KeyThrottled: Too many requests. API: SetAsync, Data Store: GameOfMagi_v0.01am",
				"DataStoreService: DatastoreThrottled: Slow down. API: GetAsync, Data Store: PlayerData",
				"DataStoreService: StandardWriteGameServerThrottled: Standard write request was throttled. API: UpdateAsync, Data Store: PlayerData_v2",
				"DataStoreService: StandardReadExperienceThrottled: throttled. API: GetAsync, Data Store: PlayerData",
				"HttpError: ConnectFail",
				"HttpError: Timedout",
				"something that nobody has seen before",
			]);
		});

		it("invalid keys, values and metadata are classified as rejected", () => {
			expectKind("rejected", [
				"101: Key name can't be empty.",
				"102: Key name exceeds the 50 character limit.",
				"103: double is not allowed in data stores.",
				"104: Cannot store Dictionary in data store. Data stores can only accept valid UTF-8 characters.",
				"Cannot store CoordinateFrame in data store.",
				"105: Serialized value exceeds 4194304 character limit.",
				"509: Operation not allowed",
				"511: Metadata attribute size exceeds 300 bytes limit.",
				"512: UserID size exceeds limit of 4",
				"513: Attribute userId format is invalid",
				"DataStoreService: UserIdLimitExceeded: too many. API: UpdateAsync, Data Store: P",
				"Callbacks cannot yield",
				"DataStoreService: ValueTooLarge: Serialized value exceeds 4194304 limit. API: UpdateAsync, Data Store: PlayerData",
				"DataStoreService: CantStoreValue: Can't store Instance in DataStore. API: SetAsync, Data Store: PlayerData",
				"DataStoreService: DatastoreDeleted: The data store was deleted. API: GetAsync, Data Store: PlayerData",
				"DataStoreService: InvalidTimestamp: The timestamp is out of range. API: GetVersionAtTimeAsync, Data Store: P",
			]);
		});

		it("errors from a server that is shutting down are classified as closing", () => {
			expectKind("closing", [
				"401: Request failed. DataModel is inaccessible while the experience is shutting down.",
				"402: LuaWebService is shutting down",
				"DataStoreService: DataModelNoAccess: Request failed. DataModel is inaccessible while the experience is shutting down. API: UpdateAsync, Data Store: PlayerData",
				"DataStoreService: LuaWebSrvsNoAccess: gone. API: UpdateAsync, Data Store: PlayerData",
			]);
		});

		it("disabled API access and an unpublished place are classified as noAccess in Studio", () => {
			expectKind(
				"noAccess",
				[
					"403: Cannot write to DataStore from studio if API access is not enabled.",
					"Cannot write to DataStore from Studio because API access is not enabled.",
					"502: API Services rejected request with error. HTTP 403 (Forbidden)",
					"502: API Services rejected request with error. Error code: 30 Reason: The provided universe is not valid.",
					"502: API Services rejected request with error. HTTP 400 Reason: The provided universe is not valid.",
					"502: API Services rejected request with error. HTTP 404 (Not Found)",
					"HTTP 404 (Not Found)",
					"DataStoreService: StudioAccessToApisNotAllowed: Studio access to APIs is not allowed. API: GetAsync, Data Store: PlayerData",
					"StudioAccessToApisNotAllowed: Studio access to APIs is not allowed.",
					"You must publish this place to the web to access DataStore.",
					"DataStoreService: InvalidUniverse: no such universe. API: GetAsync, Data Store: PlayerData",
				],
				true,
			);
		});

		it("HTTP 403, 404 and an invalid universe are retryable on a live server", () => {
			expectKind("retryable", [
				"502: API Services rejected request with error. HTTP 403 (Forbidden)",
				"502: API Services rejected request with error. Error code: 30 Reason: The provided universe is not valid.",
				"HTTP 404 (Not Found)",
			]);
		});

		it("a DataStore name that looks like an error does not affect the classification", () => {
			expectKind("retryable", [
				"DataStoreService: KeyThrottled: Too many requests. API: SetAsync, Data Store: from studio",
				"DataStoreService: InternalServerError: failed. API: GetAsync, Data Store: ValueTooLarge cannot store",
			]);
		});
	});
};
