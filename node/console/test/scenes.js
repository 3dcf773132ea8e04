// Sample data, and the ways to every view of it. The tests put markup into each name and value, the screenshots none.
/** @import { Page } from "playwright-core" */
import { randomBytes } from "node:crypto";
import { press, see } from "./browser.js";
import { call, putAll } from "./nodes.js";

/**
 * An address, texts that it must show, and perhaps a step before those.
 * @typedef {{name: string, hash: string, texts: (string | RegExp)[], step?: (page: Page) => Promise<unknown>}} Scene
 */

/**
 * @param {string} node a node of a demo that keeps the history of orders/
 * @param {string} mark appended to everything that a user can name or write
 */
export async function writeSamples(node, mark) {
  const m = (/** @type {string} */ text) => text + mark;
  const post = (/** @type {string} */ path, /** @type {object} */ body) => call(`${node}/v1/${path}?timeout=60s`, body);
  const add = (/** @type {string} */ key, /** @type {string} */ kind, /** @type {object[]} */ elements) =>
    post("collections/add", { key: m(key), kind, elements });

  const { context } = (await putAll(node, [{ key: m("cart:42"), value: "3 apples" }])).results[0].put;
  await putAll(node, [
    { key: m("cart:42"), value: m("3 apples\n1 loaf of bread"), context },
    { key: m("cart:42"), value: m("3 apples\n2 pears"), context },
    { key: m("account:ada"), value: m('{\n  "name": "Ada Lovelace",\n  "plan": "team"\n}'), ttl: "86400s" },
    {
      key: m("avatar:ada"),
      rawValue: Buffer.from(m("\x89PNG\r\n\x1a\n\0\0\0\rIHDR\0\0\0@\0\0\0@"), "latin1").toString("base64"),
    },
  ]);
  const body = JSON.stringify({ group: m("mailer"), prefix: "orders/", mode: "EVENTS", untilCaughtUp: true });
  const headers = { "Content-Type": "application/json" };
  const events = await (await fetch(`${node}/v1/watch`, { method: "POST", headers, body })).text();
  await post("groups", { group: m("mailer"), token: [...events.matchAll(/^id: ?(.+)$/gm)].at(-1)?.[1] });
  for (const value of ["placed", "paid", "shipped"]) await putAll(node, [{ key: m("orders/1001"), value: m(value) }]);

  await add(
    "board",
    "SORTED_SET",
    Array.from({ length: 120 }, (_, i) => ({ member: m(`player-${i}`), score: i * 7.5 })),
  );
  await add("author:1", "HASH", [
    { member: m("name"), value: m("Ada") },
    { member: "born", value: "1815" },
  ]);
  await add(
    "colours",
    "SET",
    ["red", "green", "blue"].map((colour) => ({ member: m(colour) })),
  );
  await add(
    "chores",
    "LIST",
    ["wash", "dry", "fold"].map((chore) => ({ value: m(chore) })),
  );
  const fields = {
    [m("tags")]: { set: { add: [m("new"), "sale"] } },
    title: { register: { value: m("Teapot") } },
    listed: { flag: { enable: true } },
  };
  await post("types", { key: m("article:7"), counter: { add: "1280" }, map: { fields } });
  await post("batch/strict", { operations: [{ put: { key: m("config"), value: m("mode=fast") } }] });

  const { lease } = await post("leases", { ttl: "900s" });
  await post("locks", { name: m("nightly-report"), lease, value: m("worker-3") });
  await post("locks", { name: "scheduler", lease, value: "worker-1" });
}

/**
 * A user on the secured node, and the scenes that show it.
 * @param {string} node
 * @param {string} adminToken
 * @param {string} mark
 * @returns {Promise<Scene[]>}
 */
export async function userScenes(node, adminToken, mark) {
  const name = `web${mark}`;
  const grants = [
    { role: "READ_WRITE", prefix: `cart:${mark}` },
    { role: "READ", prefix: "orders/" },
  ];
  const token = { user: name, sha256: randomBytes(32).toString("hex") };
  const changes = [{ createUser: name }, { grant: { name, grants } }, { createToken: token }];
  await call(`${node}/v1/security/policy`, { changes }, adminToken);
  return [
    { name: "users", hash: "#/users", texts: [name, `cart:${mark}`] },
    {
      name: "question",
      hash: "#/users",
      texts: [`${name} loses its roles`],
      step: (page) => press(page, `Delete ${name}`),
    },
  ];
}

/**
 * @param {string} node
 * @param {string} mark
 * @returns {Scene[]}
 */
export function scenes(node, mark) {
  const m = (/** @type {string} */ text) => text + mark;
  const key = (/** @type {string} */ name, more = "") => `#/keys?key=${encodeURIComponent(m(name))}${more}`;
  const write = async (/** @type {Page} */ page) => {
    await page.getByText("Live", { exact: true }).waitFor();
    await putAll(node, [{ key: m("session:7"), value: m("ada") }]);
  };
  return [
    { name: "overview", hash: "#/", texts: ["the cluster is whole.", "256 whole", "Throughput", "Kill", "Homes"] },
    { name: "keys", hash: "#/keys", texts: [m("account:ada")] },
    { name: "value", hash: key("account:ada"), texts: [m('"team" }'), "in 24 h"] },
    { name: "editor", hash: key("account:ada"), texts: ["Or take a file"], step: (page) => press(page, "Edit") },
    { name: "binary", hash: key("avatar:ada"), texts: ["89 50 4e 47"] },
    { name: "siblings", hash: key("cart:42"), texts: [m("2 pears"), m("1 loaf of bread"), "Merge 2 siblings"] },
    { name: "replicas", hash: key("cart:42", "&tab=replicas"), texts: [m("2 pears"), "Has it"] },
    {
      name: "history",
      hash: key("orders/1001", "&tab=history"),
      texts: [m("placed"), "As of"],
      step: (page) => press(page, "Show"),
    },
    {
      name: "sorted-set",
      hash: key("board"),
      texts: [m("player-25"), "120 elements"],
      step: (page) => nextElements(page),
    },
    { name: "hash", hash: key("author:1"), texts: [m("name"), m("Ada")] },
    { name: "set", hash: key("colours"), texts: [m("green")] },
    { name: "list", hash: key("chores"), texts: [m("fold")] },
    { name: "data-types", hash: key("article:7"), texts: ["1,280", m("tags"), m("new"), m("Teapot")] },
    { name: "strict", hash: key("config", "&in=strict"), texts: [m("mode=fast")] },
    { name: "new-key", hash: "#/keys?new=1", texts: ["Or take a file"] },
    { name: "feed", hash: "#/keys?in=feed", texts: [m("session:7"), m("ada")], step: write },
    {
      name: "cluster",
      hash: "#/cluster",
      texts: ["partitions would move", "--name n4"],
      step: (page) => press(page, "Plan"),
    },
    { name: "locks", hash: "#/locks", texts: [m("nightly-report"), m("worker-3")] },
    { name: "groups", hash: "#/groups", texts: [m("mailer"), /\d+ writes? in \d+ of 256 partitions/] },
    { name: "no-users", hash: "#/users", texts: ["has no users"] },
  ];
}

/** @param {Page} page */
const nextElements = (page) => page.locator(".detail").getByRole("button", { name: "Next" }).click();

/**
 * @param {Page} page
 * @param {Scene} scene
 */
export async function enter(page, { hash, texts, step }) {
  await page.keyboard.press("Escape");
  await page.evaluate((next) => (location.hash = next), hash);
  await step?.(page);
  for (const text of texts) await see(page, text);
  await page.locator(".loading").first().waitFor({ state: "detached" });
}
