/** @import { Answer, Body, Policy } from "../api/types.js" */
/** @import { Access } from "../app/access.js" */
import { h } from "preact";
import { useState } from "preact/hooks";
import { get, post } from "../api/client.js";
import { useSession } from "../app/session.js";
import { ActionForm } from "../ui/actions.js";
import { inline } from "../ui/bytes-view.js";
import { useLoad } from "../ui/load.js";
import { card, empty, field, hint, note, pageHead, pager, shown, when } from "../ui/parts.js";
import { code, div, li, p, strong, ul } from "../ui/tags.js";
import { grantText, User } from "./user.js";

/** @typedef {(change: NonNullable<Body<"/v1/security/policy">["changes"]>[number]) => Promise<void>} ChangePolicy */

const PAGE_SIZE = 20;

export function Users() {
  const { access } = useSession();
  const status = useLoad(async (signal) => (access.operate ? get("/v1/security", {}, signal) : null), [access.operate]);
  const users = () => (access.admin ? h(AllUsers, {}) : ownRoles(access));
  return div(
    { class: "stack wide" },
    pageHead("Users and roles", "Who may read, write and operate."),
    shown(status, (node) => [node && protectionOf(node), node && !node.certificateSerial ? noUsers() : users()]),
  );
}

/** @param {Answer<"/v1/security", "get">} status */
function protectionOf({ protection, certificateExpiresAt }) {
  const expiry = certificateExpiresAt && [" Its certificate expires ", when(certificateExpiresAt), "."];
  if (protection === "ENFORCED") return note("good", p(strong("This node requires TLS and credentials."), expiry));
  const loopback = protection === "LOOPBACK";
  const who = loopback ? "Only its own machine reaches it." : "Everybody who reaches it can do everything.";
  return note(loopback ? "info" : "warn", p(strong("This node needs no credentials. "), who, expiry));
}

function noUsers() {
  const how = hint("Start the nodes with ", code("--certs"), ", and run ", code("dotkv security enable"), ".");
  return div({ class: "card" }, empty("A node without certificates has no users", how));
}

/** @param {Access} access */
function ownRoles({ user = "", grants }) {
  return card(
    ["Roles of ", inline(user)],
    null,
    grants.length
      ? ul(
          { class: "lines" },
          grants.map((grant) => li(grantText(grant))),
        )
      : empty("No roles"),
    hint("Only an admin sees the other users."),
  );
}

function AllUsers() {
  const loaded = useLoad(
    async (signal) => /** @type {Policy} */ ((await get("/v1/security/policy", {}, signal)).policy),
    [],
  );
  const [name, setName] = useState("");
  const [search, setSearch] = useState("");
  const [page, setPage] = useState(1);
  /** @type {ChangePolicy} */
  const change = (one) => post("/v1/security/policy", { changes: [one] }).then(loaded.reload);
  const find = (/** @type {string} */ text) => (setSearch(text), setPage(1));
  return shown(loaded, ({ users, tokens }) => {
    const found = users.filter((user) => user.name.includes(search));
    return [
      div(
        { class: "row spread" },
        field("Find", search, find, { type: "search" }),
        h(
          ActionForm,
          { label: "Create user", done: "Created", run: () => change({ createUser: name }).then(() => setName("")) },
          field("New user", name, setName, {
            required: true,
            pattern: "[!-~]{1,320}",
            title: "ASCII, without a space",
          }),
        ),
      ),
      !found.length && div({ class: "card" }, empty("No users")),
      found
        .slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE)
        .map((user) => h(User, { key: user.name, user, tokens: tokens.filter((t) => t.user === user.name), change })),
      pager({
        page,
        previous: page > 1 ? () => setPage(page - 1) : undefined,
        next: page * PAGE_SIZE < found.length ? () => setPage(page + 1) : undefined,
      }),
    ];
  });
}
