import assert from "node:assert/strict";
import { test } from "node:test";
import { escaped, fromArray, toArray, unescaped } from "../src/main/resources/io/dotkv/console/api/bytes.js";
import { accessOf } from "../src/main/resources/io/dotkv/console/app/access.js";
import { ratesBetween } from "../src/main/resources/io/dotkv/console/overview/rates.js";
import { remarksOn } from "../src/main/resources/io/dotkv/console/overview/verdict.js";

test("each byte survives its escape, beside those that have a meaning", () => {
  for (let byte = 0; byte < 256; byte++) {
    for (const other of [0x0a, 0x0d, 0x5c, 0x78, 0xc2, 0xff]) {
      const array = Uint8Array.of(other, byte, other === 0xc2 ? 0x41 : other);
      assert.deepEqual(toArray(unescaped(escaped(fromArray(array), true))), array);
    }
  }
  for (const invalid of ["\\", "\\q", "\\x4"]) assert.throws(() => unescaped(invalid), /backslash/);
});

test("roles cover their prefixes, and operate no key", () => {
  const grants = /** @type {const} */ ([
    { role: "READ", prefix: "a/" },
    { role: "READ_WRITE", prefix: "a/b" },
    { role: "OPERATE", prefix: "" },
  ]);
  const access = accessOf({
    caller: "user ann",
    grants: grants.map((grant) => ({ ...grant, databases: [], roleInDatabases: "ROLE_UNSPECIFIED" })),
  });
  const keys = ["a", "a/", "a/b", Uint8Array.of(97, 47, 255)];
  assert.deepEqual(keys.map(access.reads), [false, true, true, true]);
  assert.deepEqual(keys.map(access.writes), [false, false, true, false]);
  assert.deepEqual([access.operate, access.admin], [true, false]);
});

test("a grant for some databases counts only there", () => {
  const grant = /** @type {const} */ ({ role: "ROLE_UNSPECIFIED", roleInDatabases: "READ", prefix: "" });
  const identity = { caller: "user ann", grants: [{ ...grant, databases: [2] }] };
  assert.deepEqual([accessOf(identity, 0).reads("k"), accessOf(identity, 2).reads("k")], [false, true]);
});

test("rates sum over the nodes, and leave out one that has restarted", () => {
  /** @param {number[][]} nodes the uptime of each, and its reads in the two buckets */
  const activity = (...nodes) => ({
    latencyBoundsMicros: [1000, 3000],
    advice: [],
    nodes: nodes.map(([uptime, fast, slow], i) => ({
      node: `n${i}`,
      state: /** @type {const} */ ("ACTIVITY_STATE_ANSWERED"),
      requests: {
        uptimeMillis: `${uptime}`,
        databasesSpanningSlots: [],
        databasesSpanningKeys: [],
        hasUnchosenStrictWrites: false,
        reads: `${fast + slow}`,
        writes: "0",
        failures: "0",
        latencyCounts: [`${fast}`, `${slow}`, "0"],
      },
    })),
  });
  const before = activity([1000, 10, 0], [5000, 0, 0], [9000, 7, 7]);
  const after = activity([3000, 60, 0], [6000, 0, 50], [100, 900, 0]);
  assert.deepEqual(ratesBetween(before, after), { reads: 75, writes: 0, failures: 0, p50: 1, p99: 2.96 });
  assert.equal(ratesBetween(after, after), undefined);
});

test("the overview has the advice that matters now", () => {
  const cluster = /** @type {Parameters<typeof remarksOn>[0]} */ (/** @type {unknown} */ ({ mismatches: [] }));
  const remarks = remarksOn(cluster, {
    nodes: [],
    latencyBoundsMicros: [],
    advice: [
      { topic: "ADVICE_TOPIC_BEFORE_GROWTH", number: 0, text: "later" },
      { topic: "ADVICE_TOPIC_LARGE_PARTITION", number: 2, text: "large" },
    ],
  });
  assert.deepEqual(remarks, ["large"]);
});
