import { httpBackend } from "../../../src/backend/http/http";
import { memoryBackend } from "../../../src/backend/memory";
import { MemoryRecords } from "../../../src/backend/memoryRecords";
import { simulate } from "../../../kit/cloud/simulate";
import { RecordServer } from "../backend/recordServer";
import { expectText } from "../assertions";
import { Bag, mapOf, scribble, Village } from "./bags";

const URL = "https://data.example.com/v1";

export = () => {
	it("memoryBackend stores a buffer unchanged for the next server, and returns a copy to each read", () => {
		simulate({}, (world) => {
			const options = { driver: { backend: memoryBackend(new MemoryRecords()) } };
			const village = new Village(world, options);
			const profile = village.load();
			village.build(profile, "home");
			scribble(profile.data);
			village.release(profile).unwrap();
			const other = new Village(world, options);
			const peek = () => other.run(() => other.driver.peek("Player_7")).unwrap()!;
			scribble(peek());
			expect(mapOf(peek())).to.equal("home");
			expect(mapOf(other.load().data)).to.equal("home");
		});
	});

	it("httpBackend stores buffers in HttpService's JSON form, and keeps a similar table as a table", () => {
		simulate({}, (world) => {
			const api = new RecordServer();
			world.services.web.serve(URL, api.handle);
			const options = { driver: { backend: httpBackend({ url: URL }) } };
			const village = new Village(world, options);
			const profile = village.load();
			village.build(profile, "home");
			const lookalike = { t: "buffer", base64: "aG9tZQ==" };
			village.run(() => profile.update((data) => ({ ...data, lookalike }))).unwrap();
			village.release(profile).unwrap();
			const key = village.server.platform.http.UrlEncode("Player_7");
			expectText(
				api.records.get(`/PlayerData/global/${key}`)!.body,
				'"map":{"m":null,"t":"buffer","base64":"aG9tZQ=="}',
			);
			const other = new Village(world, options).load().data as Bag & { lookalike: typeof lookalike };
			expect(mapOf(other)).to.equal("home");
			expect(other.lookalike.base64).to.equal(lookalike.base64);
		});
	});
};
