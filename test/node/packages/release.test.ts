import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { fromRoot } from "../../../tools/lib/root.ts";
import { lostDirectives } from "./directives.ts";
import { problemsOf, tokenProblems, trustedPublishingProblems } from "../../../tools/release/publish.ts";

const repository = { url: "git+https://github.com/Some-Owner/baton.git" };
const PACKAGES = [
	{ name: "@rbxts/baton", version: "1.2.0", repository },
	{ name: "@rbxts/baton-server", version: "1.2.0", repository },
];
const CHANGELOG = "# Changelog\n\n## 1.2.0\n\n- New.\n";

void test("a release is refused while its versions, addresses, changelog or tag do not fit together", () => {
	assert.deepEqual(problemsOf(PACKAGES, CHANGELOG, "v1.2.0"), []);
	assert.deepEqual(problemsOf(PACKAGES, CHANGELOG, undefined), []);
	const [main, server] = PACKAGES as [(typeof PACKAGES)[0], (typeof PACKAGES)[0]];
	const cases = [
		[/no "repository"/, [{ ...main, repository: {} }], CHANGELOG, undefined],
		[/does not take "me"/, [{ ...main, repository: { url: "https://github.com/me/baton" } }], CHANGELOG, undefined],
		[/baton-server has version 1.1.0, not 1.2.0/, [main, { ...server, version: "1.1.0" }], CHANGELOG, undefined],
		[/baton-server has another "repository"/, [main, { ...server, repository: {} }], CHANGELOG, undefined],
		[/no heading "1.2.0"/, PACKAGES, "# Changelog\n", undefined],
		[/the heading "Next"/, PACKAGES, `${CHANGELOG}\n## Next\n`, undefined],
		[/the tag is v1.3.0/, PACKAGES, CHANGELOG, "v1.3.0"],
	] as const;
	for (const [problem, packages, changelog, tag] of cases) {
		const problems = problemsOf(packages, changelog, tag);
		assert.equal(problems.length, 1, problems.join("\n"));
		assert.match(problems[0]!, problem);
	}
});

void test("a workflow publishes to npm without a token, if it has the permission and a recent npm", () => {
	const workflow = { GITHUB_ACTIONS: "true", ACTIONS_ID_TOKEN_REQUEST_URL: "set" };
	for (const version of ["11.5.1\n", "11.19.0\n"]) assert.deepEqual(trustedPublishingProblems(workflow, version), []);
	assert.match(trustedPublishingProblems(workflow, "10.9.2\n").join(), /needs npm 11.5.1/);
	assert.match(trustedPublishingProblems({ GITHUB_ACTIONS: "true" }, "11.5.1").join(), /id-token/);
	assert.deepEqual(trustedPublishingProblems({}, "10.9.2"), []);
});

void test("a release is refused if a registry's token is unset or empty", () => {
	assert.deepEqual(tokenProblems({ WALLY_TOKEN: "a", PESDE_TOKEN: "b" }), []);
	for (const token of [undefined, "", " \n"]) {
		assert.match(tokenProblems({ WALLY_TOKEN: token, PESDE_TOKEN: "b" }).join("\n"), /^WALLY_TOKEN is not set.*$/);
		assert.match(tokenProblems({ WALLY_TOKEN: "a", PESDE_TOKEN: token }).join("\n"), /^PESDE_TOKEN is not set.*$/);
	}
});

void test("a directive counts only above all code of the compiled module", (context) => {
	const folder = mkdtempSync(join(tmpdir(), "baton-directives-"));
	context.after(() => rmSync(folder, { recursive: true }));
	writeFileSync(join(folder, "fast.ts"), "//!native\nexport const a = 1;\n");
	const lostIn = (compiled: string): number => {
		writeFileSync(join(folder, "fast.luau"), compiled);
		return lostDirectives(folder, folder).length;
	};
	assert.equal(lostIn("-- Compiled\n--!native\nreturn {}\n"), 0);
	assert.equal(lostIn("local exports = {}\n--!native\nreturn exports\n"), 1);
	assert.equal(lostIn("return {}\n"), 1);
});

void test("a tag gets its downloads, whether or not it has a release", { skip: process.platform === "win32" }, () => {
	const workflow = readFileSync(fromRoot(".github", "workflows", "release.yml"), "utf8");
	const script = workflow.match(/gh release \w+ "\$GITHUB_REF_NAME".*/g)!.join("\n");
	// As the real one, it makes a release only once.
	const gh = `gh() { case $2 in create) [ -z "$MADE" ] && MADE=1;; *) [ -n "$MADE" ];; esac && echo "$@"; }`;
	for (const MADE of ["", "1"]) {
		const { status, stdout } = spawnSync("/bin/sh", ["-ec", `${gh}\n${script}`], {
			env: { MADE },
			encoding: "utf8",
		});
		assert.equal(status, 0);
		assert.match(stdout, /Baton\.rbxm .*\.tgz/);
	}
});
