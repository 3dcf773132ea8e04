/** @import { Bytes } from "../api/bytes.js" */
/** @import { PlainValues } from "../api/types.js" */
/** @import { Target } from "./store.js" */
import { h } from "preact";
import { useMemo, useState } from "preact/hooks";
import { toArray, toField, valueOf } from "../api/bytes.js";
import { useSession } from "../app/session.js";
import { downloadButton, ValueView } from "../ui/bytes-view.js";
import { plural, size } from "../ui/format.js";
import { facts, note, when } from "../ui/parts.js";
import { button, div, li, p, strong, ul } from "../ui/tags.js";
import { Editor } from "./editor.js";
import { latest, put, writeOf } from "./store.js";

/**
 * An edit: the values that it replaces, and the one from which it starts.
 * @typedef {{seen: PlainValues, from: number}} Edit
 */

/** @param {PlainValues} plain */
const dotsOf = (plain) => plain.values.map((value) => value.dot).join();

/**
 * The plain value of a key, or its siblings side by side.
 * @param {{target: Target, plain: PlainValues}} props
 */
export function Values({ target, plain }) {
  const { cluster } = useSession();
  const [begun, setBegun] = useState(/** @type {Edit | undefined} */ (undefined));
  const values = useMemo(() => plain.values.map((value) => ({ ...value, bytes: valueOf(value) })), [plain]);
  const siblings = values.length > 1;
  const open = (/** @type {number} */ from) => setBegun({ seen: plain, from });
  // The form for siblings follows the key until the user types. From then on it keeps its text and its context.
  const edit = begun ?? (siblings && target.writable ? { seen: plain, from: 0 } : undefined);

  const writer = (/** @type {string} */ dot) =>
    [...cluster.members, ...cluster.departed].find((node) => node.number === parseInt(dot))?.node ?? dot;
  const shownValues = values.map(({ bytes, dot, writtenAt, expiresAt }, i) =>
    li(
      { key: dot, class: "stack" },
      h(ValueView, { bytes }),
      facts([
        ["Size", size(toArray(bytes).length)],
        writtenAt && ["Written", [when(writtenAt), ` on ${writer(dot)}`]],
        ["Expires", expiresAt ? when(expiresAt) : "never"],
      ]),
      div(
        { class: "row" },
        target.writable && button({ onClick: () => open(i) }, siblings ? "Start from this" : "Edit"),
        downloadButton(bytes),
      ),
    ),
  );
  const close = () => setBegun(undefined);
  return div(
    { class: "stack" },
    siblings &&
      note(
        "warn",
        p(strong(`${values.length} siblings. `), "They were written without knowing of each other, so all were kept."),
      ),
    plain.leftOut.length > 0 &&
      note("warn", p(`${plural(plain.leftOut.length, "more sibling")} did not fit. They stay when you merge these.`)),
    (siblings || !edit) && values.length > 0 && ul({ class: siblings ? "siblings" : "" }, shownValues),
    !values.length && !edit && target.writable && div(button({ onClick: () => open(0) }, "Write a value")),
    edit &&
      dotsOf(edit.seen) !== dotsOf(plain) &&
      note(
        "info",
        p("The key has changed since you began. If you save, what is new stays as a sibling."),
        button({ class: "small", onClick: close }, "Discard my text"),
      ),
    edit && div({ class: "editor", onInput: () => setBegun(edit) }, editor(target, edit, plain, close)),
  );
}

/**
 * @param {Target} target
 * @param {Edit} edit
 * @param {PlainValues} now
 * @param {() => void} close
 */
function editor(target, { seen, from }, now, close) {
  const start = seen.values.at(from);
  const merging = seen.values.length > 1;
  // The new value lives as long as the longest of those that it replaces. Their expiry may have changed meanwhile.
  const replaced = seen.values.map((value) => now.values.find(({ dot }) => dot === value.dot) ?? value);
  const expiresAt = latest(replaced.map((value) => value.expiresAt));
  /** @type {(value: Bytes, ttl: string | undefined, requestId: string) => Promise<void>} */
  const save = async (value, ttl, requestId) => {
    const expiry = ttl ? { ttl } : { expiresAt };
    await put({ ...writeOf(target, requestId), ...toField("value", value), ...expiry, context: seen.context });
    close();
    target.changed();
  };
  return h(Editor, {
    key: `${dotsOf(seen)} ${from}`,
    name: merging ? "Merged value" : "Value",
    verb: merging ? `Merge ${seen.values.length} siblings` : "Save",
    value: () => (start ? valueOf(start) : ""),
    expires: Boolean(expiresAt),
    cancel: merging ? undefined : close,
    save,
  });
}
