import { simulate } from "../../kit/cloud/simulate";
import * as Baton from "../../src";
import { create } from "../../src/dropIn/profileStore";
import { Boot } from "../peers/openPeer";
import { OutageJob, OutageResult } from "./plan";
import { playOutage } from "./play";
import { onDriver, onProfileStore, OpenPetStore } from "./stores";
import { missesOf, targetsOf } from "./targets";

/** The pet game on this build. */
export const PET_STORES: Record<"DataDriver" | "Drop-in", OpenPetStore> = {
	DataDriver: onDriver(Baton),
	"Drop-in": onProfileStore(({ platform }) => create(platform)),
};

/** Plays one run of the benchmark. Returns its figures, and the targets that Baton missed. */
export function measureOutageJob(job: OutageJob, boot: Boot): OutageResult & { readonly misses: Array<string> } {
	const { library, seed } = job;
	const open =
		library === "ProfileStore"
			? onProfileStore((server) => boot(server, "bench", "peers", "profileStore") as Baton.ProfileStoreModule)
			: PET_STORES[library];
	let result!: OutageResult;
	simulate({ seed, profile: "near" }, (world) => {
		const healthySeconds = world.random.between(180, 200);
		result = playOutage(world, job, { first: open, second: open, pets: 200, healthySeconds });
	});
	return {
		...result,
		misses: library === "ProfileStore" ? [] : missesOf(result, targetsOf(job, library === "Drop-in")),
	};
}
