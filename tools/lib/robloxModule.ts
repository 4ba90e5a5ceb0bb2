import { build } from "esbuild";
import { fromRoot } from "./root.ts";

/**
 * Imports a module of the test place that calls nothing of Roblox while it loads. It is bundled first, because
 * roblox-ts's imports have no endings, which Node requires.
 */
export async function importRobloxModule<T>(...path: Array<string>): Promise<T> {
	const { outputFiles } = await build({
		entryPoints: [fromRoot(...path)],
		bundle: true,
		format: "esm",
		write: false,
	});
	return (await import(`data:text/javascript,${encodeURIComponent(outputFiles[0]!.text)}`)) as T;
}
