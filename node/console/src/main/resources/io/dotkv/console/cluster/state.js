import { get } from "../api/client.js";
import { useSession } from "../app/session.js";
import { POLL_MILLIS, useLoad } from "../ui/load.js";

/** The layout can be large, so it is loaded only when it, or the health of a member that moves wait for, changes. */
export function useLayout() {
  const { cluster } = useSession();
  const formed = cluster.phase === "FORMED";
  const version = [cluster.layoutVersion, ...cluster.members.map((member) => member.health)].join();
  return useLoad(async (signal) => (formed ? get("/v1/cluster/layout", {}, signal) : undefined), [formed], { version });
}

/** The verdict of the node on the cluster. */
export function useHealth() {
  return useLoad((signal) => get("/v1/cluster/health", {}, signal), [], { every: POLL_MILLIS });
}

/** Which nodes run the commands of each region. */
export function useHomes() {
  return useLoad(async (signal) => (await get("/v1/cluster/homes", {}, signal)).regions, [], { every: POLL_MILLIS });
}

/** What the nodes do and hold. It stays undefined without the role operate. */
export function useActivity() {
  const { operate } = useSession().access;
  const load = async (/** @type {AbortSignal} */ signal) =>
    operate ? get("/v1/cluster/activity", {}, signal) : undefined;
  return useLoad(load, [operate], { every: operate ? POLL_MILLIS : 0 });
}

/** The lag of each link between regions. It stays undefined in a cluster without regions. */
export function useRegionLinks() {
  const on = useSession().cluster.regions.length > 0;
  const load = async (/** @type {AbortSignal} */ signal) =>
    on ? (await get("/v1/cluster/lag", {}, signal)).links : undefined;
  return useLoad(load, [on], { every: on ? POLL_MILLIS : 0 });
}
