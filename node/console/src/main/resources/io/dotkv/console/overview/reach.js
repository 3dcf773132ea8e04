// What the regions of a cluster are, and which of them the node of the console reaches. Pure functions.
/** @import { Cluster, Member, RegionLink } from "../api/types.js" */
import { count, duration } from "../ui/format.js";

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
