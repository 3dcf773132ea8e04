// The controls of `dotkv demo`. Other nodes have no demo in their session.
/** @import { Demo } from "../api/types.js" */
/** @import { Session } from "../app/session.js" */
import { h } from "preact";
import { post } from "../api/client.js";
import { link } from "../app/route.js";
import { ActionButton } from "../ui/actions.js";
import { names } from "../ui/format.js";
import { badge } from "../ui/parts.js";
import { a, details, div, li, ol, p, section, span, strong, summary } from "../ui/tags.js";

/** @typedef {Demo["nodes"][number]["actions"][number]} DemoAction */

/** @type {Partial<Record<DemoAction, string>>} */
const LABELS = {
  DEMO_ACTION_KILL: "Kill",
  DEMO_ACTION_PAUSE: "Pause",
  DEMO_ACTION_RESUME: "Resume",
  DEMO_ACTION_CUT_OFF: "Cut off",
  DEMO_ACTION_RECONNECT: "Reconnect",
  DEMO_ACTION_RESTART: "Restart",
  DEMO_ACTION_ADD_NODE: "Add a node",
  DEMO_ACTION_START_LOAD: "Start the load",
  DEMO_ACTION_STOP_LOAD: "Stop the load",
  DEMO_ACTION_START_COUNTER: "Start the counter",
  DEMO_ACTION_STOP_COUNTER: "Stop the counter",
  DEMO_ACTION_CUT_LINK: "Cut",
  DEMO_ACTION_HEAL_LINK: "Heal",
};

/**
 * @param {Session} session
 * @param {DemoAction} action
 * @param {{node?: string, regions?: string[], style?: string}} [options]
 */
export function demoButton({ refresh }, action, { node, regions, style } = {}) {
  const label = LABELS[action] ?? action;
  const run = () => post("/v1/demo", { action, node, regions }).then(refresh);
  const target = regions ? `the link between ${names(regions)}` : node;
  return h(ActionButton, { label, name: target && `${label} ${target}`, class: style, once: true, run });
}

/** @param {Session} session */
export function demoBar(session) {
  const { demo, access } = session;
  if (!demo || !access.admin) return null;
  return section(
    { class: "demo", "aria-label": "Demo" },
    div(
      { class: "stack tight" },
      p(
        strong("This is a demo, so break it. "),
        `Start the load or the counter, ${demo.links.length ? "cut a link or kill a node" : "kill or cut off a node"}, and watch the cluster heal.`,
      ),
      details(
        summary("How to make siblings"),
        demo.links.length
          ? ol(
              li(
                "Write a key under ",
                a({ href: link("keys") }, "Keys"),
                ", and cut the link to another region below.",
              ),
              li("Change the key here. Open a node of the other region by its name, and change it there too."),
              li("Heal the link. The key now has both values, and a form to merge them."),
            )
          : ol(
              li("Write a key under ", a({ href: link("keys") }, "Keys"), ", and cut off another node below."),
              li("Change the key here. Open the other node by its name, and change it there too, at the level ONE."),
              li("Reconnect the node. The key now has both values, and a form to merge them."),
            ),
      ),
    ),
    div(
      { class: "row" },
      demo.loadRunning
        ? demoButton(session, "DEMO_ACTION_STOP_LOAD")
        : demoButton(session, "DEMO_ACTION_START_LOAD", { style: "primary" }),
      demo.canAddNode && demoButton(session, "DEMO_ACTION_ADD_NODE"),
    ),
  );
}

/**
 * @param {Session} session
 * @param {string} node
 */
export function demoControls(session, node) {
  const process = session.demo?.nodes.find(({ name }) => name === node);
  if (!process || !session.access.admin) return null;
  const heals = (/** @type {DemoAction} */ action) =>
    ["DEMO_ACTION_RESUME", "DEMO_ACTION_RECONNECT"].includes(action) ||
    (action === "DEMO_ACTION_RESTART" && process.state === "PROCESS_STATE_STOPPED");
  return div(
    { class: "row controls" },
    process.actions.map((action) =>
      demoButton(session, action, { node, style: heals(action) ? "small primary" : "small" }),
    ),
  );
}

/**
 * What the demo does to the link between two regions, and the button that cuts or heals it.
 * @param {Session} session
 * @param {string[]} regions
 */
export function demoLinkControls(session, regions) {
  const between = session.demo?.links.find((each) => regions.every((region) => each.regions.includes(region)));
  if (!between) return null;
  const [action, style] = between.cut
    ? /** @type {const} */ (["DEMO_ACTION_HEAL_LINK", "small primary"])
    : /** @type {const} */ (["DEMO_ACTION_CUT_LINK", "small"]);
  return div(
    { class: "row" },
    between.cut
      ? badge("warn", "Cut by the demo")
      : between.delayMillis > 0 && span({ class: "hint" }, `${between.delayMillis} ms round trip`),
    session.access.admin && demoButton(session, action, { regions, style }),
  );
}

/**
 * What was done to a node, which the cluster needs some seconds to notice.
 * @param {Session} session
 * @param {string} node
 */
export function demoBadges({ demo }, node) {
  const process = demo?.nodes.find(({ name }) => name === node);
  return [
    process?.cutOff && badge("warn", "Cut off"),
    process?.state === "PROCESS_STATE_PAUSED" && badge("warn", "Paused"),
    process?.state === "PROCESS_STATE_STOPPED" && badge("plain", "Off"),
    process?.state === "PROCESS_STATE_STARTING" && badge("info", "Starting"),
  ];
}
