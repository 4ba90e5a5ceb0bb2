import { SeededRandom } from "../../../kit/cloud/random";
import { World } from "../../../kit/cloud/world";
import { DeepReadonly } from "../../../src/data/deepReadonly";
import { StoredMessage, StoredRecord } from "../../../src/record/types";
import { KEPT } from "../oracle/keptMessages";
import { keyOf } from "../main/lobby";
import { SideReport } from "../common/sideGame";
import { audit } from "./audit";
import { Crowd } from "./crowd";
import { Ledger } from "./ledger";
import { ABSENT, GUILD, idsOf, JUNK, NEW_PURSE, PLAYERS, Purse, PURSES } from "./purse";
import { drawWorld } from "../common/platforms";
import { endFaults, RECOVERY_SECONDS, REJOIN_SECONDS } from "../common/recoveryBound";

const USERS = [...PLAYERS, ABSENT];
/** The values of `seed % 7` whose games save and commit in `onChanged` handlers. */
const HANDLER_SEEDS = [1, 6];
const INBOX_MESSAGES = 75;

/** Plays the `impatient` game of a seed. */
export function playImpatient(seed: number): SideReport {
	const random = new SeededRandom(seed).fork("impatient");
	const profile = random.chance(0.3) ? "fast" : "live";
	const world = drawWorld({ seed, profile, switches: { deferredSignals: random.chance(0.5) } });
	const ledger = new Ledger(world, HANDLER_SEEDS.includes(seed % 7), seed % 2 === 0);
	return ledger.findings.play(`seed ${seed}, its impatient players`, () => {
		for (const userId of USERS) if (random.chance(userId === ABSENT ? 0.6 : 0.04)) fillInbox(world, userId);
		const crowd = new Crowd(ledger, random);
		for (let left = random.integer(2, 4); left > 0; left--) crowd.burst();
		audit(ledger, settle(ledger, crowd));
		ledger.edits.finish();
	});
}

function fillInbox(world: World, userId: number): void {
	const Inbox = new Array<StoredMessage>();
	for (let index = 0; index < INBOX_MESSAGES; index++) Inbox.push({ Id: `${index}`, Name: JUNK, Value: 0 });
	world.store(PURSES).set(keyOf(userId), { Data: NEW_PURSE, Meta: { Turn: 1, Migrations: [], Inbox } });
}

/**
 * Ends the faults, shuts the servers down, and joins all users to a new one. Returns the data that it loads. Yields.
 */
function settle(ledger: Ledger, crowd: Crowd): Map<string, DeepReadonly<Purse>> {
	const { world } = ledger;
	const awaitThat = (what: string, seconds: number, holds: () => boolean, step = 1): void => {
		const deadline = world.now() + seconds;
		while (!holds()) {
			if (world.now() > deadline) error(`not within ${seconds} s after everything has healed: ${what}`, 0);
			world.wait(step);
		}
	};
	const isIdle = () =>
		crowd.shops.every(
			({ server, running }) => !server.alive || (running === 0 && !server.runner.paused && !server.closing),
		);
	endFaults(world);
	awaitThat("every call answers", RECOVERY_SECONDS, isIdle);
	for (const shop of crowd.shops) shop.click(() => shop.guild.save());
	awaitThat("the guild is flushed", RECOVERY_SECONDS, isIdle);
	for (const { server } of crowd.shops) server.shutdown();

	const shop = crowd.open(true);
	const { server, guild } = shop;
	awaitThat("everybody joins", REJOIN_SECONDS, () => {
		for (const userId of USERS) if (shop.playerOf(userId) === undefined) server.join(userId);
		return USERS.every((userId) => shop.profileOf(userId) !== undefined);
	});
	const profiles = USERS.map((userId) => shop.profileOf(userId)!);
	const inboxOf = (key: string) => (world.store(PURSES).get(key) as StoredRecord).Meta.Inbox;
	const isDelivered = (): boolean => {
		const waiting = profiles.filter(({ key }) => inboxOf(key) !== undefined);
		for (const profile of waiting) shop.click(() => profile.save());
		return waiting.isEmpty();
	};
	for (const { key } of profiles)
		if (inboxOf(key)?.some(({ Name }) => Name === KEPT) === true) ledger.count("parcel kept by its sender");
	awaitThat("every parcel arrives", RECOVERY_SECONDS, isDelivered, 3);
	// Repeat only the receipts that were not granted, since repeating a granted one would hide its loss.
	for (const act of ledger.acts.filter(({ kind, told }) => kind === "purchase" && told === undefined)) {
		server.run(() => shop.askFor(act));
		if (act.told === undefined) ledger.breaks(`purchase ${act.id} is not granted after everything has healed`);
	}
	const purses = new Map(profiles.map(({ key, data }) => [key, data]));
	const since = world.now();
	purses.set(GUILD, server.run(() => guild.fetch()).unwrap());
	for (const [key, purse] of purses) ledger.edits.loaded({ server, key, ids: idsOf(purse), since });
	return purses;
}
