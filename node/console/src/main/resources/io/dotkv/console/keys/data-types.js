/** @import { Bytes } from "../api/bytes.js" */
/** @import { Content, FieldChange } from "../api/types.js" */
/** @import { Child } from "../ui/tags.js" */
/** @import { Kind } from "./elements.js" */
/** @import { KeyState, Target } from "./store.js" */
import { h } from "preact";
import { useState } from "preact/hooks";
import { fromFields, toBase64, toField, valueOf } from "../api/bytes.js";
import { post } from "../api/client.js";
import { ActionButton, ActionForm } from "../ui/actions.js";
import { BytesField, bytesOf, draftOf } from "../ui/bytes-field.js";
import { brief, inline } from "../ui/bytes-view.js";
import { count } from "../ui/format.js";
import { badge, field, hint, when } from "../ui/parts.js";
import { button, div, h3, li, section, span, strong, ul } from "../ui/tags.js";
import { Collection } from "./collection.js";
import { latest, writeOf } from "./store.js";
import { Stream } from "./stream.js";

/**
 * Applies a change to the key or to one field of its map. Missing where nothing may be changed.
 * @typedef {((change: FieldChange, requestId: string, expiresAt?: string) => Promise<void>) | undefined} Update
 */

const STEP = 50;
/** What the field of a hash can have. */
const HASH_FIELD = ["lastWrite", "counter", "expiries", "large"];

/**
 * The collections of a key that are read by element: the large ones, and all that hold nothing but plain elements.
 * @param {KeyState} state
 * @returns {(Kind | "STREAM")[]}
 */
function collectionsOf({ plain, content }) {
  if (!content) return [];
  const fields = [...Object.values(content.map?.fields ?? {}), ...(content.map?.rawFields.map((f) => f.content) ?? [])];
  const flat = fields.every(
    (inner) => inner?.lastWrite && Object.keys(inner).every((name) => HASH_FIELD.includes(name)),
  );
  const alone = plain.types.length === 1 && !plain.values.length;
  return plain.types.flatMap((type) => {
    if (type === "SORTED_SET" || type === "LIST" || type === "STREAM") return [type];
    if (type === "SET" && (alone || content.large.includes(type))) return [type];
    return type === "MAP" && ((alone && flat) || content.large.includes(type)) ? ["HASH"] : [];
  });
}

/**
 * Whether the key holds one collection and nothing else.
 * @param {KeyState} state
 */
export const soleCollection = (state) =>
  state.plain.types.length === 1 && !state.plain.values.length && collectionsOf(state).length === 1;

/** @param {{target: Target, state: KeyState, content: Content, version: number}} props */
export function DataTypes({ target, state, content, version }) {
  const kinds = collectionsOf(state);
  const rest = {
    ...content,
    register: undefined,
    set: kinds.includes("SET") ? undefined : content.set,
    map: kinds.includes("HASH") ? undefined : content.map,
  };
  /** @type {Update} */
  const update = (change, id, expiresAt) =>
    post("/v1/types", { ...writeOf(target, id), ...change, expiresAt }).then(target.changed);
  return div(
    { class: "stack wide" },
    kinds.map((kind) => {
      const about = state.collection?.kind === kind ? state.collection : undefined;
      if (kind === "STREAM") return h(Stream, { key: kind, target, about, version });
      return h(Collection, { key: kind, target, kind, about, version });
    }),
    parts(rest, target.writable ? update : undefined),
  );
}

/**
 * @param {Content} content
 * @param {Update} update
 * @returns {import("../ui/tags.js").Leaf[]}
 */
