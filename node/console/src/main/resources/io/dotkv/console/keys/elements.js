/** @import { Draft } from "../ui/bytes-field.js" */
import { h } from "preact";
import { toField } from "../api/bytes.js";
import { BytesField, bytesOf, draftOf } from "../ui/bytes-field.js";
import { field } from "../ui/parts.js";

export const KINDS = { SET: "Set", HASH: "Hash", SORTED_SET: "Sorted set", LIST: "List" };

/** @typedef {keyof typeof KINDS} Kind */
/** @typedef {{member: Draft, value: Draft, score: string}} ElementDraft */

/** @type {ElementDraft} */
export const NO_ELEMENT = { member: draftOf(""), value: draftOf(""), score: "0" };

/** @param {Kind} kind */
export const hasValue = (kind) => kind === "HASH" || kind === "LIST";
/** @param {Kind} kind */
export const memberName = (kind) => (kind === "HASH" ? "Field" : "Member");

/**
 * The fields of a form for one element of a collection.
 * @param {Kind} kind
 * @param {ElementDraft} draft
 * @param {(draft: ElementDraft) => void} change
 */
export function elementFields(kind, draft, change) {
  const part = (/** @type {string} */ name, /** @type {"member" | "value"} */ id) =>
    h(BytesField, { name, draft: draft[id], change: (next) => change({ ...draft, [id]: next }) });
  const number = { required: true, pattern: "-?(Infinity|[0-9]+(\\.[0-9]+)?(e[+\\-]?[0-9]+)?)", title: "A number" };
  return [
    kind !== "LIST" && part(memberName(kind), "member"),
    hasValue(kind) && part("Value", "value"),
    kind === "SORTED_SET" && field("Score", draft.score, (score) => change({ ...draft, score }), number),
  ];
}

/**
 * @param {Kind} kind
 * @param {ElementDraft} draft
 */
export function elementOf(kind, draft) {
  const score = Number(draft.score);
  return {
    ...(kind !== "LIST" && toField("member", bytesOf(draft.member))),
    ...(hasValue(kind) && toField("value", bytesOf(draft.value))),
    // JSON has no infinite number.
    ...(kind === "SORTED_SET" && { score: Number.isFinite(score) ? score : score > 0 ? INFINITY : NEGATIVE_INFINITY }),
  };
}

const INFINITY = /** @type {const} */ ("Infinity");
const NEGATIVE_INFINITY = /** @type {const} */ ("-Infinity");
