// These tests change the members of the demo, so they run last, and in this order.
/** @import { Page } from "playwright-core" */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { answer, assertAccessible, fill, launch, open, press, see } from "./browser.js";
import { call, setting, valuesOf } from "./nodes.js";

const node = setting("CONSOLE_DEMO");
const browser = await launch();
after(() => browser.close());

/**
 * @param {Page} page
 * @param {string} name
 */
const go = (page, name) =>
  page.getByRole("navigation", { name: "Views", exact: true }).getByRole("link", { name }).click();

/**
 * @param {Page} page
 * @param {string} value
 */
async function save(page, value) {
  await press(page, "Edit");
  await fill(page, "Value", value);
  await press(page, "Save");
  await page.locator("pre", { hasText: value }).waitFor();
}

/**
 * @param {Page} page
 * @param {string} change
 * @param {string} [replicas]
 */
async function plan(page, change, replicas) {
  await page.getByLabel("Change", { exact: true }).selectOption(change);
  if (replicas) await fill(page, "Replicas", replicas);
  await press(page, "Plan");
}

/**
 * Waits until a plan has been applied, which closes it.
 * @param {Page} page
 */
const applied = (page) => page.getByText("would move.").waitFor({ state: "detached" });

test("writes on both sides of a cut become siblings, which the form merges", async () => {
  const key = "#/keys?key=basket";
  const here = await open(browser, `${node}/#/keys`);
  await here.page.getByLabel("Write at").selectOption("ALL");
  await here.page.getByRole("link", { name: "New key" }).click();
  await fill(here.page, "Key", "basket");
  await fill(here.page, "Value", "bread");
  await press(here.page, "Create");
  await see(here.page, "Read from");
  await here.page.getByLabel("Write at").selectOption("QUORUM");

  await go(here.page, "Overview");
  const other = await here.page.getByRole("link", { name: "n3", exact: true }).getAttribute("href");
  const there = await open(browser, `${new URL(other ?? "").origin}/#/keys`, { expected: /50[34].*v1\/keys/ });
  await there.page.getByLabel("Read at").selectOption("ONE");
  await there.page.getByLabel("Write at").selectOption("ONE");
  await there.page.getByRole("link", { name: "basket" }).click();
  await press(here.page, "Cut off n3");
  await see(here.page, "n3 is down: all data is readable and writable at QUORUM; ALL fails.");
  await assertAccessible(here.page);
  await save(there.page, "bread and pears");
  await here.page.goto(`${node}/${key}`);
  await save(here.page, "bread and apples");
  await go(there.page, "Overview");
  await see(there.page, "n1 and n2 are down: no partition can serve QUORUM; ONE still works.");
  await press(there.page, "Reconnect n3");
  await see(there.page, "the cluster is whole.");
  await there.close();

  await see(here.page, "2 siblings.");
  assert.deepEqual((await here.page.locator(".siblings pre").allInnerTexts()).sort(), [
    "bread and apples",
    "bread and pears",
  ]);
  await fill(here.page, "Merged value", "bread, apples and pears");
  await press(here.page, "Merge 2 siblings");
  await here.page.locator("pre", { hasText: "bread, apples and pears" }).waitFor();
  assert.deepEqual(
    (await valuesOf(node, "basket")).map(({ bytes }) => String(bytes)),
    ["bread, apples and pears"],
  );
  await here.close();
});

test("the counter gives no number twice while its home is cut off, and the takeover is listed", async () => {
  const { page, close } = await open(browser, node);
  const figure = (/** @type {string} */ name) => page.locator(".counter dt", { hasText: name }).locator("+ dd");
  const drawn = async () => Number((await call(`${node}/v1/demo`)).demo.counter.drawn);
  const drawMore = async () => {
    const goal = (await drawn()) + 20;
    await page.waitForResponse(async () => (await drawn()) >= goal);
  };
  await press(page, "Start the counter");
  const home = (await page.getByText(/Its home is n\d/).innerText()).replace(/.*Its home is (n\d).*/, "$1");
  await page.locator(".homes", { hasText: `${home}256 partitions` }).waitFor();
  await press(page, `Cut off ${home}`);
  await figure("Without an answer").filter({ hasText: /[1-9]/ }).waitFor();
  await drawMore();
  await press(page, `Reconnect ${home}`);
  await page
    .getByRole("row", { name: new RegExp(`${home} n\\d Takeover 256 `) })
    .first()
    .waitFor();
  await see(page, "the cluster is whole.");
  await drawMore();
  await press(page, "Stop the counter");
  await see(page, "Start the counter");
  assert.equal(await figure("Numbers drawn").innerText(), (await drawn()).toLocaleString("en"));
  assert.equal(await figure("Given twice").innerText(), "0");
  await assertAccessible(page);
  await close();
});

