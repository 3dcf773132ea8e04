/** @import { Bytes } from "../api/bytes.js" */
/** @import { Grant, Identity } from "../api/types.js" */
import { startsWith } from "../api/bytes.js";

/** @typedef {ReturnType<typeof accessOf>} Access */

/** @param {Grant} grant */
export const roleOf = (grant) => (grant.databases?.length ? grant.roleInDatabases : grant.role);

/**
 * What the caller may do. It only decides what is shown: the node checks every call.
 * @param {Identity} identity
 * @param {number} [database] of the keys
 */
export function accessOf({ caller, grants }, database = 0) {
  const user = caller.startsWith("user ") ? caller.slice("user ".length) : undefined;
  // A node may do everything, and a node that accepts an anonymous caller has no access control.
  const admin = !user || grants.some((grant) => grant.role === "ADMIN");
  const here = grants.filter(({ databases }) => !databases?.length || databases.includes(database));
  const prefixes = (/** @type {string} */ role) =>
    admin
      ? [""]
      : [...new Set(here.filter((g) => [role, "READ_WRITE"].includes(roleOf(g))).map((g) => g.prefix))].sort();
  const [readable, writable] = [prefixes("READ"), prefixes("WRITE")];
  return {
    caller,
    user,
    grants,
    admin,
    operate: admin || grants.some((grant) => grant.role === "OPERATE"),
    readable,
    writable,
    reads: (/** @type {Bytes} */ key) => readable.some((prefix) => startsWith(key, prefix)),
    writes: (/** @type {Bytes} */ key) => writable.some((prefix) => startsWith(key, prefix)),
  };
}
