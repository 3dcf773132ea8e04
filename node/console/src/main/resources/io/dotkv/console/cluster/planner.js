/** @import { Activity, Body, Cluster, Plan } from "../api/types.js" */
import { h } from "preact";
import { useState } from "preact/hooks";
import { post } from "../api/client.js";
import { useSession } from "../app/session.js";
import { count, plural, size } from "../ui/format.js";
import { useLoad } from "../ui/load.js";
import { card, choice, field, grid, note, shown } from "../ui/parts.js";
import { button, div, form, p, strong } from "../ui/tags.js";
import { Apply } from "./apply.js";
import { COUNTS_PATTERN, countsOf, countsText } from "./counts.js";

/** @typedef {Body<"/v1/cluster/plan">} Change */

const KINDS = /** @type {const} */ ([
  ["join", "Add a node"],
  ["leave", "Let a node leave"],
  ["replace", "Replace a dead node"],
  ["remove", "Remove a dead node"],
  ["update", "Change zone or capacity"],
  ["replicas", "Change the replicas"],
  ["rebalance", "Rebalance"],
]);

/** @param {{activity?: Activity, changed: () => void}} props */
export function Planner({ activity, changed }) {
  const { cluster } = useSession();
  const members = cluster.members.map((member) => member.node);
  const hasRegions = cluster.regions.length > 0;
  const [draft, setDraft] = useState({
    kind: /** @type {typeof KINDS[number][0]} */ ("join"),
    member: (cluster.members.find((member) => member.health === "DEAD") ?? cluster.members.at(-1))?.node ?? "",
    name: freeName(cluster),
    region: cluster.regions.at(0)?.region ?? "",
    zone: "",
    capacity: "",
    replicas: countsText(cluster) || String(cluster.wantedReplicas),
  });
  const [change, setChange] = useState(/** @type {Change | undefined} */ (undefined));
  const set = (/** @type {keyof typeof draft} */ name) => (/** @type {string} */ value) => {
    setDraft({ ...draft, [name]: value });
    setChange(undefined);
  };
  const { kind, name, region, zone, capacity, replicas } = draft;
  const member = members.includes(draft.member) ? draft.member : members[0];
  const settings = { zone: zone || undefined, capacity: capacity ? Number(capacity) : undefined };
  /** @type {Record<typeof kind, Change>} */
  const changes = {
    join: { join: { node: name, region: region || undefined, ...settings } },
    leave: { leave: member },
    replace: { replace: { node: member, by: name } },
    remove: { remove: member },
    update: { update: { node: member, ...settings } },
    replicas: hasRegions ? { regions: { regions: countsOf(replicas) } } : { replicas: Number(replicas) },
    rebalance: {},
  };
  const among = (/** @type {typeof kind[]} */ ...kinds) => kinds.includes(kind);
  const [noZone, noCapacity] = kind === "join" ? ["none", "1"] : ["as it is", "as it is"];
  return card(
    "Plan a change",
    null,
    form(
      { class: "fields", onSubmit: (event) => (event.preventDefault(), setChange(changes[kind])) },
      choice("Change", kind, set("kind"), KINDS),
      among("leave", "replace", "remove", "update") && choice("Member", member, set("member"), members),
      among("join", "replace") && field("New node", name, set("name"), { required: true, class: "short" }),
      among("join") && hasRegions && field("Region", region, set("region"), { required: true, class: "short" }),
      among("join", "update") && [
        field("Zone", zone, set("zone"), { placeholder: noZone, class: "short" }),
        field("Capacity", capacity, set("capacity"), {
          placeholder: noCapacity,
          pattern: "[0-9]{1,7}",
          class: "short",
        }),
      ],
      among("replicas") &&
        field(
          "Replicas",
          replicas,
          set("replicas"),
          hasRegions
            ? { required: true, pattern: COUNTS_PATTERN, title: "Such as eu=3,us=3. The number 0 drains a region." }
            : { required: true, pattern: "[1-9]", class: "short" },
        ),
      button({ class: change ? "" : "primary" }, "Plan"),
    ),
    change && h(Preview, { change, activity, applied: () => (setChange(undefined), changed()) }),
  );
}

/** @param {{change: Change, activity?: Activity, applied: () => void}} props */
function Preview({ change, activity, applied }) {
  const { cluster, access } = useSession();
  const version = [cluster.layoutVersion, ...cluster.members.map((member) => member.health)].join();
  const loaded = useLoad((signal) => post("/v1/cluster/plan", change, signal), [change], { version });
  return shown(loaded, (plan) => {
    const flows = flowsOf(plan);
    const stored = activity?.nodes.flatMap((node) => node.data ?? []) ?? [];
    const total = (/** @type {(data: typeof stored[0]) => number} */ of) => stored.reduce((sum, d) => sum + of(d), 0);
    const replicaBytes = total((data) => Number(data.diskBytes)) / total((data) => data.partitions);
    const rows = [...flows].map(([node, { gains, loses }]) => {
      const now = cluster.members.find((member) => member.node === node)?.partitions ?? 0;
      const copied = gains && replicaBytes ? `about ${size(gains * replicaBytes)}` : "–";
      return [strong(node), count(now), gains ? `+${count(gains)}` : "–", loses ? `−${count(loses)}` : "–", copied];
    });
    return [
      note(
        plan.safe ? "good" : "bad",
        p(
          strong(plan.moves.length ? `${plural(plan.moves.length, "partition")} would move. ` : "Nothing would move. "),
          plan.safe ? "Safe: no acknowledged write is lost." : `Not safe: ${plan.reason}`,
        ),
      ),
      plan.replicas < plan.wantedReplicas &&
        note("warn", p(`Partitions would have only ${plan.replicas} of ${plan.wantedReplicas} replicas.`)),
      ...(activity?.advice ?? []).map(({ text }) => note("warn", p(text))),
      rows.length > 0 && grid("What would move", ["Node", "#Has", "#Gets", "#Gives", "#Copies"], rows),
      access.admin && plan.safe && div({ class: "stack" }, h(Apply, { change, plan, applied })),
    ];
  });
}

/**
 * How many replicas each node gains and loses.
 * @param {Plan} plan
 */
function flowsOf(plan) {
  const flows = /** @type {Map<string, {gains: number, loses: number}>} */ (new Map());
  for (const { previous, next } of plan.moves) {
    for (const node of new Set([...previous, ...next])) {
      const flow = flows.get(node) ?? { gains: 0, loses: 0 };
      flow.gains += Number(!previous.includes(node));
      flow.loses += Number(!next.includes(node));
      if (flow.gains || flow.loses) flows.set(node, flow);
    }
  }
  return [...flows].sort(([a], [b]) => a.localeCompare(b, "en", { numeric: true }));
}

/** @param {Cluster} cluster */
function freeName({ members, departed }) {
  const taken = new Set([...members, ...departed].map((node) => node.node));
  let number = taken.size + 1;
  while (taken.has(`n${number}`)) number++;
  return `n${number}`;
}
