import { Findings } from "../common/sideGame";
import { Diary } from "./diary";
import { houseExemption, isAfterFreeze, parcelExemption } from "./exemptions";
import { Stall } from "./giftServer";

/** The players' data at the end of the game, by user. */
type Stalls = ReadonlyMap<number, Stall>;

/** Checks that each visit to a closed server has left its house in the player's data, unless it has an exemption. */
export function checkHouses(findings: Findings, diary: Diary, stalls: Stalls): void {
	for (const house of diary.houses.filter(({ server }) => !server.alive)) {
		const { name, user, leftAt } = house;
		const exemption = houseExemption(diary, house);
		const when = isAfterFreeze(diary, house) ? " after a freeze" : "";
		if (house.gem !== undefined) findings.count(`cheater: a handler has ${house.gem} a gem${when}`);
		if (stalls.get(user)!.houses?.[name] === true)
			findings.count(`cheater: a house is kept${exemption === undefined ? when : ", although it is exempt"}`);
		else if (exemption !== undefined) findings.count(`cheater: a house is lost, as ${exemption}`);
		else {
			const how = leftAt === undefined ? "never ran" : string.format("ran at %.3f", leftAt);
			findings.broken(`Player_${user}`, `has lost ${name}, whose leave handler on ${house.server.name} ${how}`);
		}
	}
}

/** Checks that each of the `expected` gems exists once. One that was lost in the mail needs an exemption. */
export function checkGems(findings: Findings, diary: Diary, stalls: Stalls, expected: ReadonlyArray<string>): void {
	const gems = new Array<string>();
	for (const [, stall] of stalls) for (const gem of stall.gems) gems.push(gem);
	for (const { isStored } of diary.parcels)
		findings.count(`cheater: a handler's mail ${isStored ? "is stored" : "fails"}`);
	const due = expected.filter((gem) => {
		if (gems.includes(gem)) return true;
		const last = diary.parcels.filter((parcel) => parcel.gem === gem).pop();
		const exemption = last && parcelExemption(diary, last);
		if (exemption !== undefined) findings.count(`cheater: a mailed gem is lost, as ${exemption}`);
		return exemption === undefined;
	});
	const found = gems.sort().join();
	if (found !== due.join()) findings.broken("gems", `the players have ${found}, instead of ${due.join()}`);
}
