// The counter of `dotkv demo`. The demo's own process draws the numbers, so it outlives the node of this page.
/** @import { Demo, RegionHomes } from "../api/types.js" */
/** @import { Session } from "../app/session.js" */
import { get } from "../api/client.js";
import { useSession } from "../app/session.js";
import { brief, count } from "../ui/format.js";
import { useLoad } from "../ui/load.js";
import { card, facts, hint } from "../ui/parts.js";
import { div, span } from "../ui/tags.js";
import { demoButton } from "./demo.js";

/** @param {{regions: RegionHomes[]}} props */
export function Counter({ regions }) {
  const session = useSession();
  const counter = session.demo?.counter;
  const home = useHomeOf(counter, regions);
  if (!session.demo || !session.access.admin) return null;
  const nodes = counter?.region ? `each node of ${counter.region}` : "each node";
  return card(
    "Counter",
    counter?.running
      ? demoButton(session, "DEMO_ACTION_STOP_COUNTER")
      : demoButton(session, "DEMO_ACTION_START_COUNTER", { style: "primary" }),
    counter && figures(counter),
    counter?.running
      ? hint(
          `A client at ${nodes} draws numbers from one key. `,
          advice(session, home),
          "A request without an answer may skip a number.",
        )
      : hint("Let clients draw numbers, as with INCR. Then break their home, and see whether a number is given twice."),
  );
}

/**
 * @param {Demo["counter"]} counter
 * @param {RegionHomes[]} regions
 */
function useHomeOf(counter, regions) {
  const key = counter?.running ? counter.key : undefined;
  const load = async (/** @type {AbortSignal} */ signal) =>
    key ? (await get("/v1/explain", { key }, signal)).partition : undefined;
  // A key keeps its partition, so only a failed call is repeated.
  const partition = useLoad(load, [key], { every: () => 0 }).data ?? -1;
  const homes = regions.find(({ region }) => region === counter?.region)?.homes;
  return homes?.find(({ partitions }) => partitions.includes(partition))?.node;
}

/**
 * @param {Session} session
 * @param {string | undefined} home
 */
function advice({ cluster }, home) {
  if (!home) return "";
  return home === cluster.answeredBy
    ? `Its home is ${home}, which also serves this page: open another node by its name, and break ${home} from there. `
    : `Its home is ${home}: kill it, pause it or cut it off. `;
}

/** @param {NonNullable<Demo["counter"]>} counter */
const figures = ({ drawn, givenTwice, unanswered, longestPauseMillis }) =>
  div(
    { class: "counter" },
    facts([
      ["Numbers drawn", count(drawn)],
      ["Given twice", span({ class: Number(givenTwice) ? "failed" : undefined }, count(givenTwice))],
      ["Without an answer", count(unanswered)],
      ["Longest pause", brief(longestPauseMillis)],
    ]),
  );
