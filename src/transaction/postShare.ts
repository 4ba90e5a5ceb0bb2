import { Post } from "../session/extras";
import { retried } from "../util/operation";
import { doubling, Retry } from "../util/retry";
import { COMMIT } from "../util/timing";
import { Sending } from "./boundMessages";
import { TwoPhaseParticipant } from "./twoPhase";

/** The share of a front end's messages in a transaction. */
export function postShare({ platform, id, commit, cleanup }: Sending, retry: Retry, post: Post): TwoPhaseParticipant {
	return {
		prepare: () => {
			const bound = commit.insist(() => retried(platform, retry, () => post.bind(id)));
			return bound.success ? undefined : bound.error;
		},
		settle: (outcome) => {
			const settle = (pauses: Retry): boolean => {
				const settled = retried(platform, pauses, () => post.settle(id, outcome === "committed"));
				// Until then, whoever meets the messages needs the marker.
				if (settled.success) cleanup.seenClean();
				return settled.success;
			};
			if (!settle(retry)) platform.task.spawn(() => settle(doubling(COMMIT.round, COMMIT.round)));
		},
	};
}
