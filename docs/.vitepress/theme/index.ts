import { inBrowser, onContentUpdated, type Theme } from "vitepress";
import DefaultTheme from "vitepress/theme";
import { followMovedSection } from "./forward";
import { rememberLanguage, showLanguage } from "./language";
import "./style.css";

const theme: Theme = {
	extends: DefaultTheme,
	setup() {
		if (inBrowser) {
			followMovedSection();
			window.addEventListener("hashchange", followMovedSection);
			rememberLanguage();
		}
		onContentUpdated(showLanguage);
	},
};
export default theme;
