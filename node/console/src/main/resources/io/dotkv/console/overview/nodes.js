/** @import { Activity, Member, NodeActivity, RegionHomes } from "../api/types.js" */
import { consoleOf, useSession } from "../app/session.js";
import { compact, count, duration, plural, size } from "../ui/format.js";
import { badge, facts, hint } from "../ui/parts.js";
import { a, div, h2, h3, li, progress, section, span, ul } from "../ui/tags.js";
import { demoBadges, demoControls } from "./demo.js";
import { homeBadge } from "./homes.js";
import { isDown } from "./verdict.js";

const LAYERS = /** @type {const} */ (["replication", "cluster", "gossip", "storage"]);

/** @param {{activity?: Activity, regions: RegionHomes[]}} props */
export function Nodes({ activity, regions }) {
  const session = useSession();
  const { cluster, demo } = session;
  const placeOf = (/** @type {Member} */ { region, zone }) =>
    region ? `Region ${region}${zone && `, zone ${zone}`}` : zone && `Zone ${zone}`;
  const places = [...new Set(cluster.members.map(placeOf))].sort();
  const nowhere = cluster.members.some(({ region }) => region) ? "Without a region" : "Without a zone";
  const absent = demo?.nodes.filter((node) => !cluster.members.some((member) => member.node === node.name)) ?? [];
  const nodeCard = (/** @type {Member} */ member) => {
    const href = member.node === cluster.answeredBy ? undefined : consoleOf(member, demo);
    const own = activity?.nodes.find((node) => node.node === member.node);
    return li(
      { key: member.node, class: `card node stack ${isDown(member) ? "is-down" : ""}` },
      div(
        { class: "row spread" },
        div(
          { class: "row" },
          h3(href ? a({ href, title: `Open the console of ${member.node}` }, member.node) : member.node),
          span({ class: "hint" }, href ? new URL(href).host : member.node === cluster.answeredBy && "this node"),
        ),
        div({ class: "row" }, homeBadge(regions, member.node), demoBadges(session, member.node), healthBadge(member)),
      ),
      facts([
        ["Partitions", count(member.partitions)],
        activity && ["Keys", own?.data ? compact(Number(own.data.keysEstimate)) : "–"],
        activity && ["On disk", own?.data ? size(own.data.diskBytes) : "–"],
        activity && ["Lag", lagOf(own)],
      ]),
      copyProgress(member.node, own),
      ul(
        { class: "layers", "aria-label": `Layers of ${member.node}` },
        LAYERS.map((layer) => member.addresses?.[layer] && li({ title: member.addresses[layer] }, layer)),
      ),
      member.health !== "ALIVE" && hint(`For ${duration(member.sinceMillis)}: ${member.reason}`),
      demoControls(session, member.node),
    );
  };
  return div(
    { class: "stack" },
    places.map((place) =>
      section(
        { key: place, class: "stack tight" },
        h2(place || (places.length > 1 ? nowhere : "Nodes")),
        ul({ class: "nodes" }, cluster.members.filter((member) => placeOf(member) === place).map(nodeCard)),
      ),
    ),
    absent
      .filter(({ name }) => !cluster.departed.some((departed) => departed.node === name))
      .map(({ name, state }) => hint(`${name} ${state === "PROCESS_STATE_STOPPED" ? "has stopped" : "is starting…"}`)),
  );
}

/** @param {Member} member */
export function healthBadge(member) {
  if (member.health === "DEAD") return badge("bad", "Down");
  if (member.health === "LEFT") return badge("bad", "Stopped");
  if (member.health === "SUSPECT") return badge("warn", "Suspect");
  return member.leaving ? badge("info", "Leaving") : badge("good", "Up");
}

/** @param {NodeActivity | undefined} activity */
function lagOf(activity) {
  const lag = activity?.lag;
  if (!lag) return "–";
  if (!Number(lag.events)) return lag.known ? "none" : "unknown";
  const title = `It lacks writes in ${plural(lag.partitions, "partition")}, for up to ${duration(lag.oldestMillis)}.`;
  return span({ title }, `${compact(Number(lag.events))} write${lag.events === "1" ? "" : "s"}`);
}

/**
 * @param {string} node
 * @param {NodeActivity | undefined} activity
 */
export function copyProgress(node, activity) {
  if (!activity?.copy?.partitions) return null;
  const { partitions, copiedBytes, totalBytes } = activity.copy;
  return div(
    { class: "stack tight" },
    progress({ value: Number(copiedBytes), max: Number(totalBytes) || 1, "aria-label": `Copied by ${node}` }),
    hint(
      `${node} copies ${plural(partitions, "partition")}: ${Math.floor((100 * Number(copiedBytes)) / (Number(totalBytes) || 1))} % of ${size(totalBytes)}`,
    ),
  );
}
