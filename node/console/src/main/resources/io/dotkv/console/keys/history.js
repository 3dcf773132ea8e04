/** @import { Bytes } from "../api/bytes.js" */
/** @import { Line } from "./changes.js" */
/** @import { Target } from "./store.js" */
import { h } from "preact";
import { useState } from "preact/hooks";
import { toField, valueOf } from "../api/bytes.js";
import { get, watch } from "../api/client.js";
import { Problem } from "../api/problem.js";
import { ValueView } from "../ui/bytes-view.js";
import { plural } from "../ui/format.js";
import { useLoad } from "../ui/load.js";
import { empty, grid, hint, note, shown } from "../ui/parts.js";
import { button, code, div, h3, p, span } from "../ui/tags.js";
import { kindBadge, lineOf, summaryOf } from "./changes.js";

const KEPT = 100;
const PATIENCE_MILLIS = 10_000;

/** @param {{target: Target}} props */
export function History({ target }) {
  const loaded = useLoad((signal) => readHistory(target.key, signal), []);
  const [millis, setMillis] = useState(0);
  if (loaded.problem?.reason === "NO_HISTORY") {
    const how = hint("Nodes that run with ", code("--retain PREFIX=7d"), " keep every write under that prefix.");
    return empty("No history is kept for this key", how);
  }
  const instant = (/** @type {number} */ at) => new Date(at).toLocaleString("en-GB");
  const row = (/** @type {Line} */ line) => [
    span({ class: "nowrap" }, instant(line.millis)),
    kindBadge(line),
    span({ class: "data" }, line.text),
    line.kind === "WRITTEN" && button({ class: "small", onClick: () => setMillis(line.millis) }, "Show"),
  ];
  return shown(loaded, ({ lines, total, complete }) => [
    !complete && note("warn", p("This is only a part: the history is long, or waits for a node that is down.")),
    millis > 0 && div({ class: "stack tight" }, h3(`As of ${instant(millis)}`), h(Past, { target, millis })),
    lines.length ? grid("History", ["Time", "Change", "Contents", ""], lines.map(row)) : empty("No write is kept"),
    div(
      { class: "row spread" },
      hint(total > lines.length ? `The last ${lines.length} of ${plural(total, "change")}` : plural(total, "change")),
      button({ onClick: loaded.reload }, "Refresh"),
    ),
  ]);
}

/** @param {{target: Target, millis: number}} props */
function Past({ target, millis }) {
  const query = { ...toField("key", target.key), time: new Date(millis).toISOString() };
  const loaded = useLoad((signal) => get("/v1/history", query, signal), [millis]);
  return shown(loaded, ({ content }) =>
    (content?.register?.values.map(valueOf) ?? [summaryOf(content)]).map((bytes) => h(ValueView, { bytes })),
  );
}

/**
 * The newest changes of a key, newest first.
 * @param {Bytes} key
 * @param {AbortSignal} signal
 */
async function readHistory(key, signal) {
  const patience = AbortSignal.timeout(PATIENCE_MILLIS);
  const query = { ...toField("key", key), fromBeginning: true, untilCaughtUp: true, elements: true };
  const seen = new Set();
  let lines = /** @type {Line[]} */ ([]);
  try {
    for await (const { changes } of watch({ ...query, mode: "EVENTS" }, AbortSignal.any([signal, patience]))) {
      // An event can be delivered twice.
      const fresh = changes.filter(({ id }) => !id || (!seen.has(id) && seen.add(id)));
      lines = [...fresh.map(lineOf).reverse(), ...lines].sort((a, b) => b.millis - a.millis).slice(0, KEPT);
    }
  } catch (error) {
    if (!patience.aborted) throw Problem.of(error);
  }
  return { lines, total: seen.size, complete: !patience.aborted };
}
