import { simulate } from "../../../kit/cloud/simulate";
import { thrownBy } from "../assertions";

export = () => {
	describe("access to data stores", () => {
		it("GetDataStore throws in an unpublished place", () => {
			simulate({}, (world) => {
				const server = world.startServer({ isStudio: true, published: false });
				thrownBy(
					() => server.platform.dataStores.GetDataStore("Coins"),
					"You must publish this place to the web to access DataStore.",
				);
			});
		});

		it("every call fails in Studio without API access, and reaches the live data with it", () => {
			for (const form of ["old", "new"] as const) {
				simulate({ switches: { errorTexts: form } }, (world) => {
					const part =
						form === "old"
							? "403: Cannot write to DataStore from studio if API access is not enabled."
							: "StudioAccessToApisNotAllowed: Studio access to APIs is not allowed. API: UpdateAsync, Data Store: Coins";
					const studio = world.startServer({ isStudio: true, apiAccess: false });
					const store = studio.platform.dataStores.GetDataStore("Coins");
					thrownBy(() => studio.run(() => store.UpdateAsync("k", () => $tuple(1))), part);
					thrownBy(() => studio.run(() => store.GetAsync("k")));
					world.store("Coins").set("k", "live");
					const open = world.startServer({ isStudio: true });
					const read = open.run(() => open.platform.dataStores.GetDataStore("Coins").GetAsync("k")[0]);
					expect(read).to.equal("live");
				});
			}
		});
	});
};
