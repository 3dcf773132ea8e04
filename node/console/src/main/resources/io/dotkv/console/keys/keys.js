/** @import { Consistency } from "../api/types.js" */
/** @import { Params } from "../app/route.js" */
import { h } from "preact";
import { useState } from "preact/hooks";
import { escaped, keyOf, toField } from "../api/bytes.js";
import { get } from "../api/client.js";
import { bytesIn, prefixIn, PrefixSearch } from "../app/prefix.js";
import { link } from "../app/route.js";
import { useSession } from "../app/session.js";
import { inline } from "../ui/bytes-view.js";
import { usePages } from "../ui/load.js";
import { choice, empty, hint, pageHead, pager, shown, tabs } from "../ui/parts.js";
import { a, button, div, li, section, ul } from "../ui/tags.js";
import { Feed } from "./feed.js";
import { KeyView } from "./key.js";
import { NewKey } from "./new-key.js";
import { StrictKey } from "./strict.js";

/** @typedef {{reads: Consistency, writes: Consistency}} Levels */

const PAGE_SIZE = 20;
const LEVELS = /** @type {const} */ (["ONE", "TWO", "QUORUM", "LOCAL_QUORUM", "ALL"]);
const SPACES = { "": "Keys", strict: "Strict keys", feed: "Live feed" };

/** The choice outlasts a visit to another view. */
let chosen = /** @type {Levels} */ ({ reads: "QUORUM", writes: "QUORUM" });

/** @param {{params: Params}} props */
export function Keys({ params }) {
  const { access } = useSession();
  const [levels, setLevels] = useState(chosen);
  const choose = (/** @type {Partial<Levels>} */ next) => setLevels((chosen = { ...levels, ...next }));
  const space = params.in ?? "";
  const reader = access.readable.length > 0;
  const links = Object.entries(SPACES).map(([id, label]) => {
    return { label, href: link("keys", { in: id, prefix: params.prefix }), current: id === space };
  });
  return div(
    { class: "stack wide" },
    pageHead(
      "Keys",
      "Find, read and change what the cluster stores.",
      !space && reader && choice("Read at", levels.reads, (reads) => choose({ reads }), LEVELS),
      !space && access.writable.length > 0 && choice("Write at", levels.writes, (writes) => choose({ writes }), LEVELS),
    ),
    reader && tabs("Kinds of keys", links),
    space === "feed" && reader ? h(Feed, { params }) : h(Browser, { params, levels, choose }),
  );
}

/** @param {{params: Params, levels: Levels, choose: (levels: Partial<Levels>) => void}} props */
function Browser({ params, levels, choose }) {
  const { access } = useSession();
  const strict = params.in === "strict";
  const reader = access.readable.length > 0;
  const prefix = prefixIn(params, access.readable);
  const pages = usePages(
    async (pageToken, signal) => {
      if (!reader) return { items: [], nextPageToken: "" };
      const page = { pageToken, pageSize: PAGE_SIZE, keysOnly: true };
      const { entries, nextPageToken } = await (strict
        ? get("/v1/strict", { ...page, prefix: typeof prefix === "string" ? prefix : escaped(prefix) }, signal)
        : get("/v1/keys", { ...page, ...toField("prefix", prefix), consistency: levels.reads }, signal));
      return { items: entries.map(keyOf), nextPageToken };
    },
    [strict, escaped(prefix), levels.reads],
  );
  const here = { in: params.in, prefix: params.prefix };
  const weaker =
    !strict &&
    levels.reads !== "ONE" &&
    button({ class: "small", onClick: () => choose({ reads: "ONE", writes: "ONE" }) }, "Read and write at ONE");
  const creating = (params.new || !reader) && access.writable.length > 0;

  const detail = () => {
    if (creating) return h(NewKey, { key: params.in, params, levels, prefix, created: pages.reload });
    if (!params.key) return div({ class: "card" }, empty("No key is open", hint("Choose one from the list.")));
    const key = bytesIn(params.key);
    if (!access.reads(key)) return div({ class: "card" }, empty("Your roles do not allow reading this key"));
    const target = { key, ...levels, writable: access.writes(key), changed: pages.reload };
    return strict ? h(StrictKey, { key: params.key, target }) : h(KeyView, { key: params.key, target, params, weaker });
  };
  if (!reader) return detail();

  const item = (/** @type {import("../api/bytes.js").Bytes} */ key) => {
    const id = escaped(key);
    return li(
      a({ href: link("keys", { ...here, key: id, tab: params.tab }), "aria-current": id === params.key }, inline(key)),
    );
  };
  return div(
    { class: `browser ${creating || params.key ? "has-detail" : ""}` },
    section(
      { class: "card stack list", "aria-label": "List of keys" },
      access.writable.length > 0 &&
        a({ class: "button primary", href: link("keys", { ...here, new: "1" }) }, "New key"),
      h(PrefixSearch, { view: "keys", params, granted: access.readable, again: pages.reload }),
      shown(
        pages,
        ({ items }) =>
          items.length
            ? ul({ class: "keys" }, items.map(item))
            : empty(pages.next ? "None so far" : "No keys", prefix.length > 0 && hint("with this prefix")),
        weaker,
      ),
      pager(pages),
    ),
    div({ class: "stack detail" }, a({ class: "back", href: link("keys", here) }, "← All keys"), detail()),
  );
}
