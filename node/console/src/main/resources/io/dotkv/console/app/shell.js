/** @import { FunctionComponent } from "preact" */
/** @import { Cluster, Demo } from "../api/types.js" */
/** @import { Access } from "./access.js" */
/** @import { Params } from "./route.js" */
import { Fragment, h } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { get, token } from "../api/client.js";
import { Problem } from "../api/problem.js";
import { ClusterView } from "../cluster/cluster.js";
import { Groups } from "../groups.js";
import { Keys } from "../keys/keys.js";
import { Locks } from "../locks.js";
import { Overview } from "../overview/overview.js";
import { POLL_MILLIS, useLoad } from "../ui/load.js";
import { empty, hint, shown, tabs } from "../ui/parts.js";
import { a, button, div, h1, header, img, main, p, span, strong } from "../ui/tags.js";
import { Users } from "../users/users.js";
import { link, useRoute } from "./route.js";
import { consoleOf, SessionContext } from "./session.js";
import { ThemeSwitch } from "./theme.js";

/** A suspended node accepts connections and answers nothing, so only time tells. */
const HEARTBEAT_MILLIS = 4000;
const OTHER_NODES = 8;

/** @type {{id: string, label: string, view: FunctionComponent<{params: Params}>, open?: (a: Access) => boolean}[]} */
const VIEWS = [
  { id: "", label: "Overview", view: Overview },
  {
    id: "keys",
    label: "Keys",
    view: Keys,
    open: (can) => can.admin || can.grants.some(({ role }) => role !== "OPERATE"),
  },
  { id: "cluster", label: "Cluster", view: ClusterView, open: (can) => can.operate },
  { id: "locks", label: "Locks", view: Locks, open: (can) => can.writable.length > 0 },
  { id: "groups", label: "Groups", view: Groups, open: (can) => can.operate || can.readable.length > 0 },
  { id: "users", label: "Users", view: Users },
];

/**
 * The frame around the views. Its poll of the cluster is also the heartbeat.
 * @param {{access: Access, signOut: () => void}} props
 */
export function Shell({ access, signOut }) {
  const route = useRoute();
  const cluster = useLoad(
    (signal) => get("/v1/cluster", {}, AbortSignal.any([signal, AbortSignal.timeout(HEARTBEAT_MILLIS)])),
    [],
    { every: POLL_MILLIS },
  );
  const demo = useDemo(access.operate, route.view === "" || route.view === "cluster");
  const views = VIEWS.filter((view) => view.open?.(access) ?? true);
  const current = views.find((view) => view.id === route.view);
  const lost = Boolean(cluster.problem);
  const content = useRef(/** @type {HTMLElement | null} */ (null));
  useEffect(() => {
    document.title = [current?.label, cluster.data?.answeredBy, "DotKV"].filter(Boolean).join(" · ");
  }, [current, cluster.data?.answeredBy]);

  useEffect(() => void scrollTo(0, 0), [route.view, route.params.key]);

  const refresh = () => (cluster.reload(), demo.data && demo.reload());
  const session = cluster.data && { access, cluster: cluster.data, demo: demo.data ?? undefined, lost, refresh };
  const links = views.map(({ id, label }) => ({ label, href: link(id), current: id === route.view }));
  return h(
    Fragment,
    {},
    header(
      button({ class: "skip", onClick: () => content.current?.focus() }, "Skip to the content"),
      div(
        { class: "bar" },
        a({ class: "brand", href: link("") }, img({ src: "./console/logo.svg", alt: "" }), "DotKV"),
        tabs("Views", links),
        div(
          { class: "row who" },
          session && span({ class: `dot ${lost ? "bad" : "good"}` }, `Node ${session.cluster.answeredBy}`),
          access.user && span({ class: "user" }, access.user),
          token.get() && button({ class: "small", onClick: signOut }, "Sign out"),
          h(ThemeSwitch, {}),
        ),
      ),
      session && cluster.problem && lostNode(cluster.problem, session.cluster, session.demo),
    ),
    main(
      { ref: content, tabIndex: -1 },
      session
        ? h(SessionContext.Provider, { value: session }, current ? h(current.view, { params: route.params }) : noView())
        : shown(cluster, () => null),
    ),
  );
}

/**
 * The state of the demo, or null on any other node, which is asked only once.
 * @param {boolean} allowed
 * @param {boolean} live
 */
function useDemo(allowed, live) {
  const absent = useRef(false);
  const load = async (/** @type {AbortSignal} */ signal) => {
    try {
      return allowed && !absent.current ? ((await get("/v1/demo", {}, signal)).demo ?? null) : null;
    } catch (error) {
      absent.current = Problem.of(error).status === 404;
      if (absent.current) return null;
      throw error;
    }
  };
  return useLoad(load, [allowed], { every: (demo) => (demo && live ? POLL_MILLIS : 0), version: live });
}

/**
 * @param {Problem} problem
 * @param {Cluster} cluster
 * @param {Demo} [demo]
 */
function lostNode(problem, cluster, demo) {
  const others = cluster.members
    .filter((member) => member.node !== cluster.answeredBy && member.health === "ALIVE" && consoleOf(member, demo))
    .slice(0, OTHER_NODES);
  return div(
    { class: "lost bad", role: "alert" },
    p(
      strong(`The console has lost ${cluster.answeredBy}. `),
      problem.lost ? "" : `${problem.message} `,
      "What you see may be outdated. It keeps trying.",
    ),
    div(
      { class: "row" },
      others.map((member) => a({ class: "button small", href: consoleOf(member, demo) }, `Open ${member.node}`)),
    ),
  );
}

function noView() {
  return div(
    h1({ class: "unseen" }, "No such view"),
    empty("There is no such view", hint("Or your roles do not allow it.")),
  );
}
