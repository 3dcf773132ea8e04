// The demo of the check has no regions, so these tests put them into its answers: n1 and n2 are in eu, and n3 in us.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { answer, assertAccessible, fill, launch, open, press, see } from "./browser.js";
import { call, setting } from "./nodes.js";

const node = setting("CONSOLE_DEMO");
const browser = await launch();
after(() => browser.close());

/** Opens the console, and collects what it posts. No post reaches the node. */
async function openWithRegions(/** @type {string} */ hash) {
  const [cluster, health, { demo }] = await Promise.all(
    ["cluster", "cluster/health", "demo"].map((path) => call(`${node}/v1/${path}`)),
  );
  const alone = {
    ...health,
    standing: "STANDING_DEGRADED",
    verdict: "The region eu is alone: it does not reach the region us. Local reads and writes go on.",
  };
  cluster.regions = [
    { region: "eu", replicas: 2 },
    { region: "us", replicas: 1 },
  ];
  for (const member of cluster.members) member.region = member.node === "n3" ? "us" : "eu";
  const link = { regions: ["eu", "us"], cut: false, delayMillis: 80 };
  const way = (/** @type {string} */ fromRegion, /** @type {string} */ toRegion) => ({
    fromRegion,
    toRegion,
    up: !link.cut,
    lagMillis: link.cut ? "7000" : "85",
  });
  const none = { homes: [], partitionsVacant: 0, partitionsUnknown: 0, changes: [] };
  const change = {
    seenAt: new Date().toISOString(),
    fromNode: "n1",
    toNode: "n2",
    handover: true,
    waitedMillis: "1250",
    partitions: [0, 7],
  };
  const homes = [
    {
      ...none,
      region: "eu",
      homes: [{ node: "n2", partitions: [0, 7] }],
      partitionsVacant: 254,
      changes: Array(7).fill(change),
    },
    { ...none, region: "us", partitionsUnknown: 256 },
  ];
  /** @type {Record<string, () => object>} */
  const answers = {
    "/v1/cluster": () => cluster,
    "/v1/cluster/health": () => (link.cut ? alone : health),
    "/v1/cluster/homes": () => ({ regions: homes }),
    "/v1/cluster/lag": () => ({ links: [way("eu", "us"), way("us", "eu")] }),
    "/v1/cluster/plan": () => ({ moves: [], safe: true, replicas: 2, wantedReplicas: 2 }),
    "/v1/cluster/replicas": () => ({}),
    "/v1/demo": () => ({ demo: { ...demo, links: [link] } }),
  };
  const posts = /** @type {object[]} */ ([]);
  const tab = await open(browser, `${node}/${hash}`);
  await tab.page.route(
    ({ pathname }) => pathname in answers,
    (route) => {
      const body = route.request().postDataJSON();
      if (body) posts.push(body);
      if (body?.action) link.cut = body.action === "DEMO_ACTION_CUT_LINK";
      return route.fulfill({ json: answers[new URL(route.request().url()).pathname]() });
    },
  );
  await tab.page.reload();
  return { ...tab, posts };
}

test("the overview draws the regions with their lag, and cuts a link", async () => {
  const { page, posts, close } = await openWithRegions("#/");
  await see(page, "eu → us: 85 ms");
  await see(page, "Region us");
  await press(page, "Cut the link between eu and us");
  await see(page, "The region eu is alone: it does not reach the region us.");
  await see(page, "Lag from eu to us: 7 s.");
  await see(page, "Heal");
  await assertAccessible(page);
  assert.deepEqual(posts, [{ action: "DEMO_ACTION_CUT_LINK", regions: ["eu", "us"] }]);
  await close();
});

test("the overview has the homes of each region, and folds earlier changes away", async () => {
  const { page, close } = await openWithRegions("#/");
  await see(page, "For the clients in eu");
  await see(page, "The next command chooses the home of 254 partitions.");
  await see(page, "The home of 256 partitions is unknown");
  await see(page, "2 earlier changes");
  assert.equal(await page.getByRole("row", { name: "n1 n2 Handover 2 1.3 s" }).count(), 5);
  await close();
});

test("the planner takes replicas for regions, and asks before it drains one", async () => {
  const { page, posts, close } = await openWithRegions("#/cluster");
  await page.getByLabel("Change", { exact: true }).selectOption("replicas");
  await fill(page, "Replicas", "eu=2, us=0");
  await press(page, "Plan");
  await press(page, "Apply");
  await answer(page, "Apply");
  await see(page, "Applied");
  const regions = [
    { region: "eu", replicas: 2 },
    { region: "us", replicas: 0 },
  ];
  assert.deepEqual(posts, [{ regions: { regions } }, { regions }]);
  await close();
});
