import { simulate } from "../../kit/cloud/simulate";
import { playBrownout } from "./brownout";
import { playCrowd } from "./crowd";
import { LoadJob } from "./plan";
import { measureQuotas } from "./quotas";
import { measureWaits } from "./waits";

/** Plays one run of the benchmark, and returns its figures. Throws if load alone has rewound a session. */
export function measureLoadJob({ load, speed, seed }: LoadJob): object {
	let result!: object;
	simulate({ seed, profile: speed }, (world) => {
		if ("crowd" in load) result = playCrowd(world, load);
		else if ("callsPerMinute" in load) result = measureWaits(world, load);
		else if ("brownout" in load) result = playBrownout(world, load, { pets: 200, pace: "busy" });
		else result = measureQuotas(world, load);
		const isRewind = (warning: string): boolean => warning.find("this server froze")[0] !== undefined;
		assert(!world.servers.some(({ warnings }) => warnings.some(isRewind)), "a player was kicked as after a freeze");
	});
	return result;
}
