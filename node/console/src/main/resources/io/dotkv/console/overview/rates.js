/** @import { Activity } from "../api/types.js" */

/**
 * What the cluster did between two answers. Rates are per second, and latencies in milliseconds.
 * @typedef {Record<"reads" | "writes" | "failures" | "p50" | "p99", number | null>} Rates
 */

/** @type {Rates} */
export const NO_RATES = { reads: null, writes: null, failures: null, p50: null, p99: null };

/**
 * Sums over the nodes that are in both answers, and have not restarted in between.
 * @param {Activity} before
 * @param {Activity} after
 * @returns {Rates | undefined} nothing if there is no such node
 */
export function ratesBetween(before, after) {
  const earlier = new Map(before.nodes.map((node) => [node.node, node.requests]));
  const steps = after.nodes.flatMap(({ node, requests: now }) => {
    const then = earlier.get(node);
    const seconds = (Number(now?.uptimeMillis) - Number(then?.uptimeMillis)) / 1000;
    return now && then && seconds > 0 ? [{ now, then, seconds }] : [];
  });
  if (!steps.length) return undefined;
  const sum = (/** @type {(step: typeof steps[0]) => number} */ of) =>
    steps.reduce((total, step) => total + Math.max(0, of(step) || 0), 0);
  const rate = (/** @type {"reads" | "writes" | "failures"} */ name) =>
    sum(({ now, then, seconds }) => (Number(now[name]) - Number(then[name])) / seconds);
  const bounds = after.latencyBoundsMicros;
  const counts = [...bounds, Infinity].map((_, i) =>
    sum(({ now, then }) => Number(now.latencyCounts[i]) - Number(then.latencyCounts[i])),
  );
  return {
    reads: rate("reads"),
    writes: rate("writes"),
    failures: rate("failures"),
    p50: quantile(0.5, bounds, counts),
    p99: quantile(0.99, bounds, counts),
  };
}

/**
 * Interpolates within a bucket, as Prometheus does.
 * @param {number} share
 * @param {number[]} bounds in microseconds
 * @param {number[]} counts
 */
function quantile(share, bounds, counts) {
  let rank = share * counts.reduce((a, b) => a + b, 0);
  for (const [i, count] of counts.entries()) {
    if (count && rank <= count) {
      const low = bounds[i - 1] ?? 0;
      return (low + (((bounds[i] ?? low) - low) * rank) / count) / 1000;
    }
    rank -= count;
  }
  return null;
}
