// A browser changes the line ends in a field, and a field cannot hold binary data. Such bytes are edited with escapes.
/** @import { Bytes } from "../api/bytes.js" */
import { useId } from "preact/hooks";
import { escaped, isPlain, unescaped } from "../api/bytes.js";
import { act } from "./actions.js";
import { button, div, input, label, p, textarea } from "./tags.js";

/** @typedef {{text: string, escapes: boolean}} Draft */

/** To wrap more would make typing slow. */
const WRAPPED_CHARACTERS = 100_000;

/**
 * @param {Bytes} bytes
 * @returns {Draft}
 */
export function draftOf(bytes, multiline = false) {
  return isPlain(bytes, multiline)
    ? { text: bytes, escapes: false }
    : { text: escaped(bytes, multiline), escapes: true };
}

/**
 * Throws if an escape is invalid.
 * @param {Draft} draft
 */
export const bytesOf = (draft) => (draft.escapes ? unescaped(draft.text) : draft.text);

/**
 * @param {{name: string, draft: Draft, change: (draft: Draft) => void, multiline?: boolean, required?: boolean,
 *   placeholder?: string, focus?: boolean}} props
 */
export function BytesField({ name, draft, change, multiline = false, required, placeholder, focus }) {
  const id = useId();
  const toggle = async () => {
    if (!draft.escapes) return change({ text: escaped(draft.text, multiline), escapes: true });
    const plain = draftOf(bytesOf(draft), multiline);
    if (plain.escapes) throw new Error("These bytes are not plain text, so they can only be edited with escapes.");
    change(plain);
  };
  const common = {
    id,
    required,
    placeholder,
    class: "data",
    value: draft.text,
    spellcheck: false,
    autocomplete: "off",
    ref: focus ? focusOnce : undefined,
    onInput: (/** @type {{currentTarget: {value: string}}} */ e) => change({ ...draft, text: e.currentTarget.value }),
  };
  return div(
    { class: "field bytes" },
    label({ for: id }, name),
    multiline
      ? textarea({ ...common, rows: 6, wrap: draft.text.length > WRAPPED_CHARACTERS ? "off" : "soft" })
      : input(common),
    button(
      {
        type: "button",
        class: "escapes",
        title: "Write any bytes with \\xNN, \\n, \\r, \\t and \\\\",
        "aria-pressed": draft.escapes,
        onClick: () => act({ run: toggle }),
      },
      "\\x escapes",
    ),
    multiline && draft.escapes && p({ class: "hint" }, "\\xNN is a byte, \\r a carriage return, and \\\\ a backslash."),
  );
}

/** @param {HTMLElement | null} element */
function focusOnce(element) {
  element?.focus();
}