function parts(content, update) {
  const { counter, set, removeWinsSet, flag, disableWinsFlag, register, lastWrite, map } = content;
  const part = (/** @type {string} */ title, /** @type {string} */ type, /** @type {Child[]} */ ...children) => {
    const ends = content.expiries.flatMap((expiry) => (expiry.type === type && expiry.expiresAt) || []).sort();
    const expiry = ends.length > 0 && hint(type.endsWith("SET") ? "an element expires " : "expires ", when(ends[0]));
    return section({ class: "stack tight" }, div({ class: "row" }, h3(title), expiry), ...children);
  };
  // A change without an instant would make an expiring part permanent.
  const end = (/** @type {string} */ type) =>
    latest(content.expiries.filter((e) => e.type === type).map((e) => e.expiresAt));
  const flagPart = (/** @type {"flag" | "disableWinsFlag"} */ name, /** @type {boolean} */ on) =>
    div(
      { class: "row" },
      badge(on ? "good" : "plain", on ? "On" : "Off"),
      update &&
        h(ActionButton, {
          label: on ? "Switch off" : "Switch on",
          class: "small",
          run: (id) =>
            update(
              { [name]: on ? { disable: true } : { enable: true } },
              id,
              end(name === "flag" ? "FLAG" : "DISABLE_WINS_FLAG"),
            ),
        }),
    );
  const registerPart = (/** @type {"register" | "lastWrite"} */ name, /** @type {Bytes[]} */ values) => [
    ...values.map((value) => div(inline(value, 2000))),
    update &&
      h(Entry, {
        name: "New value",
        verb: "Set",
        run: (v, id) =>
          update({ [name]: toField("value", v) }, id, end(name === "register" ? "REGISTER" : "LAST_WRITE")),
      }),
  ];
  return [
    counter &&
      part(
        "Counter",
        "COUNTER",
        strong({ class: "figure" }, count(counter.value)),
        update && h(Addition, { update, expiresAt: end("COUNTER") }),
      ),
    set && part("Set", "SET", setPart("set", set, update)),
    removeWinsSet && part("Remove-wins set", "REMOVE_WINS_SET", setPart("removeWinsSet", removeWinsSet, update)),
    flag && part("Flag", "FLAG", flagPart("flag", flag.state === "ON")),
    disableWinsFlag &&
      part("Disable-wins flag", "DISABLE_WINS_FLAG", flagPart("disableWinsFlag", disableWinsFlag.state === "ON")),
    register && part("Register", "REGISTER", registerPart("register", register.values.map(valueOf))),
    lastWrite && part("Last-writer-wins register", "LAST_WRITE", registerPart("lastWrite", [valueOf(lastWrite)])),
    map && part("Map", "MAP", mapPart(map, update)),
  ];
}

/**
 * @param {"set" | "removeWinsSet"} name
 * @param {NonNullable<Content["set"]>} set
 * @param {Update} update
 */
function setPart(name, set, update) {
  const elements = [...set.elements, ...set.rawElements.map((raw) => fromFields(undefined, raw))];
  const item = (/** @type {Bytes} */ element) =>
    li(
      { class: "row spread" },
      inline(element),
      update && removal(element, (id) => update({ [name]: { rawRemove: [toBase64(element)] } }, id)),
    );
  return [
    h(Some, { length: elements.length, item: (i) => item(elements[i]) }),
    update &&
      h(Entry, { name: "Element", verb: "Add", run: (v, id) => update({ [name]: { rawAdd: [toBase64(v)] } }, id) }),
  ];
}

/**
 * @param {NonNullable<Content["map"]>} map
 * @param {Update} update
 */
function mapPart(map, update) {
  const fields = [
    ...Object.entries(map.fields).map(([name, content]) => ({ name, content })),
    ...map.rawFields.map(({ name, content }) => ({ name: fromFields(undefined, name), content })),
  ];
  const item = (/** @type {typeof fields[0]} */ { name, content }) => {
    /** @type {Update} An update can name only fields that are text. */
    const inner =
      update && typeof name === "string"
        ? (c, ...rest) => update({ map: { fields: { [name]: c } } }, ...rest)
        : undefined;
    return li(
      { key: toBase64(name), class: "stack tight" },
      div(
        { class: "row spread" },
        strong(inline(name)),
        update && typeof name === "string" && removal(name, (id) => update({ map: { remove: [name] } }, id)),
      ),
      content && div({ class: "stack nested" }, parts(content, inner)),
    );
  };
  return h(Some, { length: fields.length, item: (i) => item(fields[i]) });
}

/**
 * @param {Bytes} name
 * @param {(requestId: string) => Promise<void>} run
 */
function removal(name, run) {
  const ask = { title: "Remove this?", text: inline(name), verb: "Remove" };
  return h(ActionButton, { label: "Remove", name: `Remove ${brief(name)}`, class: "small", ask, done: "Removed", run });
}

/** @param {{length: number, item: (index: number) => import("../ui/tags.js").Leaf}} props */
function Some({ length, item }) {
  const [limit, setLimit] = useState(STEP);
  return ul(
    { class: "lines" },
    Array.from({ length: Math.min(length, limit) }, (_, i) => item(i)),
    length > limit &&
      li(
        { class: "row" },
        button({ class: "small", onClick: () => setLimit(limit + STEP) }, "Show more"),
        span({ class: "hint" }, `${count(length - limit)} are left`),
      ),
  );
}

/** @param {{name: string, verb: string, run: (bytes: Bytes, requestId: string) => Promise<void>}} props */
function Entry({ name, verb, run }) {
  const [draft, change] = useState(draftOf(""));
  return h(
    ActionForm,
    { label: verb, done: "Saved", run: async (id) => run(bytesOf(draft), id).then(() => change(draftOf(""))) },
    h(BytesField, { name, draft, change, required: true }),
  );
}

/** @param {{update: NonNullable<Update>, expiresAt?: string}} props */
function Addition({ update, expiresAt }) {
  const [add, setAdd] = useState("1");
  return h(
    ActionForm,
    { label: "Add", run: (id) => update({ counter: { add } }, id, expiresAt) },
    field("Amount", add, setAdd, { required: true, pattern: "-?[0-9]+", title: "A whole number" }),
  );
}
