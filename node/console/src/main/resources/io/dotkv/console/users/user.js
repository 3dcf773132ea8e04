/** @import { Grant, Policy } from "../api/types.js" */
/** @import { ChangePolicy } from "./users.js" */
import { h } from "preact";
import { useState } from "preact/hooks";
import { hex, toArray, toBase64 } from "../api/bytes.js";
import { roleOf } from "../app/access.js";
import { useSession } from "../app/session.js";
import { ActionButton, ActionForm } from "../ui/actions.js";
import { inline } from "../ui/bytes-view.js";
import { count, ttlOf } from "../ui/format.js";
import { badge, card, choice, copyable, field, hint, note, ttlField, when } from "../ui/parts.js";
import { div, h3, li, p, span, ul } from "../ui/tags.js";

/** @typedef {{user: Policy["users"][number], tokens: Policy["tokens"], change: ChangePolicy}} Props */

const ROLES = /** @type {const} */ (["READ", "WRITE", "READ_WRITE", "OPERATE", "ADMIN"]);

/** @param {Grant["role"]} role */
const roleName = (role) => role.toLowerCase().replace("_", "-");
/** @param {Grant["role"]} role */
const hasPrefix = (role) => role !== "OPERATE" && role !== "ADMIN";

/** @param {Grant} grant */
export function grantText(grant) {
  const { prefix, databases } = grant;
  const role = roleOf(grant);
  return span(
    { class: "row" },
    badge(hasPrefix(role) ? "info" : "warn", roleName(role)),
    hasPrefix(role) && (prefix ? span(inline(prefix), "…") : "all keys"),
    databases.length > 0 && `in databases ${databases.join(", ")}`,
  );
}

/** @param {Props} props */
export function User(props) {
  const { user, change } = props;
  const self = useSession().access.user === user.name;
  const limit = user.limits?.requestsPerSecond;
  const text = [inline(user.name), " loses its roles and tokens for good.", self && " This is you."];
  return card(
    inline(user.name, Infinity),
    div(
      { class: "row" },
      limit ? hint(`up to ${count(limit)} requests a second`) : null,
      self && badge("plain", "You"),
      h(ActionButton, {
        label: "Delete",
        name: `Delete ${user.name}`,
        class: "small danger",
        ask: { title: "Delete this user?", text, verb: "Delete" },
        done: "Deleted",
        run: () => change({ deleteUser: user.name }),
      }),
    ),
    div({ class: "halves" }, h(Roles, { ...props, self }), h(Tokens, props)),
  );
}

/** @param {Props & {self: boolean}} props */
function Roles({ user: { name, grants }, change, self }) {
  const [role, setRole] = useState(/** @type {Grant["role"]} */ ("READ"));
  const [prefix, setPrefix] = useState("");
  const own = { title: "Give up your own role?", text: "Only another admin can give it back.", verb: "Revoke" };
  const item = (/** @type {Grant} */ grant) =>
    li(
      { class: "row spread" },
      grantText(grant),
      h(ActionButton, {
        label: "Revoke",
        name: `Revoke ${roleName(roleOf(grant))} ${grant.prefix} of ${name}`,
        class: "small",
        ask: self && grant.role === "ADMIN" ? own : undefined,
        done: "Revoked",
        run: () => change({ revoke: { name, grants: [grant] } }),
      }),
    );
  const run = () => change({ grant: { name, grants: [{ role, prefix: hasPrefix(role) ? prefix : "" }] } });
  return div(
    { class: "stack tight" },
    h3("Roles"),
    grants.length ? ul({ class: "lines" }, grants.map(item)) : hint("None"),
    h(
      ActionForm,
      { label: "Grant", done: "Granted", run },
      choice(
        "Role",
        role,
        setRole,
        ROLES.map((one) => /** @type {const} */ ([one, roleName(one)])),
      ),
      hasPrefix(role) && field("Prefix", prefix, setPrefix, { placeholder: "all keys" }),
    ),
  );
}

/** @param {Props} props */
function Tokens({ user, tokens, change }) {
  const [ttl, setTtl] = useState("");
  const [secret, setSecret] = useState("");
  const run = async () => {
    const token = await newToken();
    const seconds = parseInt(ttlOf(ttl) ?? "");
    const expiresAt = seconds ? new Date(Date.now() + seconds * 1000).toISOString() : undefined;
    await change({ createToken: { user: user.name, sha256: token.sha256, expiresAt } });
    setSecret(token.secret);
  };
  const item = (/** @type {typeof tokens[0]} */ { sha256: id, expiresAt }) =>
    li(
      { class: "row spread" },
      span(
        { class: "row" },
        inline(id),
        span({ class: "hint" }, expiresAt ? ["expires ", when(expiresAt)] : "never expires"),
      ),
      h(ActionButton, {
        label: "Revoke",
        name: `Revoke token ${id}`,
        class: "small",
        ask: { title: "Revoke this token?", text: "Whoever uses it is refused from now on.", verb: "Revoke" },
        done: "Revoked",
        run: () => change({ revokeToken: id }),
      }),
    );
  return div(
    { class: "stack tight" },
    h3("Tokens"),
    tokens.length ? ul({ class: "lines" }, tokens.map(item)) : hint("None"),
    secret && note("info", p("Copy this token now. The cluster keeps only its hash."), copyable(secret)),
    // Browsers offer hashes only with TLS or on loopback.
    isSecureContext && h(ActionForm, { label: "Create token", once: true, run }, ttlField(ttl, setTtl, "never")),
  );
}

async function newToken() {
  const random = toBase64(crypto.getRandomValues(new Uint8Array(32)));
  const secret = `dotkv_${random.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "")}`;
  return {
    secret,
    sha256: Array.from(new Uint8Array(await crypto.subtle.digest("SHA-256", toArray(secret))), hex).join(""),
  };
}
