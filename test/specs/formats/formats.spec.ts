// eslint-disable-next-line no-restricted-imports -- the fixtures are instances of the place
import { ReplicatedStorage } from "@rbxts/services";
import { must, same, textOf } from "../assertions";
import { BOTH_WAYS, Build } from "../releases/builds";
import { withContents } from "./contents";
import { decodeFixture, encodeFixture } from "./fixture";
import { Scene } from "./scene";
import { FORMAT, scenesOf } from "./scenes";

/** Returns the folder of `test/fixtures` that holds a format. */
function fixturesOf(format: number): Instance {
	const folder = ReplicatedStorage.FindFirstChild("fixtures")!.FindFirstChild(`format${format}`);
	return folder ?? error(`format ${format} has no fixtures; run npm run record -- ${format}`);
}

function expectOpens(scene: Scene, fixture: string, build: Build): void {
	const recordings = decodeFixture(fixture);
	must(!recordings.isEmpty(), "the fixture is empty");
	for (const recording of recordings) {
		const found = withContents(recording, (world) => scene.read(world, build));
		same(textOf(found), textOf(recording.loads), `the data after ${recording.after}`);
	}
}

export = () => {
	it("each format has exactly the fixtures of its scenes", () => {
		for (const format of $range(1, FORMAT)) {
			const files = fixturesOf(format).GetChildren();
			const [found, wanted] = [files.map(({ Name }) => Name), scenesOf(format).map(({ name }) => name)];
			same(found.sort().join(), wanted.sort().join(), `the fixtures of format ${format}`);
		}
	});

	for (const format of $range(1, FORMAT)) {
		for (const scene of scenesOf(format)) {
			it(`data of format ${format} opens whole: ${scene.name}`, () => {
				expectOpens(scene, (fixturesOf(format).FindFirstChild(scene.name) as StringValue).Value, "today");
			});
		}
	}

	for (const [writer, reader] of BOTH_WAYS) {
		for (const scene of scenesOf(FORMAT)) {
			it(`data opens whole between builds, from ${writer} to ${reader}: ${scene.name}`, () => {
				expectOpens(scene, encodeFixture(scene.record(writer)), reader);
			});
		}
	}
};
