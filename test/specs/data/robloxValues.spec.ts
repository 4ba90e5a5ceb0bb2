import { fromStored, RobloxValue, Stored, toStored } from "../../../src";
import { SeededRandom } from "../../../kit/cloud/random";
import { expectText, failureOf, must, same, thrownBy } from "../assertions";
import { playWith } from "../game";

// eslint-disable-next-line no-restricted-globals -- it reads no clock
const dateOf = (millis: number): DateTime => DateTime.fromUnixTimestampMillis(millis);

export = () => {
	it("toStored gives each Roblox type its expected string, and fromStored returns an equal value", () => {
		const forms: Array<[RobloxValue | UDim | UDim2, string]> = [
			[new Vector2(0.1, -2), "Vector2 0.1 -2"],
			[new Vector3(1, 2.5, 1e20), "Vector3 1 2.5 1e+20"],
			[new CFrame(1, 2, 3), "CFrame 1 2 3"],
			[new CFrame(1, 2, 3, 0, 0, 1, 0, 1, 0, -1, 0, 0), "CFrame 1 2 3 0 0 1 0 1 0 -1 0 0"],
			[Color3.fromRGB(255, 128, 7), "Color3 #ff8007"],
			[new Color3(0.5, 2, 0), "Color3 0.5 2 0"],
			[new BrickColor("Bright red"), "BrickColor 21"],
			[dateOf(1767225600123), "DateTime 1767225600123"],
			[new UDim(0.1, 2 ** 24 + 1), "UDim 0.1 16777217"],
			[new UDim2(1, -90, 0.5, 12), "UDim2 1 0.5 -90 12"],
			[dateOf(-5), "DateTime -5"],
			[Enum.Material.Wood, "Enum.Material.Wood"],
		];
		for (const [value, text] of forms) {
			same(toStored(value), text, "the text");
			same(fromStored(text as Stored<RobloxValue>), value, text);
		}
	});

	it("random Roblox values survive toStored and fromStored, and right angles get a short string", () => {
		const random = new SeededRandom(1);
		const any = (): number => (random.fraction() - 0.5) * 10 ** math.floor(random.fraction() * 16 - 8);
		for (const _ of $range(1, 300)) {
			const at = new Vector3(any(), any(), any());
			for (const value of [at, CFrame.Angles(any(), any(), any()).add(at), new Color3(any(), any(), any())])
				same(fromStored(toStored(value)), value, toStored(value));
		}
		for (const quarters of $range(0, 3)) {
			const turned = CFrame.Angles(0, (quarters * math.pi) / 2, 0).add(new Vector3(12.5, 3, -40));
			same(fromStored(toStored(turned)), turned, "the CFrame");
			must(toStored(turned).size() <= 64, toStored(turned));
		}
	});

	it("toStored and fromStored reject unsupported values", () => {
		for (const value of [5, "Vector3 1 2 3", {}, new NumberRange(1, 2)])
			thrownBy(() => toStored(value as never), "toStored takes a Vector2");
		thrownBy(() => toStored(undefined as never), "not nil");
		for (const value of [new Vector3(0 / 0, 0, 0), new CFrame(math.huge, 0, 0), new Color3(0 / 0, 0, 0)])
			thrownBy(() => toStored(value), "robloxValues.spec:", "NaN or infinity");
		const texts = [
			"",
			"Vector3 1 2",
			"Vector3 1 2 x",
			"Vector3 1 2 nan",
			"Enum.Material.Cheese",
			"Enum.Material.GetEnumItems",
			"DateTime 1e30",
		];
		for (const text of [...texts, 5, {}])
			thrownBy(() => fromStored(text as never), "takes a string that toStored made");
	});

	it("a profile saves the result of toStored, and the error for a raw Vector3 suggests toStored", () => {
		playWith({ driver: { defaults: { at: toStored(Vector3.zero) } }, attach: false }, (lobby) => {
			const profile = lobby.load();
			const at = new Vector3(0.1, 0.2, 0.3);
			expectText(failureOf(lobby.run(() => profile.edit((data) => (data.at = at as never)))).message, "toStored");
			lobby.run(() => profile.set("at", toStored(at)).unwrap());
			lobby.release(profile).unwrap();
			const back: Vector3 = fromStored(lobby.load().data.at);
			same(back, at, "the vector");
		});
	});
};
