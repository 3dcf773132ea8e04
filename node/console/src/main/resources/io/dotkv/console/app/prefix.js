/** @import { Bytes } from "../api/bytes.js" */
/** @import { Params } from "./route.js" */
import { h } from "preact";
import { useEffect, useState } from "preact/hooks";
import { escaped, startsWith, unescaped } from "../api/bytes.js";
import { ActionForm } from "../ui/actions.js";
import { BytesField, bytesOf, draftOf } from "../ui/bytes-field.js";
import { inline } from "../ui/bytes-view.js";
import { a, div, span } from "../ui/tags.js";
import { link } from "./route.js";

/**
 * A key or a prefix of an address, where it stands with escapes.
 * @param {string} param
 */
export function bytesIn(param) {
  try {
    return unescaped(param);
  } catch {
    return param;
  }
}

/**
 * The prefix of the address if it lies within a granted one, and otherwise the first of those.
 * @param {Params} params
 * @param {string[]} granted
 */
export function prefixIn(params, granted) {
  const prefix = bytesIn(params.prefix ?? "");
  return granted.some((allowed) => startsWith(prefix, allowed)) ? prefix : (granted[0] ?? "");
}

/** @param {{view: string, params: Params, granted: string[], again?: () => void}} props */
export function PrefixSearch({ view, params, granted, again }) {
  const prefix = prefixIn(params, granted);
  const [draft, setDraft] = useState(draftOf(prefix));
  useEffect(() => setDraft(draftOf(prefix)), [escaped(prefix)]);
  const to = (/** @type {Bytes} */ next) => link(view, { ...params, prefix: escaped(next) });
  const run = async () => {
    const next = bytesOf(draft);
    if (!granted.some((allowed) => startsWith(next, allowed))) throw new Error("Your roles do not cover this prefix.");
    if (escaped(next) === escaped(prefix)) again?.();
    location.hash = to(next);
  };
  return div(
    { class: "stack tight search", role: "search" },
    h(ActionForm, { label: "Search", run }, h(BytesField, { name: "Prefix", draft, change: setDraft })),
    !granted.includes("") &&
      div(
        { class: "row" },
        span({ class: "hint" }, "Your prefixes:"),
        granted.map((allowed) => a({ href: to(allowed) }, inline(allowed))),
      ),
  );
}
