/** @import { Target } from "./store.js" */
import { h } from "preact";
import { useState } from "preact/hooks";
import { fromFields, toField, valueOf } from "../api/bytes.js";
import { get, post } from "../api/client.js";
import { ActionForm } from "../ui/actions.js";
import { bytesOf } from "../ui/bytes-field.js";
import { inline } from "../ui/bytes-view.js";
import { count } from "../ui/format.js";
import { useLoad, usePages } from "../ui/load.js";
import { grid, hint, pager, shown, when } from "../ui/parts.js";
import { div, h3, section } from "../ui/tags.js";
import { removeButton } from "./collection.js";
import { elementFields, NO_ELEMENT } from "./elements.js";
import { writeOf } from "./store.js";

const PAGE_SIZE = 20;
const FIELDS = 20;
const GROUP_COLUMNS = ["Group", "#Consumers", "#Pending", "Delivered up to"];

/** @param {{name?: string, rawName?: string}} message */
const named = (message) => inline(fromFields(message.name, message.rawName));

/**
 * The entries of a stream from the newest, page by page, and its consumer groups.
 * @param {{target: Target, about?: {size?: string, expiresAt?: string}, version: number}} props
 */
export function Stream({ target, about, version }) {
  const [draft, setDraft] = useState(NO_ELEMENT);
  const read = { ...toField("key", target.key), consistency: target.reads };
  const fresh = { version: `${version} ${about?.size}` };
  const pages = usePages(
    async (pageToken, signal) => {
      const page = { pageToken, pageSize: PAGE_SIZE, reverse: true };
      const { elements, nextPageToken } = await get(
        "/v1/collections/scan",
        { ...read, ...page, kind: "STREAM" },
        signal,
      );
      return { items: elements.flatMap((element) => element.entry ?? []), nextPageToken };
    },
    [target.reads],
    fresh,
  );
  const listed = useLoad((signal) => get("/v1/collections/groups", read, signal), [target.reads], fresh);
  const append = async (/** @type {string} */ requestId) => {
    const field = { ...toField("name", bytesOf(draft.member)), ...toField("value", bytesOf(draft.value)) };
    await post("/v1/collections/append", { ...writeOf(target, requestId), fields: [field] });
    setDraft(NO_ELEMENT);
    target.changed();
  };
  return section(
    { class: "stack" },
    div(
      { class: "row spread" },
      h3("Stream"),
      about &&
        hint(
          count(about.size),
          about.size === "1" ? " entry" : " entries",
          about.expiresAt && [", expires ", when(about.expiresAt)],
        ),
    ),
    shown(pages, ({ items }) =>
      grid(
        "Entries",
        ["Id", "Fields", ...(target.writable ? [""] : [])],
        items.map(({ id, fields }) => [
          id,
          div(
            fields.slice(0, FIELDS).map((field) => div(named(field), ": ", inline(valueOf(field)))),
            fields.length > FIELDS && hint(`and ${count(fields.length - FIELDS)} more`),
          ),
          ...(target.writable ? [div({ class: "row end" }, removeButton(target, "STREAM", id))] : []),
        ]),
      ),
    ),
    pager(pages),
    target.writable &&
      h(
        ActionForm,
        { label: "Append", done: "Saved", once: true, run: append },
        elementFields("HASH", draft, setDraft),
      ),
    shown(
      listed,
      ({ groups }) =>
        groups.length > 0 &&
        grid(
          "Consumer groups",
          GROUP_COLUMNS,
          groups.map((group) => [named(group), count(group.consumers), count(group.pending), group.lastDeliveredId]),
        ),
    ),
  );
}
