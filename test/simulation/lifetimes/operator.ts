import { Desk } from "../../../admin/desk";
import { pickOne } from "../../../kit/chaos/chances";
import { SeededRandom } from "../../../kit/cloud/random";
import { World } from "../../../kit/cloud/world";
import { Result } from "../../../src/result";
import { Office } from "../../specs/admin/office";
import { Action } from "./actions";
import { GIFT, USERS } from "./api";
import { Deployment, pick } from "./deployments";
import { GameServer } from "./gameServer";
import { Ledger } from "./ledger";
import { Players } from "./players";

/** The game's staff, who use the admin CLI and the game's own support commands. */
export class Operator {
	/** The times to which a player may be restored, in Unix seconds. */
	private readonly moments = new Array<number>();

	public constructor(
		private readonly world: World,
		private readonly ledger: Ledger,
		private readonly players: Players,
		private readonly random: SeededRandom,
	) {}

	public noteMoment(): void {
		this.moments.push(this.world.cloudTime());
	}

	/**
	 * Sends each of some players a message with the admin CLI, for the API that `at` has. Then repeats some sends under
	 * their ids, including those that were for the other API. Yields.
	 */
	public compensate({ deployment }: GameServer): void {
		const { ledger, random } = this;
		for (const user of USERS) {
			if (!random.chance(0.6)) continue;
			const action = ledger.begin("send", [user]);
			if (random.chance(0.4)) action.sender = "operator";
			this.send(action, deployment);
		}
		for (const action of ledger.sendsOf("operator"))
			if (random.chance(0.3) && ledger.mayResend(action)) this.send(action, deployment);
	}

	/** Replaces or erases the data of one player or of several, through the admin CLI or on `at`. Yields. */
	public intervene(at: GameServer): void {
		const { random } = this;
		const users = random.chance(0.5) ? [pick(random, USERS)] : USERS.filter(() => random.chance(0.7));
		const forAll = (step: (user: number) => void) => () => users.forEach(step);
		const { restoreAt, overwrite } = at.api;
		const { restores } = this.ledger;
		const moment = this.drawMoment();
		const restoring = (unixSeconds: number) =>
			forAll((user) =>
				this.ask(this.restoreText(user, unixSeconds), (desk) =>
					restores.during(user, unixSeconds, undefined, () =>
						desk.restore(user, unixSeconds, { evenIfErased: true }),
					),
				),
			);
		const undo = forAll((user) => this.ask(`undoes the restore of user ${user}`, (desk) => desk.undo(user)));
		// Operators often undo or repeat a restore, because they chose the wrong time.
		const restore = (): void => {
			restoring(moment)();
			if (random.chance(0.6)) pick(random, [undo, undo, restoring(this.drawMoment())])();
		};
		const restoreInGame = forAll((user) =>
			this.runOn(at, this.restoreText(user, moment), () =>
				restores.during(user, moment, at.server.name, () => restoreAt!(user, moment)),
			),
		);
		const overwriting = (versionsBack?: number) =>
			forAll((user) => {
				const { id } = this.ledger.beginOverwrite(user, at.server.name, versionsBack !== undefined);
				const what = `${id} of user ${user}, ${versionsBack ?? 0} versions back`;
				this.runOn(at, what, () => overwrite!(user, id, versionsBack));
			});
		// The manual forbids overwrites once a driver has migrations or imports.
		const mayOverwrite =
			overwrite !== undefined && !this.hasHad(({ version, imports }) => version > 0 || imports === true);
		pickOne(random, [
			[4, restore],
			[1, undo],
			[restoreAt !== undefined ? 4 : 0, restoreInGame],
			[mayOverwrite ? 5 : 0, overwriting()],
			[mayOverwrite ? 2 : 0, overwriting(random.integer(1, 4))],
			[1, () => this.erase(pick(random, USERS), at)],
		]);
	}

	private hasHad(isSuch: (deployment: Deployment) => boolean): boolean {
		return [...this.ledger.deployments].some(([, deployment]) => isSuch(deployment));
	}

	private send(action: Action, { kind }: Deployment): void {
		const [user] = action.users;
		const id = action.sender !== undefined ? action.id : undefined;
		// A driver's message to a user who has never played would lock them out of the original libraries.
		const sent = this.ask(
			`sends ${action.id} to the ${kind === "driver" ? kind : "handler"} of user ${user}`,
			(desk) =>
				kind === "driver"
					? desk.send(user, GIFT, action.id, id, false)
					: desk.sendToHandler(user, GIFT, { Type: action.id }, id, true),
		);
		this.ledger.ended(action, sent.success ? "confirmed" : "unknown");
	}

	private erase(user: number, at: GameServer): void {
		const epoch = this.ledger.epochOf(user);
		this.ledger.takeovers.erases(user);
		// During an import, the manual forbids the original library's `RemoveAsync`.
		const isForbidden = at.deployment.kind === "original" && this.hasHad(({ imports }) => imports === true);
		if (isForbidden || this.random.chance(0.5)) this.ask(`erases user ${user}`, (desk) => desk.erase(user));
		else this.runOn(at, `erases user ${user}`, () => at.api.erase(user));
		if (this.ledger.epochOf(user) !== epoch) this.players.forgetReceipts(user);
	}

	/** Describes a restore, with its target on the trace's clock. */
	private restoreText(user: number, unixSeconds: number): string {
		return "restores user %d to %.3f".format(user, unixSeconds - this.world.cloudTime() + this.world.now());
	}

	private drawMoment(): number {
		const { moments, random } = this;
		if (moments.isEmpty() || random.chance(0.3)) return this.world.cloudTime();
		return moments[random.integer(math.max(0, moments.size() - 3), moments.size() - 1)];
	}

	private ask<T>(what: string, call: (desk: Desk) => Result<T>): Result<T> {
		const office = new Office(this.world);
		this.world.trace.note(office.machine.name, what);
		const result = office.ask(call);
		if (!result.success) this.world.trace.note(office.machine.name, result.error.message);
		office.machine.run(() => office.open.desk.close());
		office.machine.crash();
		return result;
	}

	/** Yields until `call` returns or its server has ended. */
	private runOn({ server }: GameServer, what: string, call: () => void): void {
		if (!server.alive) return;
		this.world.trace.note(server.name, what);
		let isDone = false;
		server.spawn(() => {
			call();
			isDone = true;
		});
		this.world.waitUntil(() => isDone || !server.alive, 1200);
	}
}
