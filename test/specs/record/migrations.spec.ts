import { Migration, checkMigrationNames, compareMigrations, runMigrations } from "../../../src/record/migrations";
import { expectText } from "../assertions";

const addOne: Migration = { name: "addOne", migrate: (data) => ({ n: (data as { n: number }).n + 1 }) };
const double: Migration = { name: "double", migrate: (data) => ({ n: (data as { n: number }).n * 2 }) };

function failureOf(migrate: (data: unknown) => unknown): string {
	const ran = runMigrations({ n: 1 }, ["addOne"], [addOne, { name: "bad", migrate }]);
	if (ran.success) error("the migration succeeded", 2);
	if (ran.error.type !== "migration_failed") error(`it failed as ${ran.error.type}`, 2);
	return ran.error.message;
}

export = () => {
	it("a record's list of migrations is classified as equal to the server's, older, newer or conflicting", () => {
		expect(compareMigrations([], [])).to.equal("same");
		expect(compareMigrations(["a", "b"], ["a", "b"])).to.equal("same");
		expect(compareMigrations([], ["a"])).to.equal("behind");
		expect(compareMigrations(["a"], ["a", "b"])).to.equal("behind");
		expect(compareMigrations(["a", "b"], ["a"])).to.equal("outdated");
		expect(compareMigrations(["a"], [])).to.equal("outdated");
		expect(compareMigrations(["b"], ["a", "b"])).to.equal("mismatch");
		expect(compareMigrations(["a", "c"], ["a", "b"])).to.equal("mismatch");
		expect(compareMigrations(["b", "a"], ["a", "b"])).to.equal("mismatch");
	});

	it("a record gets only the migrations that it lacks, once each and in order", () => {
		const all = runMigrations({ n: 1 }, [], [addOne, double]).unwrap() as { n: number };
		expect(all.n).to.equal(4);
		const rest = runMigrations({ n: 1 }, ["addOne"], [addOne, double]).unwrap() as { n: number };
		expect(rest.n).to.equal(2);
		const data = { n: 1 };
		expect(runMigrations(data, ["addOne", "double"], [addOne, double]).unwrap()).to.equal(data);
	});

	it("a migration that throws fails with its name and the thrown message", () => {
		const message = failureOf(() => error("no such field"));
		expectText(message, '"bad"', "no such field");
	});

	it("a migration that yields fails with its name, and cannot be resumed", () => {
		let went = false;
		let running: thread | undefined;
		const message = failureOf((data) => {
			running = coroutine.running();
			coroutine.yield();
			went = true;
			return data;
		});
		expectText(message, '"bad"', "yield");
		if (running !== undefined) coroutine.resume(running);
		expect(went).to.equal(false);
	});

	it("a migration that returns nothing fails with migration_failed", () => {
		expectText(
			failureOf(() => undefined),
			"nothing",
		);
	});

	it("migration names must be unique and not empty", () => {
		expect(checkMigrationNames(["a", "b"])).to.equal(undefined);
		expectText(checkMigrationNames(["a", "b", "a"]), 'two migrations are named "a"');
		expectText(checkMigrationNames([""]), "a name that is not empty");
	});
};
