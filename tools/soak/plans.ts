/** One run of `test/simulation/soak`. */
export interface Plan {
	readonly api: "driver" | "ProfileStore" | "ProfileService";
	readonly option?: "logStore" | "shareWith" | "httpBackend";
	readonly seed: number;
	readonly rounds: number;
	readonly seats: number;
	/** How long all seats are taken in each round. */
	readonly busySeconds: number;
	/** The mean length of a visit. */
	readonly visitSeconds: number;
}

type Setup = Pick<Plan, "api" | "option">;
type Length = Pick<Plan, "rounds" | "seats" | "busySeconds" | "visitSeconds">;

const PLAIN: ReadonlyArray<Setup> = [{ api: "ProfileService" }, { api: "ProfileStore" }, { api: "driver" }];
const WITH_OPTIONS: ReadonlyArray<Setup> = [
	{ api: "driver", option: "httpBackend" },
	{ api: "driver", option: "shareWith" },
	{ api: "driver", option: "logStore" },
	{ api: "ProfileStore", option: "logStore" },
];

// The rush and the rest add about 40 minutes to each round.
const WEEK: Length = { rounds: 28, seats: 4, busySeconds: 19400, visitSeconds: 1200 };
const DAY: Length = { rounds: 16, seats: 4, busySeconds: 3000, visitSeconds: 900 };
const HOUR: Length = { ...WEEK, rounds: 1, busySeconds: 3600 };
const SHORT: Length = { rounds: 5, seats: 8, busySeconds: 300, visitSeconds: 100 };

function plans(setups: ReadonlyArray<Setup>, length: Length, seed: number): Array<Plan> {
	return setups.map((setup) => ({ ...setup, ...length, seed }));
}

/** Returns a week for each API, a day for each option, and an hour for each API to compare heaps with. */
export function fullPlans(seed: number): ReadonlyArray<Plan> {
	return [...plans(PLAIN, WEEK, seed), ...plans(WITH_OPTIONS, DAY, seed), ...plans(PLAIN, HOUR, seed)];
}

/** Returns the runs of the short form. */
export function shortPlans(seed: number): ReadonlyArray<Plan> {
	return plans([...PLAIN, ...WITH_OPTIONS.filter(({ api }) => api === "driver")], SHORT, seed);
}

export function nameOf({ api, option }: Plan): string {
	return option === undefined ? api : `${api} with ${option}`;
}
