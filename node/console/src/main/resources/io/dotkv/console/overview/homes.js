/** @import { RegionHomes } from "../api/types.js" */
import { brief, count, plural } from "../ui/format.js";
import { badge, card, facts, grid, hint, when } from "../ui/parts.js";
import { details, div, h3, summary } from "../ui/tags.js";

const OPEN_CHANGES = 5;

/**
 * Which nodes run the commands, and the latest changes of that.
 * @param {RegionHomes[]} regions
 */
export const homesCard = (regions) =>
  regions.length > 0 &&
  card(
    "Homes",
    hint("The home of a partition runs its commands, such as INCR. Puts and gets need none."),
    regions.map(ofRegion),
  );

/** @param {RegionHomes} homes */
function ofRegion({ region, homes, partitionsVacant, partitionsUnknown, changes }) {
  const subject = region ? `the homes of ${region}` : "the homes";
  const earlier = changes.slice(OPEN_CHANGES);
  return div(
    { key: region, class: "homes stack tight" },
    region && h3(`For the clients in ${region}`),
    homes.length > 0 && facts(homes.map(({ node, partitions }) => [node, plural(partitions.length, "partition")])),
    partitionsVacant > 0 && hint(`The next command chooses the home of ${plural(partitionsVacant, "partition")}.`),
    partitionsUnknown > 0 &&
      hint(`The home of ${plural(partitionsUnknown, "partition")} is unknown, because too few nodes answer.`),
    changes.length > 0 && changeList(`Changes of ${subject}`, changes.slice(0, OPEN_CHANGES)),
    earlier.length > 0 &&
      details(summary(plural(earlier.length, "earlier change")), changeList(`Earlier changes of ${subject}`, earlier)),
  );
}

/**
 * @param {string} name
 * @param {RegionHomes["changes"]} changes
 */
const changeList = (name, changes) =>
  grid(
    name,
    ["When", "From", "To", "Change", "#Partitions", "#Commands waited"],
    changes.map(({ seenAt, fromNode, toNode, handover, partitions, waitedMillis }) => [
      seenAt && when(seenAt),
      fromNode,
      toNode,
      handover ? badge("info", "Handover") : badge("warn", "Takeover"),
      count(partitions.length),
      brief(waitedMillis),
    ]),
  );

/**
 * @param {RegionHomes[]} regions
 * @param {string} name
 */
export const homeBadge = (regions, name) =>
  regions.some(({ homes }) => homes.some(({ node }) => node === name)) && badge("info", "Home");
