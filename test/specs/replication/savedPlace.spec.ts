// eslint-disable-next-line no-restricted-imports -- the remotes are instances of the place
import { ReplicatedStorage } from "@rbxts/services";
import { createRemote, isForEverybody } from "../../../src/platform/instances";
import { must, same } from "../assertions";

const NAME = "SavedPlace";

/** Adds an instance under the replica's name to the place, as an earlier release or the game may have saved it. */
function withSaved(className: "RemoteEvent" | "Folder", body: (saved: Instance) => void): void {
	const saved = new Instance(className);
	saved.Name = `Baton_${NAME}`;
	saved.Parent = ReplicatedStorage;
	try {
		body(saved);
	} finally {
		saved.Destroy();
	}
}

export = () => {
	describe("the remote of a replica", () => {
		it("is not saved with the place, and its name cannot be used twice", () => {
			const remote = createRemote(NAME, false)!;
			const [isArchivable, second] = [remote.Archivable, createRemote(NAME, false)];
			remote.Destroy();
			must(!isArchivable, "the remote is archivable");
			same(second, undefined, "a second remote");
		});

		it("is adopted once from a place that was saved with it, and gets today's audience", () => {
			for (const isPublic of [false, true]) {
				withSaved("RemoteEvent", (saved) => {
					saved.SetAttribute("ToEverybody", isPublic ? undefined : true);
					same(createRemote(NAME, isPublic), saved, "the remote");
					same(isForEverybody(saved), isPublic, "whether it is public");
					same(createRemote(NAME, isPublic), undefined, "a second remote");
				});
			}
		});

		it("does not replace another kind of instance", () => {
			withSaved("Folder", () => same(createRemote(NAME, false), undefined, "the remote"));
		});
	});
};
