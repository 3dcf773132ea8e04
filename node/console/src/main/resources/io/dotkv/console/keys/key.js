/** @import { Params } from "../app/route.js" */
/** @import { Child } from "../ui/tags.js" */
/** @import { KeyState, Target } from "./store.js" */
import { h } from "preact";
import { useState } from "preact/hooks";
import { toField } from "../api/bytes.js";
import { post } from "../api/client.js";
import { link } from "../app/route.js";
import { ActionButton, ActionForm } from "../ui/actions.js";
import { inline } from "../ui/bytes-view.js";
import { names, ttlOf } from "../ui/format.js";
import { POLL_MILLIS, useLoad } from "../ui/load.js";
import { card, empty, hint, shown, tabs, ttlField } from "../ui/parts.js";
import { button, div } from "../ui/tags.js";
import { DataTypes, soleCollection } from "./data-types.js";
import { databaseIn, nameOf } from "./databases.js";
import { Explain } from "./explain.js";
import { History } from "./history.js";
import { deleteKey, readKey, writeOf } from "./store.js";
import { Values } from "./values.js";

const TABS = { "": "Value", replicas: "Replicas", history: "History" };
/** A larger key is read again only on request. */
const POLLED_CHARACTERS = 32_000;

/** @param {{target: Target, params: Params, weaker: Child}} props */
export function KeyView({ target, params, weaker }) {
  // Only database 0 has a history.
  const offered = Object.entries(TABS).filter(([id]) => id !== "history" || !databaseIn(params));
  const tab = offered.some(([id]) => id === params.tab) ? params.tab : "";
  const links = offered.map(([id, label]) => {
    return { label, href: link("keys", { ...params, tab: id }), current: id === tab };
  });
  const view = () => {
    if (tab === "replicas") return h(Explain, { target });
    return tab === "history" ? h(History, { target }) : h(Contents, { target, weaker });
  };
  return card(inline(nameOf(target.key), Infinity), null, tabs("Views of the key", links), view());
}

/** @param {{target: Target, weaker: Child}} props */
function Contents({ target: listed, weaker }) {
  const [writes, setWrites] = useState(0);
  const loaded = useLoad((signal) => readKey(listed, signal), [], {
    every: (state) => (JSON.stringify(state).length < POLLED_CHARACTERS ? POLL_MILLIS : 0),
    version: `${writes} ${listed.reads}`,
  });
  const renew = () => setWrites((n) => n + 1);
  const target = { ...listed, changed: () => (renew(), listed.changed()) };
  return shown(
    loaded,
    (state) => {
      const { plain, content } = state;
      const found = plain.values.length + plain.types.length > 0;
      return [
        !found && empty("This key has no value", hint("It was never written, was deleted, or has expired.")),
        (plain.values.length > 0 || !found) && h(Values, { target, plain }),
        content && h(DataTypes, { target, state, content, version: writes }),
        div(
          { class: "footer" },
          found && target.writable && !content?.counter && h(Expiry, { target, state }),
          div(
            { class: "row" },
            hint(`Read from ${names(plain.answeredBy)}`),
            button({ onClick: renew }, "Refresh"),
            found && target.writable && deleteButton(target, state),
          ),
        ),
      ];
    },
    weaker,
  );
}

/** @param {{target: Target, state: KeyState}} props */
function Expiry({ target, state }) {
  const [ttl, setTtl] = useState("");
  const run = async (/** @type {string} */ requestId) => {
    await (soleCollection(state)
      ? post("/v1/collections/expire", { ...writeOf(target, requestId), ttl: ttlOf(ttl) })
      : post("/v1/expire", { ...toField("key", target.key), consistency: target.writes, ttl: ttlOf(ttl) }));
    target.changed();
  };
  const done = ttl ? `The key expires in ${ttl}` : "The key does not expire";
  return h(ActionForm, { label: "Set expiry", run, done }, ttlField(ttl, setTtl, "30m, 7d or none"));
}

/**
 * @param {Target} target
 * @param {KeyState} state
 */
function deleteButton(target, state) {
  // The context spares values that the user has not seen, but it covers no data types.
  const context = state.content ? undefined : state.plain.context;
  return h(ActionButton, {
    label: "Delete",
    class: "danger",
    ask: {
      title: "Delete this key?",
      text: [inline(nameOf(target.key)), " loses all its contents for good."],
      verb: "Delete",
    },
    done: "Deleted",
    run: async (requestId) => {
      const write = writeOf(target, requestId);
      await (soleCollection(state) ? post("/v1/collections/delete", write) : deleteKey({ ...write, context }));
      target.changed();
    },
  });
}
