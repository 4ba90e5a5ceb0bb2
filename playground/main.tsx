import { render } from "preact";
import "vitepress/dist/client/theme-default/styles/vars.css";
import { App } from "./view/app.tsx";
import "./style.css";

// The manual's theme switch stores its choice under this name.
const theme = localStorage.getItem("vitepress-theme-appearance") ?? "auto";
const isDark = theme === "auto" ? matchMedia("(prefers-color-scheme: dark)").matches : theme === "dark";
document.documentElement.classList.toggle("dark", isDark);

render(<App />, document.getElementById("app")!);
