/** @import { Bytes } from "../api/bytes.js" */
/** @import { Params } from "../app/route.js" */
/** @import { Levels } from "./keys.js" */
import { h } from "preact";
import { useRef, useState } from "preact/hooks";
import { escaped, toField } from "../api/bytes.js";
import { post } from "../api/client.js";
import { accessOf } from "../app/access.js";
import { bytesIn } from "../app/prefix.js";
import { link } from "../app/route.js";
import { useSession } from "../app/session.js";
import { ActionForm } from "../ui/actions.js";
import { BytesField, bytesOf, draftOf } from "../ui/bytes-field.js";
import { names, ttlOf } from "../ui/format.js";
import { card, choice, field, note, ttlField } from "../ui/parts.js";
import { div } from "../ui/tags.js";
import { databaseIn, storedKey } from "./databases.js";
import { elementFields, elementOf, KINDS, NO_ELEMENT } from "./elements.js";
import { fileField } from "./editor.js";
import { exists, put, writeOf } from "./store.js";
import { changeStrict, STRICT_RETRY_MILLIS } from "./strict.js";

const TYPES = /** @type {[keyof typeof KINDS | "VALUE" | "COUNTER", string][]} */ (
  Object.entries({ VALUE: "Value", COUNTER: "Counter", ...KINDS })
);
const EXISTS = "This key has a value already. Open it to change it.";

/** @param {{params: Params, levels: Levels, prefix: Bytes, created: () => void}} props */
export function NewKey({ params, levels, prefix, created }) {
  const database = databaseIn(params);
  const access = accessOf(useSession().access, database);
  const strict = params.in === "strict";
  const [name, setName] = useState(draftOf(access.writes(prefix) ? prefix : access.writable[0]));
  const [type, setType] = useState(TYPES[0][0]);
  const [value, setValue] = useState(draftOf(""));
  const [amount, setAmount] = useState("1");
  const [element, setElement] = useState(NO_ELEMENT);
  const [ttl, setTtl] = useState("");

  const checked = useRef("");
  const typed = name.escapes ? bytesIn(name.text) : name.text;

  const run = async (/** @type {string} */ requestId) => {
    const key = bytesOf(name);
    if (!access.writes(key)) throw new Error(`Your roles allow only keys that begin with ${names(access.writable)}.`);
    const stored = storedKey(database, key);
    const write = writeOf({ key: stored, writes: levels.writes }, requestId);
    // A condition needs the role read.
    const reader = access.reads(key);
    // A retry would find its own first attempt.
    if (reader && !strict && checked.current !== requestId && (await exists(stored, levels.reads)))
      throw new Error(EXISTS);
    checked.current = requestId;
    if (type === "COUNTER") {
      await post("/v1/types", { ...write, counter: { add: amount }, ttl: ttlOf(ttl) });
    } else if (type !== "VALUE") {
      await post("/v1/collections/add", { ...write, kind: type, elements: [elementOf(type, element)] });
    } else if (strict) {
      if (typeof key !== "string") throw new Error("A strict key is text.");
      const request = { key, ...toField("value", bytesOf(value)), ttl: ttlOf(ttl), onlyIf: { absent: true } };
      await changeStrict({ put: request }, requestId, EXISTS);
    } else {
      const answer = await put({ ...write, ...toField("value", bytesOf(value)), ttl: ttlOf(ttl), ifAbsent: reader });
      if (answer?.conditionFailed) throw new Error(EXISTS);
    }
    created();
    if (reader)
      location.hash = link("keys", {
        in: params.in,
        database: params.database,
        prefix: params.prefix,
        key: escaped(key),
      });
  };
  const contents = () => {
    if (type === "COUNTER") {
      const integer = { required: true, pattern: "-?[0-9]+" };
      return div({ class: "fields" }, field("Amount", amount, setAmount, integer), ttlField(ttl, setTtl, "never"));
    }
    if (type !== "VALUE") return div({ class: "fields" }, elementFields(type, element, setElement));
    return [
      h(BytesField, { name: "Value", draft: value, change: setValue, multiline: true }),
      div({ class: "fields" }, ttlField(ttl, setTtl, "never"), fileField(setValue)),
    ];
  };
  return card(
    strict ? "New strict key" : "New key",
    null,
    access.writes(typed) &&
      !access.reads(typed) &&
      note("warn", "You may write this key, but not read it. If it exists, this changes what it has."),
    h(
      ActionForm,
      { label: "Create", class: "stack", done: "Created", retryMillis: strict ? STRICT_RETRY_MILLIS : undefined, run },
      div(
        { class: "fields" },
        h(BytesField, { name: "Key", draft: name, change: setName, required: true, focus: true }),
        !strict && choice("Type", type, setType, TYPES),
      ),
      contents(),
    ),
  );
}
