/** @import { Cluster, Demo, Member } from "../api/types.js" */
/** @import { Access } from "./access.js" */
import { createContext } from "preact";
import { useContext } from "preact/hooks";

/**
 * What all views know.
 * @typedef {object} Session
 * @property {Access} access
 * @property {Cluster} cluster as it was last heard
 * @property {Demo} [demo] only on a node of the demo
 * @property {boolean} lost whether the node has stopped answering
 * @property {() => void} refresh
 */

export const SessionContext = createContext(/** @type {Session} */ (/** @type {unknown} */ (undefined)));

export const useSession = () => useContext(SessionContext);

/**
 * The address of the present view on another node, if that serves clients.
 * @param {Member} member
 * @param {Demo} [demo]
 */
export function consoleOf(member, demo) {
  const url = demo?.nodes.find((node) => node.name === member.node)?.consoleUrl;
  const host = url ? new URL(url).host : member.addresses?.replication;
  return host ? `${location.protocol}//${host}/${location.hash}` : undefined;
}
