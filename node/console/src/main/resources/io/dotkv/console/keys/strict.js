/** @import { Bytes } from "../api/bytes.js" */
/** @import { Body } from "../api/types.js" */
/** @import { Target } from "./store.js" */
import { h } from "preact";
import { useState } from "preact/hooks";
import { toArray, toField, valueOf } from "../api/bytes.js";
import { post } from "../api/client.js";
import { ActionButton } from "../ui/actions.js";
import { downloadButton, inline, ValueView } from "../ui/bytes-view.js";
import { size } from "../ui/format.js";
import { useLoad } from "../ui/load.js";
import { badge, card, empty, facts, shown, when } from "../ui/parts.js";
import { button, div } from "../ui/tags.js";
import { Editor } from "./editor.js";

/** A group knows the id of a write for 60 s. */
export const STRICT_RETRY_MILLIS = 50_000;
const CHANGED = "The key has changed since it was read. Refresh it, and make your change again.";

/**
 * @param {NonNullable<Body<"/v1/batch/strict">["operations"]>[number]} operation
 * @param {string} requestId
 * @param {string} refusal what to say if its condition does not hold
 */
export async function changeStrict(operation, requestId, refusal) {
  const { result } = await post("/v1/batch/strict", { operations: [operation], requestId });
  if (result !== "APPLIED") throw new Error(refusal);
}

/**
 * A strict key. Each change is a compare-and-set on the version that the user has seen.
 * @param {{target: Target}} props
 */
export function StrictKey({ target }) {
  const key = String(target.key);
  const [editing, setEditing] = useState(/** @type {string | undefined} */ (undefined));
  const loaded = useLoad(async (signal) => {
    const [entry] = (await post("/v1/batch/strict", { operations: [{ check: { key } }] }, signal)).current;
    return {
      ...entry,
      bytes: valueOf(entry),
      version: entry.version ?? "0",
      ends: entry.ttl ? Date.now() + parseFloat(entry.ttl) * 1000 : 0,
    };
  }, []);
  const changed = () => (setEditing(undefined), loaded.reload(), target.changed());
  return card(
    inline(key, Infinity),
    badge("info", "Strict"),
    shown(loaded, ({ bytes, version, ends }) => {
      if (editing) {
        /** @type {(value: Bytes, next: string | undefined, requestId: string) => Promise<void>} */
        const save = async (value, next, requestId) => {
          const ttl = ends ? `${Math.max(1, Math.round(ends - Date.now())) / 1000}s` : undefined;
          const put = { key, ...toField("value", value), ttl: next ?? ttl, onlyIf: { version: editing } };
          await changeStrict({ put }, requestId, CHANGED).then(changed);
        };
        return h(Editor, {
          name: "Value",
          verb: "Save",
          value: () => bytes,
          expires: ends > 0,
          retryMillis: STRICT_RETRY_MILLIS,
          cancel: changed,
          save,
        });
      }
      if (version === "0") return empty("This key has no value");
      return [
        h(ValueView, { bytes }),
        facts([
          ["Size", size(toArray(bytes).length)],
          ["Version", version],
          ["Expires", ends ? when(new Date(ends).toISOString()) : "never"],
        ]),
        div(
          { class: "row" },
          target.writable && button({ onClick: () => setEditing(version) }, "Edit"),
          downloadButton(bytes),
          button({ onClick: loaded.reload }, "Refresh"),
          target.writable &&
            h(ActionButton, {
              label: "Delete",
              class: "danger",
              ask: { title: "Delete this key?", text: [inline(key), " loses its value for good."], verb: "Delete" },
              done: "Deleted",
              retryMillis: STRICT_RETRY_MILLIS,
              run: (id) => changeStrict({ delete: { key, onlyIf: { version } } }, id, CHANGED).then(changed),
            }),
        ),
      ];
    }),
  );
}