test("a planned node joins, a rebalance fills it, and its leave asks first and can be taken back", async () => {
  const { page, close } = await open(browser, `${node}/#/cluster`);
  await press(page, "Plan");
  await see(page, "192 partitions would move.");
  await press(page, "Add a node");
  // A node is up before it is a member. Only a member has a capacity, and is part of a plan.
  await page.getByRole("row", { name: /^n4 Up – \S+ 1 0 / }).waitFor();
  await plan(page, "Rebalance");
  await see(page, "192 partitions would move.");
  await press(page, "Apply");
  await see(page, /^\d+ partitions move\.$/);
  await page.getByRole("img", { name: "n4 has 192 of 256 partitions" }).waitFor();
  await see(page, "No partition moves.");
  // The cells are the node, its state, zone, address, capacity, partitions and keys.
  await page.getByRole("row", { name: /^n4 Up – \S+ 1 192 [1-9]/ }).waitFor();

  await press(page, "Pause moves");
  await see(page, "Resume moves");
  await page.getByLabel("Change", { exact: true }).selectOption("Let a node leave");
  await page.getByLabel("Member", { exact: true }).selectOption("n4");
  await press(page, "Plan");
  await press(page, "Let n4 leave");
  await answer(page, "Leave");
  await press(page, "Keep n4");
  await see(page, "n4 stays");
  await close();
});

test("an aborted raise of the replicas leaves partitions degraded, and fewer replicas ask first", async () => {
  const { page, close } = await open(browser, `${node}/#/cluster`);
  await press(page, "Resume moves");
  await see(page, "Pause moves");
  await plan(page, "Change the replicas", "4");
  await press(page, "Apply");
  await see(page, "256 partitions with 4 replicas each");
  await applied(page);
  await plan(page, "Rebalance");
  // The pause keeps the moves from ending before they are aborted.
  const paused = page.waitForResponse(/rebalance/).then(() => call(`${node}/v1/cluster/moves`, { paused: true }));
  await press(page, "Apply");
  await paused;
  await press(page, "Abort");
  await answer(page, "Abort");
  await see(page, "No partition moves.");
  await see(page, /· [1-9]\d* degraded/);
  await go(page, "Overview");
  await see(page, "All 256 partitions have 3 of 4 replicas");

  await go(page, "Cluster");
  await plan(page, "Change the replicas", "3");
  await press(page, "Apply");
  await answer(page, "Apply");
  await see(page, "256 whole");
  await close();
});

test("the replacement of a dead node shows the command for the new one, and removes the old one", async () => {
  const { page, close } = await open(browser, node);
  await press(page, "Kill n4");
  await see(page, "n4 is down");
  await go(page, "Cluster");
  await fill(page, "MB per second", "50");
  await press(page, "Set limit");
  await see(page, /50(\.0)? MB\/s/);
  await press(page, "Resume moves");
  await page.getByLabel("Change", { exact: true }).selectOption("Replace a dead node");
  await press(page, "Plan");
  await see(page, "--name n5");
  await press(page, "Remove n4");
  await answer(page, "Remove");
  await page.getByRole("img", { name: "n1 has 256 of 256 partitions" }).waitFor();
  await close();
});

test("the console says that it has lost a paused node, and links to another that resumes it", async () => {
  const { page, close } = await open(browser, node);
  await press(page, "Pause n1");
  await see(page, "The console has lost n1.");
  await see(page, "The state of the cluster is unknown.");
  await assertAccessible(page);
  const other = await open(browser, (await page.getByRole("link", { name: "Open n2" }).getAttribute("href")) ?? "");
  await press(other.page, "Resume n1");
  await page.getByText("The console has lost n1.").waitFor({ state: "detached" });
  await other.close();
  await close();
});

test("a node leaves for good, and the others say that a replica is missing", async () => {
  const { page, close } = await open(browser, `${node}/#/cluster`);
  await page.getByLabel("Change", { exact: true }).selectOption("Let a node leave");
  await page.getByLabel("Member", { exact: true }).selectOption("n3");
  await press(page, "Plan");
  await see(page, "Partitions would have only 2 of 3 replicas.");
  await press(page, "Let n3 leave");
  await answer(page, "Leave");
  await see(page, "n3 has left.");
  await go(page, "Overview");
  await see(page, "All 256 partitions have 2 of 3 replicas");
  await close();
});
