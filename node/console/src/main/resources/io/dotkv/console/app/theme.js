import { useState } from "preact/hooks";
import { button, path, svg } from "../ui/tags.js";

const THEME = "dotkv.theme";
const system = matchMedia("(prefers-color-scheme: dark)");
const SUN = "M12 8a4 4 0 100 8 4 4 0 000-8M12 2v2m0 16v2M2 12h2m16 0h2M5 5l1.5 1.5m11 11L19 19M5 19l1.5-1.5m11-11L19 5";
const MOON = "M20 14.5A8.5 8.5 0 019.5 4 8.5 8.5 0 1020 14.5z";

export function restoreTheme() {
  document.documentElement.dataset.theme = localStorage.getItem(THEME) ?? "system";
}

/** Switches between light and dark. Back at the theme of the system, the console follows the system again. */
export function ThemeSwitch() {
  const [chosen, setChosen] = useState(localStorage.getItem(THEME));
  const dark = chosen ? chosen === "dark" : system.matches;
  const toggle = () => {
    if (dark !== system.matches) localStorage.removeItem(THEME);
    else localStorage.setItem(THEME, dark ? "light" : "dark");
    restoreTheme();
    setChosen(localStorage.getItem(THEME));
  };
  const name = `Switch to the ${dark ? "light" : "dark"} theme`;
  return button(
    { class: "quiet", "aria-label": name, title: name, onClick: toggle },
    svg({ class: "icon", viewBox: "0 0 24 24", "aria-hidden": true }, path({ d: dark ? SUN : MOON })),
  );
}
