/** @import { Activity, Cluster, Health, Member } from "../api/types.js" */
/** @import { Tone } from "../ui/parts.js" */
import { names, plural } from "../ui/format.js";

/** Pulls mend a short lag by themselves. */
const LAG_MILLIS = 30_000;

/** @param {Member} member */
export const isDown = (member) => member.health === "DEAD" || member.health === "LEFT";

/** @param {Cluster} cluster */
export const movingIn = (cluster) => (cluster.partitionsJoining ?? 0) + (cluster.partitionsLeaving ?? 0);

/** @type {Record<Health["standing"], Tone>} */
const TONES = {
  STANDING_UNSPECIFIED: "plain",
  STANDING_FORMING: "warn",
  STANDING_UNAVAILABLE: "bad",
  STANDING_DEGRADED: "warn",
  STANDING_WHOLE: "good",
};

/**
 * Lays out the verdict of the node: its first sentence is the headline.
 * @param {Health} health
 * @returns {{tone: Tone, sentence: string, advice: string}}
 */
export function verdictOf({ standing, verdict, warning }) {
  const [sentence, ...rest] = verdict.split(/(?<=\.) /);
  const tone = standing === "STANDING_WHOLE" && warning ? "warn" : TONES[standing];
  return { tone, sentence, advice: [...rest, warning].join(" ").trim() };
}

/**
 * What an operator should also know. None of it changes what the cluster can serve.
 * @param {Cluster} cluster
 * @param {Activity} [activity]
 * @returns {string[]}
 */
export function remarksOn(cluster, activity) {
  const remarks = cluster.mismatches
    .slice(0, 1)
    .map(({ address, foundNode }) => `The wrong node, ${foundNode}, answers at ${address}. Check its --advertise.`);
  for (const { topic, text } of activity?.advice ?? []) {
    if (topic !== "ADVICE_TOPIC_BEFORE_GROWTH") remarks.push(text);
  }
  if (movingIn(cluster)) {
    return [...remarks, `The cluster moves ${plural(movingIn(cluster), "partition")}. Cluster shows the progress.`];
  }
  const behind = (activity?.nodes ?? [])
    .filter(({ state, lag }) => state !== "ACTIVITY_STATE_DOWN" && lag?.known && Number(lag.oldestMillis) > LAG_MILLIS)
    .map(({ node }) => node);
  if (behind.length) {
    remarks.push(`${some(behind)} ${behind.length === 1 ? "lags" : "lag"} behind, so reads at ONE can be outdated.`);
  }
  return remarks;
}

/** @param {string[]} nodes */
function some(nodes) {
  return names(nodes.length > 4 ? [...nodes.slice(0, 3), `${nodes.length - 3} more`] : nodes);
}
