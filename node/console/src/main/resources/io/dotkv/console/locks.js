/** @import { Params } from "./app/route.js" */
import { h } from "preact";
import { escaped } from "./api/bytes.js";
import { get } from "./api/client.js";
import { prefixIn, PrefixSearch } from "./app/prefix.js";
import { useSession } from "./app/session.js";
import { inline } from "./ui/bytes-view.js";
import { count } from "./ui/format.js";
import { usePages } from "./ui/load.js";
import { empty, grid, hint, pageHead, pager, shown } from "./ui/parts.js";
import { code, div } from "./ui/tags.js";

/** Each page asks a majority of every partition. */
const POLL_MILLIS = 5000;

/** @param {{params: Params}} props */
export function Locks({ params }) {
  const { writable } = useSession().access;
  const bytes = prefixIn(params, writable);
  const prefix = typeof bytes === "string" ? bytes : escaped(bytes);
  const pages = usePages(
    async (pageToken, signal) => {
      const { locks, nextPageToken } = await get("/v1/locks", { prefix, pageToken }, signal);
      return { items: locks, nextPageToken };
    },
    [prefix],
    { every: POLL_MILLIS },
  );
  return div(
    { class: "stack wide" },
    pageHead("Locks", "Who holds which lock or leads which election. A lock is free again when its lease ends."),
    div(
      { class: "card stack" },
      h(PrefixSearch, { view: "locks", params, granted: writable, again: pages.reload }),
      shown(pages, ({ items }) =>
        items.length
          ? grid(
              "Locks",
              ["Lock", "Held by", "#Fencing token", "#Waiting"],
              items.map(({ name, holders, waiters }) => [
                inline(name),
                holders.map((holder) => div(holder.value ? inline(holder.value) : hint("a holder without a value"))),
                holders.map((holder) => div({ class: "data nowrap" }, holder.token)),
                count(waiters),
              ]),
            )
          : empty(
              pages.next ? "None so far" : "No lock is held",
              hint("Try ", code("dotkv lock nightly -- sleep 60"), "."),
            ),
      ),
      pager(pages),
    ),
  );
}
