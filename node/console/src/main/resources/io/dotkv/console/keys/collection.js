/** @import { Bytes } from "../api/bytes.js" */
/** @import { Kind } from "./elements.js" */
/** @import { Target } from "./store.js" */
import { h } from "preact";
import { useRef, useState } from "preact/hooks";
import { fromFields, toBase64, toField, valueOf } from "../api/bytes.js";
import { get, post } from "../api/client.js";
import { ActionButton, ActionForm } from "../ui/actions.js";
import { draftOf } from "../ui/bytes-field.js";
import { brief, inline } from "../ui/bytes-view.js";
import { plural } from "../ui/format.js";
import { usePages } from "../ui/load.js";
import { grid, hint, pager, shown, when } from "../ui/parts.js";
import { button, div, h3, section } from "../ui/tags.js";
import { elementFields, elementOf, hasValue, KINDS, memberName, NO_ELEMENT } from "./elements.js";
import { writeOf } from "./store.js";

/** @typedef {{member: Bytes, value: Bytes, score: string, expiresAt?: string}} Element */

const PAGE_SIZE = 20;

/**
 * A set, hash, sorted set or list of any size, page by page.
 * @param {{target: Target, kind: Kind, about?: {size?: string, expiresAt?: string}, version: number}} props
 */
export function Collection({ target, kind, about, version }) {
  const [draft, setDraft] = useState(NO_ELEMENT);
  const root = useRef(/** @type {HTMLElement | null} */ (null));
  const pages = usePages(
    async (pageToken, signal) => {
      const query = { ...toField("key", target.key), kind, pageToken, pageSize: PAGE_SIZE, consistency: target.reads };
      const { elements, nextPageToken } = await get("/v1/collections/scan", query, signal);
      const items = elements.map((element) => {
        const member = fromFields(element.member, element.rawMember);
        return { member, value: valueOf(element), score: String(element.score), expiresAt: element.expiresAt };
      });
      return { items, nextPageToken };
    },
    [kind, target.reads],
    { version: `${version} ${about?.size}` },
  );
  const add = async (/** @type {string} */ requestId) => {
    await post("/v1/collections/add", { ...writeOf(target, requestId), kind, elements: [elementOf(kind, draft)] });
    setDraft(NO_ELEMENT);
    target.changed();
  };
  const edit = (/** @type {Element} */ { member, value, score }) => {
    setDraft({ member: draftOf(member), value: draftOf(value), score });
    [...(root.current?.querySelectorAll("input") ?? [])].at(-1)?.focus();
  };
  const editable = target.writable && kind !== "LIST";
  const only = (/** @type {boolean} */ wanted, /** @type {string} */ name) => (wanted ? [name] : []);
  const columns = [
    ...only(kind !== "LIST", memberName(kind)),
    ...only(hasValue(kind), "Value"),
    ...only(kind === "SORTED_SET", "#Score"),
    ...only(editable, ""),
  ];
  const row = (/** @type {Element} */ element) =>
    [
      kind !== "LIST" && inline(element.member),
      hasValue(kind) && div(inline(element.value), element.expiresAt && hint("expires ", when(element.expiresAt))),
      kind === "SORTED_SET" && element.score,
      editable &&
        div(
          { class: "row end" },
          kind !== "SET" &&
            button(
              { class: "small", "aria-label": `Edit ${brief(element.member)}`, onClick: () => edit(element) },
              "Edit",
            ),
          removeButton(target, kind, element.member),
        ),
    ].filter((cell) => cell !== false);

  return section(
    { class: "stack", ref: root },
    div(
      { class: "row spread" },
      h3(KINDS[kind]),
      about && hint(plural(about.size, "element"), about.expiresAt && [", expires ", when(about.expiresAt)]),
    ),
    shown(pages, ({ items }) => grid("Elements", columns, items.map(row))),
    pager(pages),
    target.writable &&
      h(
        ActionForm,
        { label: { SET: "Add", HASH: "Put", SORTED_SET: "Put", LIST: "Push" }[kind], done: "Saved", run: add },
        elementFields(kind, draft, setDraft),
      ),
    target.writable && kind === "LIST" && div({ class: "row" }, popButton(target, false), popButton(target, true)),
  );
}

/**
 * @param {Target} target
 * @param {Kind | "STREAM"} kind
 * @param {Bytes} member
 */
export function removeButton(target, kind, member) {
  return h(ActionButton, {
    label: "Remove",
    name: `Remove ${brief(member)}`,
    class: "small",
    ask: { title: "Remove this element?", text: inline(member), verb: "Remove" },
    done: "Removed",
    run: (id) =>
      post("/v1/collections/remove", { ...writeOf(target, id), kind, rawMembers: [toBase64(member)] }).then(
        target.changed,
      ),
  });
}

/**
 * @param {Target} target
 * @param {boolean} back
 */
function popButton(target, back) {
  const label = `Remove the ${back ? "last" : "first"}`;
  return h(ActionButton, {
    label,
    ask: { title: `${label} element?`, text: "It is the one that the list has there at that moment.", verb: "Remove" },
    done: "Removed",
    once: true,
    run: (id) => post("/v1/collections/pop", { ...writeOf(target, id), kind: "LIST", back }).then(target.changed),
  });
}
