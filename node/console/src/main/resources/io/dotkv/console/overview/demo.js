// The controls of `dotkv demo`. Other nodes have no demo in their session.
/** @import { Demo } from "../api/types.js" */
/** @import { Session } from "../app/session.js" */
import { h } from "preact";
import { post } from "../api/client.js";
import { link } from "../app/route.js";
import { ActionButton } from "../ui/actions.js";
import { badge } from "../ui/parts.js";
import { a, details, div, li, ol, p, section, strong, summary } from "../ui/tags.js";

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
};

/**
 * @param {Session} session
 * @param {DemoAction} action
 * @param {{node?: string, style?: string}} [options]
 */
export function demoButton({ refresh }, action, { node, style } = {}) {
  const label = LABELS[action] ?? action;
  const run = () => post("/v1/demo", { action, node }).then(refresh);
  return h(ActionButton, { label, name: node && `${label} ${node}`, class: style, once: true, run });
}

/** @param {Session} session */
export function demoBar(session) {
  const { demo, access } = session;
  if (!demo || !access.admin) return null;
  return section(
    { class: "demo", "aria-label": "Demo" },
    div(
      { class: "stack tight" },
      p(strong("This is a demo, so break it. "), "Start the load, kill or cut off a node, and watch the cluster heal."),
      details(
        summary("How to make siblings"),
        ol(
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
