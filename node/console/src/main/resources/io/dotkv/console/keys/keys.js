/** @import { Consistency } from "../api/types.js" */
/** @import { Params } from "../app/route.js" */
import { h } from "preact";
import { useState } from "preact/hooks";
import { escaped, keyOf, toField } from "../api/bytes.js";
import { get } from "../api/client.js";
import { accessOf } from "../app/access.js";
import { bytesIn, prefixIn, PrefixSearch } from "../app/prefix.js";
import { link } from "../app/route.js";
import { useSession } from "../app/session.js";
import { inline } from "../ui/bytes-view.js";
import { useLoad, usePages } from "../ui/load.js";
import { choice, empty, hint, note, pageHead, pager, shown, tabs } from "../ui/parts.js";
import { a, button, div, li, section, ul } from "../ui/tags.js";
import { databaseIn, DATABASES, nameOf, storedKey } from "./databases.js";
import { Feed } from "./feed.js";
import { KeyView } from "./key.js";
import { NewKey } from "./new-key.js";
import { StrictKey } from "./strict.js";

/** @typedef {{reads: Consistency, writes: Consistency}} Levels */

const PAGE_SIZE = 20;
const LEVELS = /** @type {const} */ (["ONE", "TWO", "QUORUM", "LOCAL_QUORUM", "ALL"]);
/** A request with this level leaves the choice to the node. */
const UNSET = "CONSISTENCY_UNSPECIFIED";
const SPACES = { "": "Keys", strict: "Strict keys", feed: "Live feed" };

/** The choice outlasts a visit to another view. */
let chosen = /** @type {Levels} */ ({ reads: UNSET, writes: UNSET });

/** @param {{params: Params}} props */
export function Keys({ params }) {
  const database = databaseIn(params);
  const session = useSession();
  const access = accessOf(session.access, database);
  const usual = /** @type {const} */ ([
    UNSET,
    `Default (${session.cluster.regions.length ? "LOCAL_QUORUM" : "QUORUM"})`,
  ]);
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
      !space &&
        choice("Database", String(database), (next) => (location.hash = link("keys", { database: next })), DATABASES),
      !space && reader && choice("Read at", levels.reads, (reads) => choose({ reads }), [usual, ...LEVELS]),
      !space &&
        access.writable.length > 0 &&
        choice("Write at", levels.writes, (writes) => choose({ writes }), [usual, ...LEVELS, "EACH_QUORUM"]),
    ),
    reader && tabs("Kinds of keys", links),
    space === "feed" && reader ? h(Feed, { params }) : h(Browser, { key: database, params, levels, choose }),
  );
}

/** @param {{params: Params, levels: Levels, choose: (levels: Partial<Levels>) => void}} props */
function Browser({ params, levels, choose }) {
  const database = databaseIn(params);
  const access = accessOf(useSession().access, database);
  const strict = params.in === "strict";
  const reader = access.readable.length > 0;
  const prefix = prefixIn(params, access.readable);
  const pages = usePages(
    async (pageToken, signal) => {
      if (!reader) return { items: [], nextPageToken: "" };
      const page = { pageToken, pageSize: PAGE_SIZE, keysOnly: true };
      const { entries, nextPageToken } = await (strict
        ? get("/v1/strict", { ...page, prefix: typeof prefix === "string" ? prefix : escaped(prefix) }, signal)
        : get(
            "/v1/keys",
            { ...page, ...toField("prefix", storedKey(database, prefix)), consistency: levels.reads },
            signal,
          ));
      return { items: entries.map(keyOf).map(nameOf), nextPageToken };
    },
    [strict, escaped(prefix), levels.reads],
  );
  const here = { in: params.in, database: params.database, prefix: params.prefix };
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
    const target = { key: storedKey(database, key), ...levels, writable: access.writes(key), changed: pages.reload };
    return strict ? h(StrictKey, { key: params.key, target }) : h(KeyView, { key: params.key, target, params, weaker });
  };
  if (!reader) return creating ? detail() : div({ class: "card" }, empty("Your roles cover no keys of this database"));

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
      database > 0 && h(HiddenNote, { probe: storedKey(database, prefix.length ? prefix : "?") }),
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

/** @param {{probe: import("../api/bytes.js").Bytes}} props */
function HiddenNote({ probe }) {
  const { data } = useLoad((signal) => get("/v1/collections/describe", toField("key", probe), signal), []);
  return (
    data?.hidden && note("warn", "Redis clients find the strict keys under this number, and do not see these keys.")
  );
}
