import { BackendFactory, httpBackend, HttpOptions, HttpsService, Platform } from "../src/internal";
import { Desk } from "./desk";
import { DeskOptions } from "./deskStore";
import { OpenCloudPlace, OpenCloudStores, quotaOf, RECORDS_URL } from "./openCloud";
import { PATIENT_SECONDS } from "./patientStore";
import { RateLimitedHttp } from "./rateLimit";
import { RequestSpacer } from "./requestSpacer";

/** The name of the secret that lets a `Desk` use the record server. */
export const RECORD_SERVER_TOKEN = "RecordServerToken";

/** Open Cloud's limit per experience, for reads and writes separately. */
const OPEN_CLOUD_PER_MINUTE = 300;

/** The backend does not retry, because its callers do, as with a DataStore. */
const BACKEND = { recordServer: true, timeoutSeconds: PATIENT_SECONDS, retries: 0 };

/** The options of a `Desk` that do not depend on its backend. */
export interface DeskNames extends Pick<DeskOptions, "store" | "scope" | "key"> {
	/** The limit on reads, and on writes, per minute. On a record server, it applies to their sum. */
	readonly perMinute?: number;
}

/** A `Desk`, with its overall rate limiter and its last authentication error. */
export interface OpenDesk {
	readonly desk: Desk;
	readonly pace: RequestSpacer;
	/** Why Roblox has refused the key, if it has. */
	readonly refusal: () => string | undefined;
}

function backendOver(http: HttpsService, options: HttpOptions): BackendFactory {
	const open = httpBackend({ ...BACKEND, ...options });
	return (context) => open({ ...context, platform: { ...context.platform, http } });
}

/** What a `Desk` reaches through Open Cloud. */
interface Cloud extends Required<Pick<DeskOptions, "dataStores" | "publish">>, Pick<OpenDesk, "refusal"> {}

function cloudOf(
	platform: Platform,
	place: OpenCloudPlace,
	pace: RequestSpacer,
	perMinute = OPEN_CLOUD_PER_MINUTE,
): Cloud {
	const stores = new OpenCloudStores(new RateLimitedHttp(platform, pace, perMinute, quotaOf), place);
	return {
		dataStores: backendOver(stores, { url: RECORDS_URL }),
		publish: (topic, text) => stores.publish(topic, text),
		refusal: () => stores.refusal,
	};
}

/** Opens a `Desk` for Roblox's DataStores. Does not yield. */
export function openCloudDesk(platform: Platform, names: DeskNames, place: OpenCloudPlace): OpenDesk {
	const pace = new RequestSpacer(platform);
	const cloud = cloudOf(platform, place, pace, names.perMinute);
	return {
		desk: new Desk(platform, { ...names, ...cloud, backend: cloud.dataStores }),
		pace,
		refusal: cloud.refusal,
	};
}

/**
 * Opens a `Desk` for Baton's record server. Game servers are reached through Open Cloud, if `place` is given. Does not
 * yield.
 */
export function recordServerDesk(platform: Platform, names: DeskNames, url: string, place?: OpenCloudPlace): OpenDesk {
	const pace = new RequestSpacer(platform);
	const cloud = place !== undefined ? cloudOf(platform, place, pace) : undefined;
	const http = new RateLimitedHttp(platform, pace, names.perMinute ?? math.huge, () => "all");
	const secretHeader = { name: "Authorization", secret: RECORD_SERVER_TOKEN, prefix: "Bearer " };
	const users: DeskOptions["users"] = (path, body) =>
		http.RequestAsync({
			Url: `${url.gsub("/records/*$", "")[0]}/users/${path}`,
			Method: body === undefined ? "GET" : "POST",
			Headers: { Authorization: http.GetSecret(RECORD_SERVER_TOKEN).AddPrefix(secretHeader.prefix) },
			Body: body,
		});
	const desk = new Desk(platform, { ...names, ...cloud, backend: backendOver(http, { url, secretHeader }), users });
	return { desk, pace, refusal: () => cloud?.refusal() };
}
