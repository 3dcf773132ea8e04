import assert from "node:assert/strict";
import { after, test } from "node:test";
import { assertAccessible, launch, open, press, see, signIn } from "./browser.js";
import { adminToken, putAll, setting } from "./nodes.js";
import { proxyTo } from "./proxy.js";
import { enter, scenes, userScenes, writeSamples } from "./scenes.js";

/** Without a space, which the name of a user cannot have. */
const MARKUP = `"'><img/src=x/onerror=alert(1)><script>alert(2)</script>`;
const node = setting("CONSOLE_DEMO");
const browser = await launch();
after(() => browser.close());

/**
 * @param {import("node:test").TestContext} t
 * @param {Awaited<ReturnType<typeof open>>} tab
 * @param {import("./scenes.js").Scene[]} all
 */
async function check(t, { page, errors, close }, all) {
  for (const scene of all) {
    await t.test(scene.name, async () => {
      await enter(page, scene);
      assert.equal(await page.locator("body script, img:not(.brand img), [onerror]").count(), 0);
      await assertAccessible(page);
      assert.deepEqual(errors.splice(0), []);
    });
  }
  await close();
}

test("every view shows markup as text, and is accessible, light, dark and narrow", async (t) => {
  await writeSamples(node, MARKUP);
  await check(t, await open(browser, node), scenes(node, MARKUP));
  const secured = setting("CONSOLE_SECURED");
  const tab = await open(browser, secured, { expected: /401.*whoami|404.*demo/ });
  await signIn(tab.page, adminToken());
  await check(t, tab, await userScenes(secured, adminToken(), MARKUP));
});

test("the console works below a path of a proxy that passes its own target as the host", async (t) => {
  const proxy = await proxyTo(node, "/db/");
  t.after(proxy.close);
  await putAll(node, [{ key: "proxied", value: "through the proxy" }]);
  const { page, close } = await open(browser, `${proxy.url}#/keys?key=proxied`);
  await see(page, "through the proxy");
  await close();
});

test("the page has at most 300 kB as it is transferred", async (t) => {
  const { page, close } = await open(browser, node);
  await see(page, "Throughput");
  const files = await page.evaluate(() =>
    /** @type {PerformanceResourceTiming[]} */ (performance.getEntries())
      .filter(({ name, entryType }) => entryType === "navigation" || name.includes("/console/"))
      .map((entry) => entry.encodedBodySize),
  );
  const bytes = files.reduce((a, b) => a + b);
  t.diagnostic(`${bytes} bytes in ${files.length} files`);
  assert.ok(bytes > 50_000 && bytes <= 300_000);
  await close();
});

test("the keyboard reaches the views, and the chosen theme stays", async () => {
  const { page, close } = await open(browser, `${node}/#/locks`, { colorScheme: "light" });
  await see(page, "Who holds which lock");
  for (const key of ["Tab", "Tab", "Tab", "Tab", "Enter"]) await page.keyboard.press(key);
  await see(page, "No key is open");
  await press(page, "Switch to the dark theme");
  await page.reload();
  await see(page, "No key is open");
  assert.equal(await page.evaluate(() => getComputedStyle(document.body).colorScheme), "dark");
  await close();
});

test("a visible overview polls only five routes, and a hidden one none", async () => {
  const { page, close } = await open(browser, node);
  await page.clock.install();
  await page.reload();
  await see(page, "256 whole");
  const paths = /** @type {string[]} */ ([]);
  page.on("request", (request) => paths.push(new URL(request.url()).pathname));
  await page.waitForResponse(() => paths.filter((path) => path === "/v1/cluster").length >= 2);
  assert.deepEqual([...new Set(paths)].sort(), [
    "/v1/cluster",
    "/v1/cluster/activity",
    "/v1/cluster/health",
    "/v1/cluster/homes",
    "/v1/demo",
  ]);

  await page.evaluate(() => {
    Object.defineProperty(document, "hidden", { value: true });
    document.dispatchEvent(new Event("visibilitychange"));
  });
  await page.clock.runFor(1000);
  await page.evaluate(() => fetch("/health").then((response) => response.text()));
  paths.length = 0;
  await page.clock.fastForward(60_000);
  await page.evaluate(() => fetch("/health").then((response) => response.text()));
  assert.deepEqual(paths, ["/health"]);
  await close();
});
