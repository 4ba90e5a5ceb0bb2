import { inBrowser, onContentUpdated, type Theme } from "vitepress";
import DefaultTheme from "vitepress/theme";
import { rememberLanguage, showLanguage } from "./language";
import "./style.css";

const theme: Theme = {
	extends: DefaultTheme,
	setup() {
		if (inBrowser) rememberLanguage();
		onContentUpdated(showLanguage);
	},
};
export default theme;
