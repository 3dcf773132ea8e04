// Writes a picture of every view, light, dark and narrow, into build/screenshots.
/** @import { Page } from "playwright-core" */
import { launch, open, press, see, signIn } from "./browser.js";
import { adminToken, call, setting } from "./nodes.js";
import { enter, scenes, userScenes, writeSamples } from "./scenes.js";

const node = setting("CONSOLE_DEMO");
const WARM_UP_MILLIS = 20_000;
/** The charts fill meanwhile. */
const LOAD_MILLIS = 62_000;
const FORMS = /** @type {const} */ ([
  ["dark", "dark", 1280],
  ["narrow", "light", 375],
  ["light", "light", 1280],
]);

/**
 * @param {Page} page
 * @param {string} name
 */
async function shoot(page, name) {
  for (const [form, colorScheme, width] of FORMS) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 800 });
    await page.mouse.move(0, 0);
    await page.evaluate(() => scrollTo(0, 0));
    await page.evaluate(() => new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn))));
    await page.screenshot({ path: `build/screenshots/${name}-${form}.png`, fullPage: true });
  }
}

const browser = await launch();
const secured = await open(browser, setting("CONSOLE_SECURED"), { expected: /401|404/ });
await see(secured.page, "Sign in to DotKV");
await shoot(secured.page, "sign-in");
await signIn(secured.page, adminToken());
for (const scene of await userScenes(setting("CONSOLE_SECURED"), adminToken(), "")) {
  await enter(secured.page, scene);
  await shoot(secured.page, scene.name);
}
await secured.close();

await writeSamples(node, "");
await call(`${node}/v1/demo`, { action: "DEMO_ACTION_START_LOAD" });
await call(`${node}/v1/demo`, { action: "DEMO_ACTION_START_COUNTER" });
const { page, close } = await open(browser, node, { expected: /./ });
await page.waitForTimeout(WARM_UP_MILLIS);
await page.reload();
await page.waitForTimeout(LOAD_MILLIS);
for (const scene of scenes(node, "")) {
  await enter(page, scene);
  await shoot(page, scene.name);
}

await enter(page, scenes(node, "")[0]);
await press(page, "Add a node");
await see(page, /The cluster moves \d+ partition/);
await shoot(page, "moving");
await page.getByText("The cluster moves").waitFor({ state: "detached" });
await see(page, "the cluster is whole.");
await press(page, "Kill n3");
await see(page, "n3 is down");
await shoot(page, "degraded");
await press(page, "Pause n1");
await see(page, "The console has lost n1");
await shoot(page, "lost");
await close();
await browser.close();
