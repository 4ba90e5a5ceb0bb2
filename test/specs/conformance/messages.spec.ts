import { Server } from "../../../kit/cloud/server";
import { withServer } from "../../../kit/cloud/simulate";
import { expectText } from "../assertions";
import { problemOf } from "../cloud/helpers";

function publish(server: Server, message: unknown, topic = "news"): string | undefined {
	return problemOf(server, () => server.platform.messaging.PublishAsync(topic, message));
}

// MessagingService.
export = () => {
	it("MessagingService accepts a string of up to 1,024 bytes [live]", () => {
		withServer({}, (server) => {
			expect(publish(server, string.rep("x", 1024))).to.equal(undefined);
			expectText(publish(server, string.rep("x", 1025)), "exceeded 1kb");
		});
	});

	it("MessagingService accepts any other message of up to 940 bytes as JSON [live]", () => {
		withServer({}, (server) => {
			expect(publish(server, { s: string.rep("x", 932) })).to.equal(undefined);
			expectText(publish(server, { s: string.rep("x", 933) }), "exceeded 1kb");
		});
	});

	it("a topic has at most 80 characters [live]", () => {
		withServer({}, (server) => {
			expect(publish(server, 1, string.rep("t", 80))).to.equal(undefined);
			expectText(publish(server, 1, string.rep("t", 81)), "cannot be more than 80");
		});
	});

	it("a message's field Sent is in seconds, with millisecond precision [live]", () => {
		withServer({ startTime: 1000000 }, (server, world) => {
			const times = new Array<number>();
			server.run(() => server.platform.messaging.SubscribeAsync("news", ({ Sent }) => times.push(Sent)));
			for (let index = 0; index < 5; index++) publish(server, index);
			world.wait(1);
			expect(times.size()).to.equal(5);
			for (const sent of times) {
				expect(sent > 1000000 && sent < 1000000 + world.now()).to.equal(true);
				expect(math.abs(sent * 1000 - math.round(sent * 1000)) < 0.001).to.equal(true);
			}
			expect(times.some((sent) => sent % 1 !== 0)).to.equal(true);
		});
	});
};
