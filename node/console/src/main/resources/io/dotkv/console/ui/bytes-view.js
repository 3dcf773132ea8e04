/** @import { Bytes } from "../api/bytes.js" */
import { useMemo } from "preact/hooks";
import { escaped, hex, isPlain, toArray } from "../api/bytes.js";
import { size } from "./format.js";
import { hint } from "./parts.js";
import { button, div, pre, span } from "./tags.js";

const SHOWN_CHARACTERS = 16_000;
const SHOWN_BYTES = 1024;

/**
 * The beginning of some bytes, as one line of text.
 * @param {Bytes} bytes
 */
export function brief(bytes, limit = 200) {
  const start = bytes.slice(0, limit);
  return (isPlain(start) ? start : escaped(start)) + (bytes.length > limit ? "…" : "");
}

/**
 * A key, a name or a short value within a line. Escapes are marked, so they differ from text that looks like them.
 * @param {Bytes} bytes
 */
export function inline(bytes, limit = 200) {
  if (!bytes.length) return span({ class: "hint" }, "(empty)");
  const plain = isPlain(bytes.slice(0, limit));
  return span(plain ? { class: "data" } : { class: "data escaped", title: "With escapes" }, brief(bytes, limit));
}

/**
 * A value as text or as a hex dump. A large one is cut off.
 * @param {{bytes: Bytes}} props
 */
export function ValueView({ bytes }) {
  return useMemo(() => {
    const text = typeof bytes === "string" && isPlain(bytes.slice(0, SHOWN_CHARACTERS).replaceAll("\r\n", ""), true);
    const start = text ? bytes.slice(0, SHOWN_CHARACTERS) : toArray(bytes).slice(0, SHOWN_BYTES);
    const [part, all] = [toArray(start).length, toArray(bytes).length];
    return div(
      { class: "stack tight" },
      pre(
        { class: text ? "value" : "value dump", tabIndex: 0 },
        all ? (text ? String(start) : dump(toArray(start))) : span({ class: "hint" }, "(empty)"),
      ),
      part < all && hint(`This is the first ${size(part)} of ${size(all)}. Editing and downloading use all of it.`),
    );
  }, [bytes]);
}

/** @param {Uint8Array} array */
function dump(array) {
  const lines = [];
  for (let at = 0; at < array.length; at += 16) {
    const row = [...array.subarray(at, at + 16)];
    const letters = row.map((byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : "·")).join("");
    lines.push(`${at.toString(16).padStart(4, "0")}  ${row.map(hex).join(" ").padEnd(47)}  ${letters}`);
  }
  return lines.join("\n");
}

/** @param {Bytes} bytes */
export const downloadButton = (bytes) => button({ type: "button", onClick: () => download(bytes) }, "Download");

/** @param {Bytes} bytes */
function download(bytes) {
  // With this type a browser saves the value, and never shows it as a page of the console's origin.
  const href = URL.createObjectURL(new Blob([toArray(bytes)], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: "value.bin" }).click();
  URL.revokeObjectURL(href);
}
