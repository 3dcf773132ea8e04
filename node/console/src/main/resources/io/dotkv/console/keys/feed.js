/** @import { Bytes } from "../api/bytes.js" */
/** @import { Params } from "../app/route.js" */
/** @import { Line } from "./changes.js" */
import { h } from "preact";
import { useEffect, useState } from "preact/hooks";
import { escaped, toField } from "../api/bytes.js";
import { watch } from "../api/client.js";
import { Problem } from "../api/problem.js";
import { prefixIn, PrefixSearch } from "../app/prefix.js";
import { link } from "../app/route.js";
import { useSession } from "../app/session.js";
import { inline } from "../ui/bytes-view.js";
import { clock, plural } from "../ui/format.js";
import { POLL_MILLIS, useVisible } from "../ui/load.js";
import { badge, empty, grid, hint, note } from "../ui/parts.js";
import { a, button, div, p, section, span } from "../ui/tags.js";
import { kindBadge, lineOf } from "./changes.js";

const KEPT = 100;
/** Nobody reads more, so the feed then skips to the present, and spares the node. */
const CHANGES_PER_SECOND = 500;
const DRAW_MILLIS = 250;

/** @param {{params: Params}} props */
export function Feed({ params }) {
  const { readable } = useSession().access;
  const prefix = prefixIn(params, readable);
  return section(
    { class: "card stack", "aria-label": "Live feed" },
    h(PrefixSearch, { view: "keys", params, granted: readable }),
    h(Lines, { key: escaped(prefix), prefix }),
  );
}

/** @param {{prefix: Bytes}} props */
function Lines({ prefix }) {
  const [lines, setLines] = useState(/** @type {Line[]} */ ([]));
  const [status, setStatus] = useState({ live: false, trouble: "" });
  const [paused, setPaused] = useState(false);
  const running = useVisible() && !paused;
  useEffect(() => {
    if (!running) return;
    const stop = new AbortController();
    let fresh = /** @type {Line[]} */ ([]);
    const draw = setInterval(() => {
      const added = fresh;
      if (added.length) setLines((old) => [...added, ...old].slice(0, KEPT));
      fresh = [];
    }, DRAW_MILLIS);
    follow(
      prefix,
      stop.signal,
      (next) => (fresh = [...next, ...fresh].slice(0, KEPT)),
      (live, trouble) => setStatus((old) => (old.live === live && old.trouble === trouble ? old : { live, trouble })),
    );
    return () => (stop.abort(), clearInterval(draw), setStatus({ live: false, trouble: "" }));
  }, [running]);

  const row = (/** @type {Line} */ line) => [
    span({ class: "hint nowrap" }, clock(line.millis)),
    line.key && a({ href: link("keys", { key: escaped(line.key), prefix: escaped(prefix) }) }, inline(line.key)),
    kindBadge(line),
    span({ class: "data" }, line.text),
  ];
  return div(
    { class: "stack" },
    div(
      { class: "row spread" },
      div(
        { class: "row" },
        status.live ? badge("good", "Live") : badge("plain", paused ? "Paused" : "Connecting"),
        hint(`The last ${KEPT} changes while this page is in view. Quick writes of one key can arrive as one.`),
      ),
      button({ class: "small", onClick: () => setPaused(!paused) }, paused ? "Resume" : "Pause"),
    ),
    status.trouble && note("warn", p(status.trouble)),
    lines.length
      ? grid("Changes", ["Seen", "Key", "Change", "Contents"], lines.map(row))
      : empty("No change yet", hint("Writes through any node appear here.")),
  );
}

/**
 * Watches until the signal, and begins again at the present after each interruption.
 * @param {Bytes} prefix
 * @param {AbortSignal} signal
 * @param {(newestFirst: Line[]) => void} deliver
 * @param {(live: boolean, trouble: string) => void} tell
 */
async function follow(prefix, signal, deliver, tell) {
  while (!signal.aborted) {
    let [allowance, since] = [CHANGES_PER_SECOND, performance.now()];
    try {
      for await (const { changes, partitionsUnavailable } of watch(
        { ...toField("prefix", prefix), elements: true },
        signal,
      )) {
        tell(
          true,
          partitionsUnavailable ? `The changes of ${plural(partitionsUnavailable, "partition")} can be late.` : "",
        );
        deliver(changes.slice(-KEPT).map(lineOf).reverse());
        const now = performance.now();
        allowance =
          Math.min(CHANGES_PER_SECOND, allowance + ((now - since) * CHANGES_PER_SECOND) / 1000) - changes.length;
        since = now;
        if (allowance < 0) break;
      }
      tell(true, "There are too many changes to show, so some are skipped. Try a longer prefix.");
    } catch (error) {
      if (!signal.aborted) tell(false, Problem.of(error).message);
    }
    if (!signal.aborted) deliver([{ kind: "RESYNC", millis: Date.now(), text: "Changes may be missing here." }]);
    await new Promise((resolve) => setTimeout(resolve, POLL_MILLIS));
  }
}
