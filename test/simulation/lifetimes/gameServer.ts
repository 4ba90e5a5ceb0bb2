import { Boot } from "../../../bench/peers/openPeer";
import { Server } from "../../../kit/cloud/server";
import { World } from "../../../kit/cloud/world";
import * as Current from "../../../src";
import { create as profileService } from "../../../src/dropIn/profileService";
import { create as profileStore } from "../../../src/dropIn/profileStore";
import { Platform } from "../../../src/platform/platform";
import { released, releasedDropIn } from "../../specs/releases/builds";
import { startMember } from "../fleet/member";
import { Api } from "./api";
import { Deployment, describeDeployment } from "./deployments";
import { driverApi } from "./driverApi";
import { profileApi } from "./profileApi";

/** A running server of one deployment. */
export interface GameServer {
	readonly server: Server;
	readonly deployment: Deployment;
	readonly api: Api;
}

function dropInOf({ isLastRelease, library }: Deployment, platform: Platform): Current.ProfileStoreModule {
	const isService = library === "ProfileService";
	const { create } = isLastRelease
		? releasedDropIn(isService ? "profileService" : "profileStore")
		: { create: isService ? profileService : profileStore };
	return create(platform) as Current.ProfileStoreModule;
}

/** Starts a server with this deployment. Yields. */
export function startGameServer(world: World, boot: Boot, deployment: Deployment): GameServer {
	const { kind, isLastRelease, library, options } = deployment;
	const original = kind === "original" ? startMember(world, boot, library!, "old") : undefined;
	const server = original?.server ?? world.startServer();
	world.trace.note(server.name, `is ${describeDeployment(deployment)}, as ${server.jobId}`);
	const { platform } = server;
	const api = server.run(() => {
		if (original !== undefined) return profileApi(original.module, deployment, platform);
		const baton = isLastRelease ? released() : Current;
		if (kind === "driver") return driverApi(baton, platform, deployment);
		const module = dropInOf(deployment, platform);
		module.SetConstant("LOG_STORE", options.logStore ?? "memoryStore");
		return profileApi(module, deployment, platform, baton);
	});
	return { server, deployment, api };
}
