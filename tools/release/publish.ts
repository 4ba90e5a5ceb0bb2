import { readFileSync } from "node:fs";
import { join } from "node:path";
import { StepFailure } from "../lib/failure.ts";
import { npm } from "../lib/npm.ts";
import { runProgram } from "../lib/process.ts";
import { skip, step } from "../lib/report.ts";
import { fromRoot, root } from "../lib/root.ts";

/** A registry of Luau packages, which only its own client can publish to. */
interface Registry {
	/** The name of the client's program. */
	readonly client: string;
	/** The variable with the token. */
	readonly token: string;
	readonly address: string;
	/** Calls that check the package. They need no account. */
	readonly check: ReadonlyArray<ReadonlyArray<string>>;
	readonly publish: (token: string) => ReadonlyArray<ReadonlyArray<string>>;
	/** What the client prints if the check has passed, and if the version is published. Its exit code is 0 in any case. */
	readonly passed: RegExp;
	readonly done: RegExp;
}

const REGISTRIES: ReadonlyArray<Registry> = [
	{
		client: "wally",
		token: "WALLY_TOKEN",
		address: "https://github.com/UpliftGames/wally/releases",
		check: [["package", "--output", join("..", "wally.zip")]],
		publish: (token) => [["login", "--token", token], ["publish"]],
		passed: /^/,
		done: /published successfully|already exists in index/,
	},
	{
		client: "pesde",
		token: "PESDE_TOKEN",
		address: "https://github.com/pesde-pkg/pesde/releases",
		// It publishes only what has a lockfile, which `install` writes.
		check: [["install"], ["publish", "--dry-run"]],
		publish: (token) => [["auth", "login", "--token", token], ["install"], ["publish", "--yes"]],
		passed: /package written/,
		done: /published \S+@|version already exists/,
	},
];

interface Package {
	readonly name: string;
	readonly version: string;
	readonly repository?: { readonly url?: string };
}

/** The packages of the repository that go to npm, by their folders. */
const PACKAGES = [".", "server", "kit"];

function packageIn(folder: string): Package {
	return JSON.parse(readFileSync(fromRoot(folder, "package.json"), "utf8")) as Package;
}

async function isInstalled(client: string): Promise<boolean> {
	try {
		return (await runProgram(client, ["--version"])).code === 0;
	} catch {
		return false;
	}
}

