/** @import { Cluster, Plan } from "../api/types.js" */
/** @import { Question } from "../ui/actions.js" */
/** @import { Change } from "./planner.js" */
import { Fragment, h } from "preact";
import { post } from "../api/client.js";
import { useSession } from "../app/session.js";
import { demoButton } from "../overview/demo.js";
import { isDown } from "../overview/verdict.js";
import { ActionButton } from "../ui/actions.js";
import { copyable, hint } from "../ui/parts.js";
import { div, p } from "../ui/tags.js";

const SEEDS = 3;

/**
 * The steps that carry a plan out. The console cannot start a process, so it shows the command for that.
 * @param {{change: Change, plan: Plan, applied: () => void}} props
 */
export function Apply({ change, plan, applied }) {
  const session = useSession();
  const { cluster, demo } = session;
  /** @type {(label: string, run: () => Promise<unknown>, ask?: Question) => import("../ui/tags.js").Leaf} */
  const step = (label, run, ask) =>
    div(
      h(ActionButton, {
        label,
        class: ask ? "danger" : "primary",
        ask,
        done: "Applied",
        run: () => run().then(applied),
      }),
    );
  const start = (/** @type {NonNullable<Change["join"]>} */ node) => [
    p(`Start ${node.node} on its machine, with an empty folder and the other options of the members:`),
    copyable(startCommand(cluster, node)),
    demo?.canAddNode &&
      div(
        { class: "row" },
        demoButton(session, "DEMO_ACTION_ADD_NODE"),
        hint("The demo can start one, with its next name."),
      ),
  ];
  const removal = (/** @type {string} */ node) =>
    cluster.members.some((member) => member.node === node && !isDown(member))
      ? hint(`${node} is running, so it cannot be removed. Let it leave instead.`)
      : step(`Remove ${node}`, () => post("/v1/cluster/remove", { node }), {
          title: `Remove ${node} for good?`,
          text: "This cannot be undone. It can never return with its data, and other nodes take its partitions.",
          verb: "Remove",
        });

  const steps = () => {
    const { join, leave, replace, remove, update, replicas, regions } = change;
    if (join) return start(join);
    if (remove) return removal(remove);
    if (replace?.node) {
      const old = cluster.members.find((member) => member.node === replace.node);
      return [
        ...start({ node: replace.by, region: old?.region, zone: old?.zone, capacity: old?.capacity }),
        removal(replace.node),
      ];
    }
    if (leave) {
      return step(`Let ${leave} leave`, () => post("/v1/cluster/leave", { node: leave }), {
        title: `Let ${leave} leave for good?`,
        text: "It hands its partitions over, and its process ends. From then on this cannot be undone.",
        verb: "Leave",
      });
    }
    if (update) return step("Apply", () => post("/v1/cluster/member", { member: update }));
    const fewer = { title: "Keep fewer replicas?", text: "The other copies of the data are deleted.", verb: "Apply" };
    if (regions) {
      const lowered = regions.regions?.some(({ region, replicas = 0 }) =>
        cluster.regions.some((now) => now.region === region && replicas < (now.replicas ?? 0)),
      );
      return step("Apply", () => post("/v1/cluster/replicas", regions), lowered ? fewer : undefined);
    }
    if (replicas) {
      const ask = replicas < cluster.wantedReplicas ? fewer : undefined;
      return step("Apply", () => post("/v1/cluster/replicas", { replicas }), ask);
    }
    return plan.moves.length > 0 && step("Apply", () => post("/v1/cluster/rebalance", { plan: plan.plan }));
  };
  return h(Fragment, {}, steps());
}

/**
 * @param {Cluster} cluster
 * @param {NonNullable<Change["join"]>} node
 */
function startCommand({ members, expect, partitions }, { node, region, zone, capacity }) {
  const seeds = members.filter((member) => !isDown(member)).flatMap((member) => member.addresses?.cluster || []);
  const options = {
    name: node,
    region,
    zone,
    capacity,
    seeds: seeds.slice(0, SEEDS).join(),
    expect,
    partitions,
    listen: "HOST:PORT",
  };
  const quoted = (/** @type {string} */ word) =>
    /^[\w.,:-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
  const words = Object.entries(options)
    .filter(([, value]) => value !== undefined && value !== "")
    .map(([name, value]) => `--${name} ${quoted(String(value))}`);
  // The first nodes of a new region must not form a cluster of their own.
  return ["dotkv node", ...words, ...(region ? ["--join-only"] : [])].join(" \\\n  ");
}
