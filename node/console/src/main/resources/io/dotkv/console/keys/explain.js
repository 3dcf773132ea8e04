/** @import { Target } from "./store.js" */
import { toField, valueOf } from "../api/bytes.js";
import { get } from "../api/client.js";
import { inline } from "../ui/bytes-view.js";
import { count, plural, size } from "../ui/format.js";
import { POLL_MILLIS, useLoad } from "../ui/load.js";
import { badge, grid, hint, note, shown } from "../ui/parts.js";
import { button, div, p } from "../ui/tags.js";

/** A larger key is explained again only on request. */
const POLLED_BYTES = 32_000;

/**
 * What each replica holds of a key.
 * @param {{target: Target}} props
 */
export function Explain({ target }) {
  const loaded = useLoad((signal) => get("/v1/explain", toField("key", target.key), signal), [], {
    every: ({ replicas }) =>
      replicas.every((r) => Number(r.valueBytes ?? 0) + 100 * (r.parts ?? 0) < POLLED_BYTES) ? POLL_MILLIS : 0,
  });
  return shown(loaded, ({ partition, replicas, values, findings, unlistedValues }) => {
    replicas.sort((a, b) => a.node.localeCompare(b.node, "en", { numeric: true }));
    const state = (/** @type {typeof replicas[0]} */ { contact, vote, trouble }) => {
      if (contact !== "REACHED") return [badge("bad", "No answer"), hint(trouble)];
      return vote === "VOTES" ? badge("good", "Answers") : badge("warn", "Catching up");
    };
    const holds = (/** @type {typeof values[0]} */ value, /** @type {string} */ node) => {
      if (value.on.includes(node)) return badge("good", "Has it");
      if (value.replacedOn.includes(node)) return badge("plain", "Replaced");
      return value.missingOn.includes(node) ? badge("warn", "Missing") : badge("plain", "Unknown");
    };
    const known = (/** @type {number | undefined} */ amount) => (amount === undefined ? "–" : count(amount));
    return [
      findings.length > 0 &&
        note(
          "info",
          findings.map((finding) => p(finding)),
        ),
      grid(
        "Replicas",
        ["Replica", "State", "#Values", "#Size", "#Elements"],
        replicas.map((r) => [
          r.node,
          state(r),
          known(r.values),
          r.valueBytes ? size(r.valueBytes) : "–",
          known(r.parts),
        ]),
      ),
      values.length > 0 &&
        grid(
          "Values at the replicas",
          ["Value", "Written on", "Dot", ...replicas.map((replica) => replica.node)],
          values.map((value) => [
            inline(valueOf(value.value ?? {}), 80),
            value.takenBy,
            inline(value.value?.dot ?? ""),
            ...replicas.map((replica) => holds(value, replica.node)),
          ]),
        ),
      div(
        { class: "row spread" },
        hint(`Partition ${partition}.`, unlistedValues ? ` Not listed: ${plural(unlistedValues, "older value")}.` : ""),
        button({ onClick: loaded.reload }, "Refresh"),
      ),
    ];
  });
}
