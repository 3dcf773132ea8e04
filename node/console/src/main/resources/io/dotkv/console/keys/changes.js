/** @import { Bytes } from "../api/bytes.js" */
/** @import { Change, Content } from "../api/types.js" */
import { fromFields, keyOf, valueOf } from "../api/bytes.js";
import { brief } from "../ui/bytes-view.js";
import { count, words } from "../ui/format.js";
import { badge } from "../ui/parts.js";

/**
 * A change without its contents, which can be large.
 * @typedef {{key?: Bytes, kind: Change["kind"], millis: number, text: string}} Line
 */

const ITEMS = 8;
const CHARACTERS = 300;

/**
 * @param {Change} change
 * @returns {Line}
 */
export function lineOf(change) {
  const { kind, element, content, time } = change;
  const name = element && (element.name ?? element.rawName) !== undefined && fromFields(element.name, element.rawName);
  return {
    key: kind === "RESYNC" ? undefined : keyOf(change),
    kind,
    millis: time ? Date.parse(time) : Date.now(),
    text: kind === "RESYNC" ? "Changes were missed here." : summaryOf(content) || (name ? brief(name) : ""),
  };
}

/**
 * Any contents in one short line.
 * @param {Content | undefined} content
 * @returns {string}
 */
export function summaryOf(content) {
  if (!content) return "";
  const { register, lastWrite, counter, flag, disableWinsFlag, map, sortedSet, list, stream, large } = content;
  const text = (/** @type {{value?: string, rawValue?: string}} */ value) => brief(valueOf(value), 120);
  const sets = [content.set, content.removeWinsSet].map(
    (set) => set && `{${some([...set.elements, ...set.rawElements.map((raw) => fromFields(undefined, raw))], brief)}}`,
  );
  const summary = [
    register && some(register.values, text, " | "),
    lastWrite && text(lastWrite),
    counter && count(counter.value),
    flag && words(flag.state),
    disableWinsFlag && words(disableWinsFlag.state),
    ...sets,
    map && `{${some(Object.entries(map.fields), ([name, inner]) => `${brief(name)}: ${summaryOf(inner)}`)}}`,
    sortedSet && `[${some(sortedSet.elements, (element) => `${text(element)}: ${element.score}`)}]`,
    list && `[${some(list.values, text)}]`,
    stream && some(stream.entries, (entry) => `${entry.id}: ${some(entry.fields, text, " ")}`),
    ...large.map((type) => `a large ${words(type)}`),
  ]
    .filter(Boolean)
    .join(", ");
  return summary.length > CHARACTERS ? `${summary.slice(0, CHARACTERS)}…` : summary;
}

/**
 * @template T
 * @param {T[]} items
 * @param {(item: T) => string} text
 */
function some(items, text, separator = ", ") {
  return [...items.slice(0, ITEMS).map((item) => text(item)), ...(items.length > ITEMS ? ["…"] : [])].join(separator);
}

/** @param {Line} line */
export function kindBadge({ kind }) {
  return badge(kind.endsWith("WRITTEN") ? "info" : kind === "RESYNC" ? "warn" : "plain", words(kind));
}
