import { simulate } from "../../../kit/cloud/simulate";
import { World } from "../../../kit/cloud/world";
import { Saves } from "../../../src/dropIn/saves";
import { checkWrite } from "../../../src/record/checkWrite";
import { StoredRecord } from "../../../src/record/types";
import { Worker } from "../../../src/util/threads/worker";
import { Game } from "../game";
import { lock } from "../record/records";
import { coreOf } from "./inside";

const KEY = "Player_1";
const BUG = "[internal_error]";

function withTwoCommits(record: StoredRecord): StoredRecord {
	const Meta = { ...record.Meta, PendingTransaction: { Key: "journal", Token: "token" } };
	return { ...record, Meta, Pending: { Id: "id" } as StoredRecord["Pending"] };
}

/** Two players earn coins, and the first one's save would put two commits on its record. */
function playBug(world: World) {
	const host = new Game(world).attach();
	const [broken, other] = [host.join(1), host.join(2)];
	const before = host.record(KEY);
	const { sender } = coreOf(broken.profile).writes;
	const methods = sender as unknown as { send: (owner: unknown, write: object, ...rest: Array<unknown>) => unknown };
	const { send } = methods;
	methods.send = (owner, write, ...rest) => send(owner, { ...write, body: withTwoCommits }, ...rest);
	for (const { profile } of [broken, other]) host.earn(profile, 5);
	return { host, before, broken, other, saved: host.save(broken.profile) };
}

export = () => {
	it("a broken invariant warns once, ends that session alone, and writes nothing", () => {
		simulate({}, (world) => {
			world.expectThreadErrors.push(BUG);
			const { host, before, broken, other, saved } = playBug(world);
			world.wait(100);
			expect(saved.success || broken.profile.active).to.equal(false);
			expect(host.warned(BUG)).to.equal(1);
			expect(`${host.coins(KEY)} ${host.lock(KEY)!.Seq}`).to.equal(`0 ${before!.Lock!.Seq}`);
			host.save(other.profile).unwrap();
			expect(host.coins(other.profile.key)).to.equal(5);
			expect(host.joinUntilIn(1, 30).profile.active).to.equal(true);
		});
	});

	it("a broken invariant fails a simulation that does not expect it", () => {
		const [isOk, problem] = pcall(() => simulate({}, playBug));
		expect(!isOk && tostring(problem).find(BUG, 1, true)[0] !== undefined).to.equal(true);
	});

	it("a failed save is retried even if its key contains the text of an invariant error", () => {
		simulate({}, (world) => {
			const host = new Game(world);
			const profile = host.load("an invariant is broken");
			host.fault({ effect: "failBefore", count: 1 });
			host.earn(profile, 5);
			host.save(profile).unwrap();
			expect(host.coins(profile.key)).to.equal(5);
		});
	});

	it("checkWrite rejects a write that breaks an invariant, unless the record already broke it", () => {
		const good: StoredRecord = { Data: {}, Lock: lock({ Turn: 3, Seq: 4 }), Meta: { Turn: 3, Migrations: [] } };
		const bad = [withTwoCommits(good), { ...good, Lock: { ...good.Lock!, Seq: 3 } }];
		for (const record of [...bad, { ...good, Lock: { ...good.Lock!, Token: "new", JobId: "other" } }]) {
			expect(() => checkWrite(good, record)).to.throw();
			expect(() => checkWrite(record, record)).never.to.throw();
		}
	});

	it("a worker warns and continues after its function throws", () => {
		simulate({}, (world) => {
			world.expectThreadErrors.push(BUG);
			const server = world.startServer();
			let turns = 0;
			const worker = new Worker(server.platform, () => (++turns === 1 ? error("once") : turns < 3));
			server.run(() => worker.start());
			world.wait(2);
			expect(`${turns} ${worker.isRunning} ${server.warnings.size()}`).to.equal("3 false 1");
		});
	});

	it("a drop-in profile's save is retried after it throws", () => {
		simulate({}, (world) => {
			world.expectThreadErrors.push(BUG, "once");
			const server = world.startServer();
			let [writes, told] = [0, 0];
			const write = () => (++writes === 1 ? error("once") : true);
			const saves = new Saves(server.platform, { isActive: () => true, write, tell: () => told++ });
			server.run(() => saves.ask(false));
			world.wait(2);
			expect(`${writes} ${told}`).to.equal("2 1");
		});
	});
};
