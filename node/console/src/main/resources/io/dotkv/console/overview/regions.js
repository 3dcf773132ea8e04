/** @import { RegionLink } from "../api/types.js" */
/** @import { Pair, Region } from "./reach.js" */
import { useSession } from "../app/session.js";
import { names, plural } from "../ui/format.js";
import { badge, card, hint, note } from "../ui/parts.js";
import { circle, div, g, h3, li, p, path, rect, svg, text, ul } from "../ui/tags.js";
import { demoLinkControls } from "./demo.js";
import { lagOf, ownRegion, pairsOf, regionsOf } from "./reach.js";
import { isDown } from "./verdict.js";

const STATES = /** @type {const} */ ({ up: ["good", "Up"], down: ["bad", "Down"], unknown: ["plain", "Unknown"] });
const [WIDTH, BOX_WIDTH, BOX_HEIGHT] = [520, 140, 88];
/** With more regions, the lines cross, and only the list has their lag. */
const MOST_LABELLED = 3;
const MOST_DOTS = 9;
const LONGEST_NAME = 12;

/**
 * A drawing of the regions and their links, and the same links as a list. Nothing in a cluster without regions.
 * @param {{links: RegionLink[]}} props
 */
export function Regions({ links }) {
  const session = useSession();
  const { cluster } = session;
  const regions = regionsOf(cluster);
  if (!regions.length) return null;
  const without = cluster.members.filter(({ region }) => !region).map(({ node }) => node);
  if (!cluster.regions.length) {
    const several = regions.length > 1 ? " If several regions hold data, set the replicas of each." : "";
    const waiting = without.length ? ` Restart ${names(without)} with --region.` : several;
    return note("info", p(`Regions are not on yet.${waiting}`));
  }
  const pairs = pairsOf(cluster, links);
  const item = (/** @type {Pair} */ { ends, state, ways }) =>
    li(
      { key: ends.join(), class: "stack tight" },
      div(
        { class: "row spread" },
        div({ class: "row" }, h3(names(ends)), badge(STATES[state][0], STATES[state][1])),
        demoLinkControls(session, ends),
      ),
      p(ways.map((way) => `Lag from ${way.fromRegion} to ${way.toRegion}: ${lagOf(way)}.`).join(" ")),
    );
  return card(
    "Regions",
    hint("The lag is the age of the oldest write that the other region lacks."),
    div(
      { class: "regions" },
      drawing(regions, pairs, ownRegion(cluster)),
      pairs.length > 0 && ul({ class: "stack links", "aria-label": "Links" }, pairs.map(item)),
    ),
    regions
      .filter(({ replicas }) => !replicas)
      .map(({ name }) =>
        note("info", p(`The region ${name} has nodes but no count of replicas. Give it one under Cluster.`)),
      ),
  );
}

/**
 * One or two regions stand in a row, and more on an ellipse.
 * @param {Region[]} regions
 * @param {Pair[]} pairs
 * @param {string} own
 */
function drawing(regions, pairs, own) {
  const size = regions.length;
  const radius = Math.max((WIDTH - BOX_WIDTH) / 2, 34 * size);
  const places = new Map(
    regions.map(({ name }, index) => {
      const angle = 2 * Math.PI * ((index - 0.5) / size - 0.25);
      return [
        name,
        { x: size === 1 ? 0 : radius * Math.cos(angle), y: size <= 2 ? 0 : 0.7 * radius * Math.sin(angle) },
      ];
    }),
  );
  const at = (/** @type {string} */ name) => places.get(name) ?? { x: 0, y: 0 };
  const heights = [...places.values()].map(({ y }) => y);
  const top = Math.min(...heights) - BOX_HEIGHT / 2 - 2;
  const left = -radius - BOX_WIDTH / 2 - 2;
  const line = (/** @type {Pair} */ { ends, state, ways }) => {
    const [a, b] = ends.map(at);
    const [x, y] = [(a.x + b.x) / 2, (a.y + b.y) / 2];
    const labels = ways.map((way) => `${short(way.fromRegion, 4)} → ${short(way.toRegion, 4)}: ${lagOf(way)}`);
    return g(
      { class: `link ${STATES[state][0]}` },
      path({ d: `M${a.x} ${a.y}L${b.x} ${b.y}` }),
      size <= MOST_LABELLED &&
        labels.length > 0 && [
          rect({ x: x - 66, y: y - 9 * labels.length - 4, width: 132, height: 18 * labels.length + 8, rx: 8 }),
          labels.map((label, row) => text({ x, y: y - 9 * labels.length + 13 + 18 * row }, label)),
        ],
    );
  };
  const box = (/** @type {Region} */ { name, replicas, members }) => {
    const { x, y } = at(name);
    const shown = members.slice(0, MOST_DOTS);
    return g(
      { class: `region ${name === own ? "own" : ""}` },
      rect({ x: x - BOX_WIDTH / 2, y: y - BOX_HEIGHT / 2, width: BOX_WIDTH, height: BOX_HEIGHT, rx: 12 }),
      text({ class: "name", x, y: y - 15 }, short(name, LONGEST_NAME)),
      text({ x, y: y + 5 }, `${plural(replicas, "replica")}, ${plural(members.length, "node")}`),
      shown.map((member, index) =>
        circle({
          class: isDown(member) ? "bad" : member.health === "SUSPECT" ? "warn" : "good",
          cx: x + 14 * (index - (shown.length - 1) / 2),
          cy: y + 24,
          r: 5,
        }),
      ),
    );
  };
  const label = regions.map(
    ({ name, replicas, members }) => `${name} has ${plural(replicas, "replica")} on ${plural(members.length, "node")}.`,
  );
  const height = Math.max(...heights) + BOX_HEIGHT / 2 + 2 - top;
  return svg(
    { viewBox: `${left} ${top} ${-2 * left} ${height}`, role: "img", "aria-label": label.join(" ") },
    pairs.map(line),
    regions.map(box),
  );
}

/**
 * @param {string} name
 * @param {number} most
 */
const short = (name, most) => (name.length > most ? `${name.slice(0, most - 1)}…` : name);
