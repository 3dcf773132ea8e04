/** @import { Answer } from "./api/types.js" */
import { h } from "preact";
import { fromFields } from "./api/bytes.js";
import { get, remove } from "./api/client.js";
import { useSession } from "./app/session.js";
import { ActionButton } from "./ui/actions.js";
import { brief, inline } from "./ui/bytes-view.js";
import { count, plural, words } from "./ui/format.js";
import { usePages } from "./ui/load.js";
import { badge, empty, grid, hint, pageHead, pager, shown, when } from "./ui/parts.js";
import { code, div, span } from "./ui/tags.js";

/** @typedef {Answer<"/v1/groups", "get">["groups"][number]} Group */

/** Each page asks a majority of every partition. */
const POLL_MILLIS = 5000;
const COLUMNS = ["Group", "Behind", "Watches", "Owner", "Members", "Committed up to", ""];

export function Groups() {
  const { access } = useSession();
  const pages = usePages(
    async (pageToken, signal) => {
      const { groups, nextPageToken } = await get("/v1/groups", { pageToken, pageSize: 50 }, signal);
      return { items: groups, nextPageToken };
    },
    [],
    { every: POLL_MILLIS },
  );
  const row = (/** @type {Group} */ group) => [
    inline(group.name),
    behind(group),
    watched(group),
    group.owner ? inline(group.owner) : "–",
    count(group.members),
    group.lastCommit && group.committedUpTo ? when(group.committedUpTo) : group.lastCommit ? "unknown" : "no commit",
    access.writes(group.name) &&
      h(ActionButton, {
        label: "Delete",
        name: `Delete ${brief(group.name)}`,
        class: "small danger",
        ask: {
          title: "Delete this group?",
          text: [inline(group.name), " loses its positions for good. Stop its members first."],
          verb: "Delete",
        },
        done: "Deleted",
        run: () => remove("/v1/groups", { group: group.name }).then(pages.reload),
      }),
  ];
  return div(
    { class: "stack wide" },
    pageHead("Consumer groups", "Who follows the changes of the cluster, and who is behind."),
    div(
      { class: "card stack" },
      shown(pages, ({ items }) =>
        items.length
          ? [
              grid("Consumer groups", COLUMNS, items.map(row)),
              hint("Writes of all keys count, so a group that keeps up can be some writes behind."),
            ]
          : empty(
              pages.next ? "None so far" : "No consumer group",
              hint("Try ", code("dotkv watch --group mailer"), "."),
            ),
      ),
      pager(pages),
    ),
  );
}

/** @param {Group} group */
function watched({ watches }) {
  if (!watches) return "unknown";
  const prefix = fromFields(watches.prefix, watches.rawPrefix);
  const mode = watches.strict ? "strict keys" : watches.mode === "MODE_UNSPECIFIED" ? "states" : words(watches.mode);
  return [prefix.length ? [inline(prefix), !watches.exact && "…"] : "all keys", span({ class: "hint" }, ` (${mode})`)];
}

/** @param {Group} group */
function behind({ eventsBehind, partitionsBehind, partitions, partitionsUnknown }) {
  return div(
    { class: "row behind" },
    partitionsBehind > 0 &&
      `${plural(eventsBehind, "write")} in ${count(partitionsBehind)} of ${count(partitions)} partitions`,
    partitionsUnknown > 0 && badge("warn", `${plural(partitionsUnknown, "partition")} unknown`),
    !partitionsBehind && !partitionsUnknown && badge("good", "Caught up"),
  );
}
