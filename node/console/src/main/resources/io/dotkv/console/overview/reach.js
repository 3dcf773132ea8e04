// What the regions of a cluster are, and which of them the node of the console reaches. Pure functions.
/** @import { Cluster, Layout, Member, RegionLink } from "../api/types.js" */
/** @import { Tone } from "../ui/parts.js" */
import { count, duration, names } from "../ui/format.js";
import { isDown } from "./verdict.js";

/** @typedef {{name: string, replicas: number, members: Member[]}} Region */
/**
 * Two regions. `ways` has the directions in which writes flow: none flow into a region without replicas.
 * @typedef {{ends: [string, string], state: "up" | "down" | "unknown", ways: RegionLink[]}} Pair
 */

/**
 * The regions that have replicas, in their order, and then those that only have nodes.
 * @param {Cluster} cluster
 * @returns {Region[]}
 */
export function regionsOf({ regions, members }) {
  const all = new Set([...regions.map(({ region }) => region), ...members.map(({ region }) => region).sort()]);
  return [...all].filter(Boolean).map((name) => ({
    name,
    replicas: regions.find(({ region }) => region === name)?.replicas ?? 0,
    members: members.filter(({ region }) => region === name),
  }));
}

/** @param {Cluster} cluster */
export const ownRegion = ({ members, answeredBy }) => members.find(({ node }) => node === answeredBy)?.region ?? "";

/**
 * @param {Cluster} cluster
 * @param {RegionLink[]} links
 * @param {string} region
 */
const isCutOff = (cluster, links, region) =>
  links.some(({ fromRegion, toRegion, up }) => !up && fromRegion === ownRegion(cluster) && toRegion === region);

/**
 * A region tells what arrives in it, so nothing is known of a link from elsewhere into a region that is cut off.
 * @param {Cluster} cluster
 * @param {RegionLink[]} links
 * @returns {Pair[]}
 */
export function pairsOf(cluster, links) {
  const all = regionsOf(cluster).map(({ name }) => name);
  const way = (/** @type {string} */ from, /** @type {string} */ to) =>
    links.filter(({ fromRegion, toRegion }) => fromRegion === from && toRegion === to);
  return all.flatMap((first, index) =>
    all.slice(index + 1).map((second) => {
      const ways = [...way(first, second), ...way(second, first)];
      const known = ways.filter(
        ({ fromRegion, toRegion }) => fromRegion === ownRegion(cluster) || !isCutOff(cluster, links, toRegion),
      );
      return {
        ends: [first, second],
        ways,
        state: !known.length ? "unknown" : known.every(({ up }) => up) ? "up" : "down",
      };
    }),
  );
}

/** @param {RegionLink} link */
export function lagOf({ lagMillis }) {
  if (lagMillis === undefined) return "unknown";
  return Number(lagMillis) < 2000 ? `${count(lagMillis)} ms` : duration(lagMillis);
}

/**
 * Says what goes on and what is refused, if the own region lacks its majority or does not reach another.
 * @param {Cluster} cluster
 * @param {Layout | undefined} layout
 * @param {RegionLink[]} links
 * @returns {{tone: Tone, sentence: string, advice: string} | undefined}
 */
export function regionVerdict(cluster, layout, links) {
  const here = ownRegion(cluster);
  const holding = regionsOf(cluster).filter(
    ({ replicas, members }) => replicas && members.some(({ partitions }) => partitions),
  );
  if (!layout || !holding.length) return undefined;
  const others = holding.filter(({ name }) => name !== here);
  const lost = others.filter(({ name, members }) => isCutOff(cluster, links, name) || members.every(isDown));
  const reached = holding.filter((region) => !lost.includes(region)).flatMap(({ members }) => members);
  const up = new Set(reached.filter((member) => !isDown(member)).map(({ node }) => node));
  const withoutMajority = (/** @type {(node: string) => boolean} */ counts) =>
    layout.partitions
      .map(({ nodes }) => nodes.filter(counts))
      .filter((nodes) => 2 * nodes.filter((node) => up.has(node)).length <= nodes.length).length;

  const home = holding.find(({ name }) => name === here) ?? holding[0];
  const local = new Set(home.members.map(({ node }) => node));
  const failing = withoutMajority((node) => local.has(node));
  if (failing) {
    const sentence = `${count(failing)} of ${count(cluster.partitions)} partitions have no majority in ${home.name}.`;
    return {
      tone: "bad",
      sentence,
      advice: "LOCAL_QUORUM, the default level, fails for them here. Start or reconnect the nodes of that region.",
    };
  }
  if (!lost.length) return undefined;
  const alone = lost.length === others.length ? " is alone: it" : "";
  const refused = withoutMajority(() => true)
    ? "QUORUM, strict keys, consumer groups, and changes of members and users are refused."
    : "So do QUORUM and strict keys. EACH_QUORUM and ALL are refused.";
  return {
    tone: "warn",
    sentence: `${here ? `The region ${here}` : cluster.answeredBy}${alone} does not reach the region${lost.length > 1 ? "s" : ""} ${names(lost.map(({ name }) => name))}.`,
    advice: `Local reads and writes, restarts, expiry and backups go on. ${refused}`,
  };
}
