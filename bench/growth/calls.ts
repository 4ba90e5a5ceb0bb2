import type { Profile } from "../../src";
import { Data, Pet, petsOf, petsWithBuffers, Trial } from "./trial";

/** A loaded profile, and a function that adds one coin to it. */
interface Earner {
	readonly profile: Profile<Data>;
	readonly earn: () => unknown;
}

/** A call that is compared with the last release. */
export interface Call {
	readonly title: string;
	/** The calls in one round, which should last about a millisecond. */
	readonly times: number;
	/** The rounds for each copy of a build, if one call takes much longer than that. */
	readonly rounds?: number;
	readonly prepare: (trial: Trial) => Earner;
}

const PRODUCT = 1;
const SLOW_ROUNDS = 16;
const LOG_SECONDS = 3;

const addCoin = (data: Data): number => data.coins++;

function alone(pets: () => Array<Pet>, earn: (profile: Profile<Data>) => unknown): Call["prepare"] {
	return (trial) => {
		const [profile] = trial.profiles(1, pets());
		return { profile, earn: () => earn(profile) };
	};
}

function trading(trial: Trial, pets: number): Earner {
	const [profile, payer] = trial.profiles(2, petsOf(pets));
	const { trade, editing } = trial.baton;
	const pay = (to: Data, from: Data): true => {
		from.coins -= 1;
		to.coins += 1;
		return true;
	};
	return { profile, earn: () => trade(profile, payer, editing(pay)).unwrap() };
}

function buying(trial: Trial, pets: number): Earner {
	const { server, baton } = trial;
	const driver = trial.driver(petsOf(pets));
	server.run(() => driver.attach());
	const player = server.join(server.world.servers.indexOf(server) + 1);
	const profile = server.run(() => driver.waitForProfile(player).unwrap());
	const process = server.run(() => baton.receipts(driver, { [PRODUCT]: baton.editing(addCoin) }));
	let purchases = 0;
	const earn = (): unknown =>
		process({ PlayerId: player.UserId, ProductId: PRODUCT, PurchaseId: `${++purchases}` } as ReceiptInfo);
	return { profile, earn };
}

/** Levels up one of four pets, and waits for the next write of the log. */
function logging(trial: Trial, pets: number): Earner {
	const [profile] = trial.profiles(1, petsOf(pets));
	const earn = (): unknown => {
		profile.update((data) => {
			const at = ((data.coins % 4) * pets) / 4;
			const changed = table.clone(data.pets) as Array<Pet>;
			changed[at] = { ...changed[at], level: changed[at].level + 1 };
			return { coins: data.coins + 1, pets: changed };
		});
		return trial.server.task.wait(LOG_SECONDS);
	};
	return { profile, earn };
}

const increment = (profile: Profile<Data>): unknown => profile.increment("coins", 1);
const edit = (profile: Profile<Data>): unknown => profile.edit(addCoin);
const editPath = (profile: Profile<Data>): unknown => profile.edit(addCoin, []);
const [usual, large] = [(): Array<Pet> => petsOf(200), (): Array<Pet> => petsOf(2000)];

export const CALLS: ReadonlyArray<Call> = [
	{ title: "`increment`", times: 200, prepare: alone(usual, increment) },
	{ title: "`increment` with a buffer in each pet", times: 1, prepare: alone(() => petsWithBuffers(200), increment) },
	{ title: "`edit` without a path", times: 4, prepare: alone(usual, edit) },
	{ title: "`edit` with a path", times: 50, prepare: alone(usual, editPath) },
	{ title: "`edit` without a path, 2,000 pets", times: 1, prepare: alone(large, edit) },
	{ title: "A trade", times: 1, rounds: SLOW_ROUNDS, prepare: (trial) => trading(trial, 200) },
	{ title: "A trade, 2,000 pets", times: 1, rounds: SLOW_ROUNDS, prepare: (trial) => trading(trial, 2000) },
	{ title: "A purchase", times: 1, rounds: SLOW_ROUNDS, prepare: (trial) => buying(trial, 200) },
	{ title: "A purchase, 2,000 pets", times: 1, rounds: SLOW_ROUNDS, prepare: (trial) => buying(trial, 2000) },
	{ title: "A level-up and its log write", times: 1, prepare: (trial) => logging(trial, 200) },
	{ title: "A level-up and its log write, 2,000 pets", times: 1, prepare: (trial) => logging(trial, 2000) },
];
