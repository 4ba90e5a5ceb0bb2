import { ResolverContext } from "../recovery/context";
import { SessionContext } from "../session/context";
import { Session } from "../session/session";
import { SchedulerLike } from "../util/scheduler";
import { Handoff, internalsOf } from "../handoff/handoff";
import { replayerOf } from "../recovery/replayer";
import { finishRecord } from "../recovery/finishing";
import { Acquirer } from "../session/acquirer";
import { backlogOf } from "../session/backlog";
import { earlierChangesOf } from "../session/earlierChanges";
import { KeySlots } from "../session/keySlots";
import { dataStoreLogUsersOf } from "../tails/logStore";
import { HEARTBEAT } from "../util/timing";
import { MessageLink } from "./messageLink";
import { DriverSettings } from "./options";
import { ReleaseRequests } from "./releaseRequests";
import { ServerState } from "./serverState";

/** What a driver's link to handoff needs. */
export interface LinkParts<T extends object> {
	readonly context: Writable<ResolverContext<T> & Pick<SessionContext<T>, "tails">>;
	readonly settings: DriverSettings<T>;
	readonly server: ServerState;
	readonly slots: KeySlots<T>;
	readonly acquirer: Acquirer<T>;
	readonly messages: MessageLink<T>;
	/** As in `PartsListener`. */
	readonly handOver: (session: Session<T>, isForNobody: boolean) => void;
}

/** A driver's side of lock handoff: whether it is on, and what messages and silence do to the driver's profiles. */
export class HandoffLink<T extends object> {
	/** Undefined while handoff is off. */
	public requests?: ReleaseRequests<T>;

	public constructor(private readonly parts: LinkParts<T>) {
		const { context, settings } = parts;
		const { platform } = context.store;
		context.observer = typeIs(settings.handoff, "table")
			? settings.handoff
			: Handoff.shared(platform, context.jobId);
	}

	/** The driver is its store's on this server, so the server's sweeps and redo records go through it. Does not yield. */
	public enter(): void {
		const { context, settings } = this.parts;
		if (settings.logStore === "dataStore") dataStoreLogUsersOf(context.store.platform).add("DataDriver");
		// A store in memory lacks the records of other servers, so a sweep would drop their tails as done.
		if (!context.store.traits.isShared) return;
		const { peers, sweep } = internalsOf(context.observer!);
		if (context.store.traits.isDataStore) peers.hasDataStoreBackend = true;
		else peers.otherBackends.add(context.store.place);
		replayerOf(context.store.platform).drivers.set(context.store.place, context);
		sweep.finishers.set(context.store.place, (...request) => finishRecord(context, ...request));
	}

	/** Turns handoff on where it is to be. Does not yield. */
	public start(scheduler: SchedulerLike): void {
		const { handoff, jobId, backend } = this.parts.settings;
		const { context, slots } = this.parts;
		const { platform, place: name } = context.store;
		const given = typeIs(handoff, "table") ? handoff : undefined;
		const isOn =
			handoff !== false &&
			jobId === undefined &&
			platform.jobId !== "" &&
			backend !== "Memory" &&
			!platform.isStudio;
		const used = given ?? (isOn ? Handoff.shared(platform, platform.jobId) : undefined);
		if (used === undefined) return;
		const { tails, sweep, requests } = internalsOf(used);
		context.handoff = used;
		if (this.parts.settings.tails !== false) {
			context.tails = tails;
			earlierChangesOf(platform).tails.add(tails);
			tails.enable(context.store.traits.usesHttp);
			// Studio has a MemoryStore of its own, in which no live server beats.
			if (!platform.isStudio) sweep.start();
			// Those that were loaded before.
			for (const { writes } of slots.sessions()) writes.joinTails();
		}
		this.parts.server.useHandoff(used);
		this.requests = new ReleaseRequests({
			name,
			platform,
			slots,
			handoff: used,
			handOver: this.parts.handOver,
			clearOrphan: (key, token) => this.parts.acquirer.clearOrphan(key, token),
		});
		used.register({
			name,
			unscopedName: name === context.store.name ? undefined : context.store.name,
			metric: context.metric,
			onRequest: (...request) => this.requests?.receive(...request),
			onReply: (key) => {
				slots.get(key)?.load?.wake();
				this.parts.messages.messenger.saved(key);
			},
			onMessages: (key, token, requester) => this.parts.messages.receive(key, token, requester),
			onSilent: () =>
				this.spread(
					HEARTBEAT.withdrawal,
					(session) => session.lock.isFlaggedWrongly(),
					(session) => session.lock.correctPresence(),
				),
			onBack: () =>
				this.spread(
					HEARTBEAT.restoration,
					({ lock }) => !lock.maySayPresent() && used.flag(),
					(session) => session.writes.queue.keepUp(),
				),
			// What the scan has just found, or a commit has just let go, is of this instant too.
			onCollect: () => backlogOf(platform).flush(),
			onTakenForDead: () => {
				for (const session of this.parts.slots.sessions()) session.lock.doubt();
			},
		});
		requests.box.listen(() => !slots.sessions().isEmpty());
		used.start(scheduler);
	}

	/** Rewrites the locks that are meant, spread over so many seconds. Does not yield. */
	private spread(
		seconds: number,
		isMeant: (session: Session<T>) => boolean,
		rewrite: (session: Session<T>) => void,
	): void {
		const meant = this.parts.slots.sessions().filter((session) => isMeant(session));
		meant.forEach((session, index) => {
			const later = (index / meant.size()) * seconds;
			this.parts.context.store.platform.task.delay(later, () => {
				if (isMeant(session)) rewrite(session);
			});
		});
	}
}
