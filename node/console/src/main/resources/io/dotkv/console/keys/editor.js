/** @import { Bytes } from "../api/bytes.js" */
/** @import { Draft } from "../ui/bytes-field.js" */
import { h } from "preact";
import { useState } from "preact/hooks";
import { fromArray } from "../api/bytes.js";
import { act, ActionForm } from "../ui/actions.js";
import { BytesField, bytesOf, draftOf } from "../ui/bytes-field.js";
import { size, ttlOf } from "../ui/format.js";
import { ttlField } from "../ui/parts.js";
import { div, input, label, span } from "../ui/tags.js";

/** No node accepts more, and a field of that size would stop the page. */
const FILE_BYTES = 16 << 20;

/**
 * Edits the whole of a value, which it takes once, when it opens.
 * @param {{name: string, verb: string, value: () => Bytes, expires: boolean, cancel?: () => void, retryMillis?: number,
 *   save: (value: Bytes, ttl: string | undefined, requestId: string) => Promise<void>}} props
 */
export function Editor({ name, verb, value, expires, cancel, retryMillis, save }) {
  const [draft, setDraft] = useState(() => draftOf(value(), true));
  const [ttl, setTtl] = useState("");
  const run = async (/** @type {string} */ requestId) => save(bytesOf(draft), ttlOf(ttl), requestId);
  return h(
    ActionForm,
    { label: verb, class: "stack", done: "Saved", cancel, retryMillis, run },
    h(BytesField, { name, draft, change: setDraft, multiline: true, focus: Boolean(cancel) }),
    div({ class: "fields" }, ttlField(ttl, setTtl, expires ? "as it is" : "never"), fileField(setDraft)),
  );
}

/** @param {(draft: Draft) => void} change */
export function fileField(change) {
  const read = async (/** @type {File | undefined} */ file) => {
    if (!file) return;
    if (file.size > FILE_BYTES) throw new Error(`The file has ${size(file.size)}, which is too much for a value.`);
    change(draftOf(fromArray(new Uint8Array(await file.arrayBuffer())), true));
  };
  return label(
    { class: "field" },
    span("Or take a file"),
    input({ type: "file", onChange: ({ currentTarget }) => act({ run: () => read(currentTarget.files?.[0]) }) }),
  );
}
