import lapis from "@rbxts/lapis/package.json";
import profileStore from "@rbxts/profile-store/package.json";
import { useCallback, useEffect, useState } from "preact/hooks";
import { type Address, readAddress, writeAddress } from "../address.ts";
import { useRecording } from "../playback/useRecording.ts";
import { CaseList } from "./caseList.tsx";
import { Show } from "./show.tsx";

/** The manual's site has this page in the folder `try`. `npm run try` serves it alone. */
const IS_ON_SITE = /\/try\/[^/]*$/.test(location.pathname);

/** The whole page. */
export function App() {
	const [address, setAddress] = useState(() => readAddress(location.search));
	const change = useCallback((next: Partial<Address>) => {
		setAddress((old) => ({ ...old, ...next }));
	}, []);
	useEffect(() => {
		history.replaceState(null, "", writeAddress(address));
	}, [address]);
	const { last, isBusy, problem } = useRecording(address);
	const details = useState(false);

	return (
		<>
			<header>
				<h1>Crash a server yourself</h1>
				{IS_ON_SITE && <a href="../getting-started.html">Back to the manual</a>}
				<p class="quiet">See what players keep when a Roblox server that runs Baton fails.</p>
			</header>
			<main>
				<CaseList address={address} onChange={change} />
				{problem !== undefined && (
					<p class="problem" role="alert">
						{problem}{" "}
						{address.mishaps.length > 0 && (
							<button
								type="button"
								onClick={() => {
									change({ mishaps: [] });
								}}
							>
								Start over
							</button>
						)}
					</p>
				)}
				{last !== undefined ? (
					<Show
						key={`${last.of.case} ${last.of.seed} ${last.of.latency}`}
						{...last}
						address={address}
						isBusy={isBusy}
						details={details}
						onChange={change}
					/>
				) : (
					problem === undefined && (
						<p class="loading" role="status">
							Starting the servers…
						</p>
					)
				)}
			</main>
			<footer class="quiet">
				This is not a video: your browser runs Baton itself, on emulated Roblox servers and DataStores.
				ProfileStore {profileStore.version} and Lapis {lapis.version} run unchanged, and get the same faults. By
				default, both save every five minutes, and a lock of Lapis lasts 30 minutes.
				{!IS_ON_SITE && " To read the manual, run npm run docs -- --serve."}
			</footer>
		</>
	);
}
