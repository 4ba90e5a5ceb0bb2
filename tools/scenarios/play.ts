import { runLuauProgram } from "../host/runProgram.ts";
import {
	type CaseInfo,
	type Measured,
	type Play,
	type PlayedCase,
	type Profile,
	type TimelineEntry,
	keepsPromise,
} from "../../scenarios/results/case.ts";

const NOTHING: Measured = {
	outcome: "error",
	waitSeconds: 0,
	durableWrites: 0,
	removes: 0,
	rounds: 0,
	messages: 0,
	presenceOps: 0,
};

export interface PlayOptions {
	readonly seed: number;
	/** The id of the one case to play; all, if not given. */
	readonly only?: string;
	readonly onProgress: (profile: string, id: string) => void;
	readonly onLog: (text: string) => void;
}

/** The scenarios that a place holds. */
export async function listCases(place: string): Promise<Array<CaseInfo>> {
	const cases: Array<CaseInfo> = [];
	await runLuauProgram(
		{ places: [place], program: "story", argument: { profile: "" } },
		{
			onEvent: (event) => {
				if (event.type === "case") cases.push(event.case);
			},
		},
	);
	return cases;
}

async function playProfile(
	place: string,
	profile: string,
	options: PlayOptions,
): Promise<Map<string, { info: CaseInfo; play: Play }>> {
	const played = new Map<string, { info: CaseInfo; play: Play }>();
	const argument = { profile, only: options.only ?? "", seed: String(options.seed) };
	await runLuauProgram(
		{ places: [place], program: "story", argument },
		{
			onEvent: (event) => {
				if (event.type === "log") options.onLog(event.text);
				else if (event.type === "playing") options.onProgress(profile, event.id);
				else if (event.type === "case") {
					const { measured = NOTHING, timeline = [] as Array<TimelineEntry>, failure } = event;
					played.set(event.case.id, { info: event.case, play: { measured, timeline, failure } });
				}
			},
		},
	);
	return played;
}

/** Plays the scenarios in each of `profiles`, in a VM of its own. */
export async function playScenarios<P extends Profile>(
	place: string,
	profiles: ReadonlyArray<P>,
	options: PlayOptions,
): Promise<Array<PlayedCase<P>>> {
	const runs = await Promise.all(profiles.map((profile) => playProfile(place, profile, options)));
	return [...runs[0]!].map(([id, { info }]) => {
		const plays = profiles.map((profile, index) => {
			const played = runs[index]!.get(id);
			if (played === undefined) throw new Error(`the case ${id} was not played in the profile ${profile}`);
			return [profile, played.play] as const;
		});
		const ok = plays.every(
			([profile, { measured, failure }]) =>
				failure === undefined && keepsPromise(info.promised, measured, profile),
		);
		return { ...info, ...(Object.fromEntries(plays) as Record<Profile, Play>), ok };
	});
}
