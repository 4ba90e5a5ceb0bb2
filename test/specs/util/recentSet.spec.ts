import { withServer } from "../../../kit/cloud/simulate";
import { warnOnce } from "../../../src/util/diagnostics/warnings";
import { RecentSet } from "../../../src/util/recentSet";
import { same } from "../assertions";

export = () => {
	it("a full set forgets its oldest value", () => {
		const recent = new RecentSet(2);
		const added = ["a", "b", "a", "c", "b", "a"].map((value) => recent.add(value));
		same(added.join(), "true, true, false, true, false, true", "the results of add");
	});

	it("a server remembers its last 1,000 warnings of one code, and still does not repeat another code's", () => {
		withServer({}, ({ platform }) => {
			warnOnce(platform, "slow_edit", "slow");
			for (const user of $range(0, 1000)) warnOnce(platform, "message_failed", `user ${user}`);
			same(warnOnce(platform, "slow_edit", "slow"), false, "whether the other code is repeated");
			same(warnOnce(platform, "message_failed", "user 1"), false, "whether a recent warning is repeated");
			same(warnOnce(platform, "message_failed", "user 0"), true, "whether the oldest warning is repeated");
		});
	});
};
