import { getScrollOffset } from "vitepress";

/** The name under which the browser remembers the reader's language. */
const STORED = "baton-language";

/**
 * Shows the tab of this title in every group that has one. It also clicks a tab that is already checked, because after
 * Back the browser restores the checked tabs, and VitePress changes the code only on a click.
 */
function show(title: string): void {
	for (const label of document.querySelectorAll<HTMLLabelElement>(".vp-code-group label")) {
		if (label.textContent?.trim() === title) label.control?.click();
	}
}

/** Shows all code in the language that the reader has chosen last, on every page. */
export function rememberLanguage(): void {
	window.addEventListener("click", ({ target, isTrusted }) => {
		// Clicks of `show` are not trusted.
		if (!isTrusted || !(target instanceof HTMLInputElement) || !target.matches(".vp-code-group input")) return;
		const title = target.labels?.[0]?.textContent?.trim();
		if (title === undefined) return;
		// The input itself has a fixed position, so measure its group.
		const group = target.closest(".vp-code-group")!;
		const before = group.getBoundingClientRect().top;
		localStorage.setItem(STORED, title);
		show(title);
		// The groups above may have another height now. The reader stays where the click was.
		window.scrollBy(0, group.getBoundingClientRect().top - before);
	});
}

/** Shows the remembered language on a page that has just been opened. */
export function showLanguage(): void {
	const title = localStorage.getItem(STORED);
	if (title === null) return;
	// VitePress scrolls to each tab that is clicked, so return to the page's anchor or top.
	const { scrollY } = window;
	show(title);
	const anchor = document.getElementById(decodeURIComponent(location.hash.slice(1)));
	if (anchor === null) window.scrollTo(0, scrollY);
	// In the next frame, VitePress scrolls to where the anchor was before the tabs changed.
	else requestAnimationFrame(() => window.scrollBy(0, anchor.getBoundingClientRect().top - getScrollOffset()));
}
