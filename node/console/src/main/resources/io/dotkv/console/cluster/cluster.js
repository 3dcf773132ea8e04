import { h } from "preact";
import { post } from "../api/client.js";
import { useSession } from "../app/session.js";
import { healthBadge } from "../overview/nodes.js";
import { PartitionMap } from "../overview/partitions.js";
import { ActionButton } from "../ui/actions.js";
import { compact, count, plural, size } from "../ui/format.js";
import { card, grid, hint, pageHead } from "../ui/parts.js";
import { div, span, strong } from "../ui/tags.js";
import { countsText } from "./counts.js";
import { Moves } from "./moves.js";
import { Planner } from "./planner.js";
import { useActivity, useHealth, useLayout } from "./state.js";

export function ClusterView() {
  const { cluster, access, refresh } = useSession();
  const layout = useLayout();
  const health = useHealth().data;
  const activity = useActivity().data;
  const changed = () => (refresh(), layout.reload());
  const stay = (/** @type {string} */ node) =>
    h(ActionButton, {
      label: "Keep it",
      name: `Keep ${node}`,
      class: "small",
      done: `${node} stays`,
      run: () => post("/v1/cluster/leave", { node, cancel: true }).then(changed),
    });
  const hasRegions = cluster.members.some(({ region }) => region);
  const rows = cluster.members.map((member) => {
    const data = activity?.nodes.find((node) => node.node === member.node)?.data;
    return [
      strong(member.node),
      div({ class: "row" }, healthBadge(member), member.leaving && access.admin && stay(member.node)),
      ...(hasRegions ? [member.region || "–"] : []),
      member.zone || "–",
      span({ class: "data nowrap" }, member.addresses?.cluster),
      member.capacity === undefined ? "–" : count(member.capacity),
      count(member.partitions),
      data ? compact(Number(data.keysEstimate)) : "–",
      data ? size(data.diskBytes) : "–",
      data?.freeBytes ? size(data.freeBytes) : "–",
    ];
  });
  const departed = cluster.departed.map(
    ({ node, how }) => `${node} ${how === "REMOVED" ? "was removed" : "has left"}.`,
  );
  return div(
    { class: "stack wide" },
    pageHead("Cluster", "See what a change would move before you make it. Requests continue while partitions move."),
    card(
      "Members",
      hint(
        `${plural(cluster.partitions, "partition")} with ${plural(cluster.wantedReplicas, "replica")} each${cluster.regions.length ? `: ${countsText(cluster)}` : ""}`,
      ),
      grid(
        "Members",
        [
          "Node",
          "State",
          ...(hasRegions ? ["Region"] : []),
          "Zone",
          "Address",
          "#Capacity",
          "#Partitions",
          "#Keys",
          "#On disk",
          "#Free",
        ],
        rows,
      ),
      departed.length > 0 && hint(departed.slice(-10).join(" ")),
    ),
    layout.data &&
      div(
        { class: "halves" },
        h(Planner, { activity, changed }),
        div(
          { class: "stack wide" },
          h(Moves, { layout: layout.data, activity, changed }),
          h(PartitionMap, { cluster, layout: layout.data, health }),
        ),
      ),
  );
}