/** What is wrong with the versions and addresses of the packages, and with the changelog, each as one sentence. */
export function problemsOf(
	packages: ReadonlyArray<Package>,
	changelog: string,
	tag: string | undefined,
): ReadonlyArray<string> {
	const problems = new Array<string>();
	const [{ version, repository }] = packages as [Package];
	const owner = /github\.com[/:]([\w-]+)/.exec(repository?.url ?? "")?.[1];
	if (owner === undefined) problems.push('package.json has no "repository" with the address of the code on GitHub');
	// pesde takes no other names.
	else if (!/^(?=.*[a-z])[a-z0-9](?:[a-z0-9-]{1,30})[a-z0-9]$/i.test(owner))
		problems.push(`pesde does not take "${owner}" as a scope: it must have 3 to 32 letters, digits or dashes`);
	for (const other of packages.slice(1)) {
		if (other.version !== version) problems.push(`${other.name} has version ${other.version}, not ${version}`);
		// npm compares the address with the one that it was built from.
		if (other.repository?.url !== repository?.url)
			problems.push(`${other.name} has another "repository" in its package.json`);
	}
	if (!changelog.includes(`\n## ${version}\n`)) problems.push(`docs/changelog.md has no heading "${version}"`);
	if (/^## (Next|Unreleased)$/m.test(changelog))
		problems.push('docs/changelog.md still has the heading "Next" or "Unreleased"');
	if (tag !== undefined && tag !== `v${version}`) problems.push(`the tag is ${tag}, not v${version}`);
	return problems;
}

/** Why npm would not trust this run of a workflow. On a developer's computer it uses the login. */
export function trustedPublishingProblems(env: NodeJS.ProcessEnv, npmVersion: string): ReadonlyArray<string> {
	if (env.GITHUB_ACTIONS !== "true") return [];
	const problems = new Array<string>();
	if (env.ACTIONS_ID_TOKEN_REQUEST_URL === undefined)
		problems.push('the workflow lacks the permission "id-token: write"');
	const version = /^\d+\.\d+\.\d+/m.exec(npmVersion)?.[0] ?? "0";
	if (version.localeCompare("11.5.1", "en", { numeric: true }) < 0) {
		problems.push(`trusted publishing needs npm 11.5.1 or later, not ${version}`);
	}
	return problems;
}

/** The registries' tokens that are missing. GitHub passes a secret that is not set as an empty string. */
export function tokenProblems(env: NodeJS.ProcessEnv): ReadonlyArray<string> {
	return REGISTRIES.filter(({ token }) => (env[token] ?? "").trim() === "").map(
		({ client, token }) => `${token} is not set: the token that \`${client}\` gets when you log in`,
	);
}

/** What is missing for a real release, each as one sentence; empty if nothing is. */
export async function missingForRelease(env: NodeJS.ProcessEnv): Promise<ReadonlyArray<string>> {
	const changelog = readFileSync(fromRoot("docs", "changelog.md"), "utf8");
	const tag = env.GITHUB_REF_TYPE === "tag" ? env.GITHUB_REF_NAME : undefined;
	const missing = [...problemsOf(PACKAGES.map(packageIn), changelog, tag)];
	missing.push(...trustedPublishingProblems(env, await npm(["--version"], root)));
	missing.push(...tokenProblems(env));
	for (const { client, address } of REGISTRIES) {
		if (!(await isInstalled(client))) missing.push(`${client} is not installed: ${address}`);
	}
	return missing;
}

async function runClient(
	client: string,
	calls: ReadonlyArray<ReadonlyArray<string>>,
	folder: string,
	worked: RegExp,
): Promise<void> {
	let all = "";
	for (const args of calls) {
		const { code, output } = await runProgram(client, args, { cwd: folder });
		all += output;
		if (code !== 0) throw new StepFailure(`${client} ${args[0]} failed:\n${output}`);
	}
	if (!worked.test(all)) throw new StepFailure(`${client} refuses the package:\n${all}`);
}

/** Has each client check the Luau package in `folder`, as a step of its own. */
export async function checkLuauPackage(folder: string): Promise<void> {
	for (const { client, check, passed } of REGISTRIES) {
		const title = `${client} checks the Luau package`;
		if (await isInstalled(client)) await step(title, () => runClient(client, check, folder, passed));
		else skip(title, `${client} is not installed`);
	}
}

/** Publishes the Luau package in `folder` everywhere. What is published already stays as it is. */
export async function publishLuauPackage(folder: string, env: NodeJS.ProcessEnv): Promise<void> {
	for (const { client, publish, token, done } of REGISTRIES) {
		await runClient(client, publish(env[token]!), folder, done);
	}
}

/** What `npm publish` prints. A version that npm has already is no failure, so that a release can be run again. */
async function npmPublish(path: string, ...flags: Array<string>): Promise<string> {
	try {
		return await npm(["publish", path, "--access", "public", ...flags], root);
	} catch (error) {
		const isPublished = /publish over the previously published|EPUBLISHCONFLICT/;
		if (error instanceof StepFailure && isPublished.test(error.details)) return error.details;
		throw error;
	}
}

/** Has npm check a tarball as it would before publishing it. */
export async function checkTarball(path: string): Promise<void> {
	const output = await npmPublish(path, "--dry-run");
	if (/auto-corrected|errors corrected/.test(output)) throw new StepFailure(`npm would change ${path}:\n${output}`);
}

/** Publishes a tarball, unless npm has this version. Trusted publishing adds the provenance by itself. */
export async function publishTarball(path: string): Promise<void> {
	await npmPublish(path);
}
