import { Profile } from "../../../src/session/profile";
import { same, thrownBy } from "../assertions";
import { playWith } from "../game";

interface Data {
	readonly coins: number;
	readonly pets: ReadonlyArray<string>;
	readonly guild?: string;
}

const play = (body: (change: (part: Partial<Data>) => void, profile: Profile<Data>) => void): void => {
	playWith<Data>({ attach: false, driver: { defaults: { coins: 0, pets: ["cat"] } } }, ({ server, driver }) => {
		const profile = server.run(() => driver.load("k")).unwrap();
		body((part) => server.run(() => profile.update((data) => ({ ...data, ...part }))).unwrap(), profile);
	});
};

export = () => {
	describe("profile.onChangeOf", () => {
		it("fires only when the selected value changes, with the new and the old value", () => {
			play((change, profile) => {
				const heard = new Array<string>();
				profile.onChangeOf(
					({ coins }) => coins,
					(now, before) => heard.push(`${before}>${now}`),
				);
				profile.onChangeOf(
					({ guild }) => guild,
					(now, before) => heard.push(`${before}>${now}`),
				);
				change({ coins: 5 });
				change({ pets: ["dog"] });
				change({ coins: 7, guild: "Owls" });
				same(heard.join(" "), "0>5 5>7 nil>Owls", "what it told");
			});
		});

		it("compares tables by their content", () => {
			play((change, profile) => {
				let calls = 0;
				profile.onChangeOf(
					({ coins, pets }) => ({ isRich: coins > 5, pets }),
					() => (calls += 1),
				);
				change({ coins: 5, pets: ["cat"] });
				same(calls, 0, "with the same content");
				change({ coins: 6 });
				change({ pets: [] });
				same(calls, 2, "with other content");
			});
		});

		it("stops firing once the returned function is called", () => {
			play((change, profile) => {
				let calls = 0;
				const stop = profile.onChangeOf(
					({ coins }) => coins,
					() => (calls += 1),
				);
				change({ coins: 1 });
				stop();
				stop();
				change({ coins: 2 });
				same(calls, 1, "the calls");
			});
		});

		it("throws unless it is given two functions", () => {
			play((_, profile) => thrownBy(() => profile.onChangeOf("coins" as never, () => {}), "two functions"));
		});
	});
};
