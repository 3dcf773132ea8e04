import { h, render } from "preact";
import { App } from "./app/app.js";
import { restoreTheme } from "./app/theme.js";

restoreTheme();
render(h(App, {}), document.body);
