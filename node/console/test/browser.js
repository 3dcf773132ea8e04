/** @import { Browser, BrowserContextOptions, Page } from "playwright-core" */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import axe from "axe-core";
import { chromium } from "playwright-core";

/** Only a failure waits so long. */
const PATIENCE_MILLIS = 90_000;
const SOURCES = new URL("../src/main/resources/io/dotkv", import.meta.url).pathname;

/** What would call the network, and the parts of a window that cost more time than the page. */
const UNWANTED = [
  "OptimizationHints",
  "NetworkTimeServiceQuerying",
  "MediaRouter",
  "AimEnabled",
  "HttpsUpgrades",
  "PaintHolding",
  "InitialWebUI",
  "WebUIReloadButton",
  "WebUIOmniboxPopup",
  "WebUIOmniboxAimPopup",
  "WebUIOmniboxFullPopup",
  "PreloadTopChromeWebUI",
  "SpareRendererForSitePerProcess",
];

export function launch() {
  // The headless shell renders pages with the same engine, and spends no time on windows and profiles.
  const find = "command -v chromium-headless-shell || command -v chromium";
  return chromium.launch({
    executablePath: execFileSync("sh", ["-c", find], { encoding: "utf8" }).trim(),
    args: [
      "--disable-background-networking",
      "--disable-component-update",
      "--no-proxy-server",
      "--disable-gpu",
      `--disable-features=${UNWANTED.join()}`,
    ],
  });
}

/**
 * Opens a page in a profile of its own, and collects what must not happen: errors, violations of the content security
 * policy, dialogs of scripts, and requests to other origins.
 * @param {Browser} browser
 * @param {string} url
 * @param {BrowserContextOptions & {expected?: RegExp}} [options] expected: failed requests that the browser may log
 */
export async function open(browser, url, { expected, ...options } = {}) {
  const context = await browser.newContext({
    viewport: { width: 1280, height: 800 },
    ignoreHTTPSErrors: true,
    ...options,
  });
  context.setDefaultTimeout(PATIENCE_MILLIS);
  if (process.env.CONSOLE_FROM_SOURCES) {
    await context.route(/\/console\/(?!lib\/)/, (route) =>
      route.fulfill({ path: SOURCES + new URL(route.request().url()).pathname }),
    );
  }
  const page = await context.newPage();
  const errors = /** @type {string[]} */ ([]);
  page.on("pageerror", (error) => errors.push(error.stack ?? error.message));
  page.on("dialog", (dialog) => (errors.push(`A script ran: ${dialog.message()}`), dialog.dismiss()));
  page.on("request", (request) => {
    if (new URL(request.url()).origin !== new URL(url).origin) errors.push(`A request left: ${request.url()}`);
  });
  page.on("console", (message) => {
    const text = `${message.text()} ${message.location().url}`;
    if (message.type() === "error" && !(text.startsWith("Failed to load") && expected?.test(text))) errors.push(text);
  });
  await page.goto(url);
  const close = async () => {
    await context.close();
    assert.deepEqual(errors, []);
  };
  return { page, errors, close };
}

/**
 * @param {Page} page
 * @param {string} name
 */
export const press = (page, name) => page.getByRole("button", { name, exact: true }).first().click();

/**
 * @param {Page} page
 * @param {string} label
 * @param {string} text
 */
export const fill = (page, label, text) => page.getByLabel(label, { exact: true }).first().fill(text);

/**
 * Waits until a text can be seen.
 * @param {Page} page
 * @param {string | RegExp} text
 */
export async function see(page, text) {
  try {
    await page.getByText(text).filter({ visible: true }).first().waitFor();
  } catch (cause) {
    throw new Error(`The page does not show ${text}, but:\n${await page.locator("body").innerText()}`, { cause });
  }
}

/**
 * Answers the question before something that cannot be undone.
 * @param {Page} page
 * @param {string} name
 */
export const answer = (page, name) => page.getByRole("dialog").getByRole("button", { name, exact: true }).click();

/**
 * Asserts that axe finds no serious violation in the light or the dark theme, and that the page fits 375 pixels.
 * @param {Page} page
 */
export async function assertAccessible(page) {
  if (!(await page.evaluate("'axe' in window"))) await page.evaluate(axe.source);
  // The other rules give the same result for any theme and width.
  const runOnly = ["color-contrast", "link-in-text-block", "scrollable-region-focusable"];
  for (const [colorScheme, width, rules] of /** @type {const} */ ([
    ["dark", 375, { runOnly }],
    ["light", 1280, {}],
  ])) {
    const options = JSON.stringify({ ...rules, preload: false, resultTypes: ["violations"] });
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 800 });
    const violations = /** @type {axe.Result[]} */ (
      await page.evaluate(`axe.run(${options}).then((result) => result.violations)`)
    );
    const serious = violations.filter(({ impact }) => impact === "serious" || impact === "critical");
    assert.deepEqual(
      serious.map(({ id, nodes }) => `${colorScheme}: ${id}: ${nodes[0].html} ${nodes[0].failureSummary}`),
      [],
    );
    assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= width, `wider than ${width} pixels`);
  }
}

/**
 * @param {Page} page
 * @param {string} token
 */
export async function signIn(page, token) {
  await fill(page, "Token or password", token);
  await press(page, "Sign in");
}
