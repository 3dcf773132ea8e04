/** @import { Activity, Body, Layout } from "../api/types.js" */
import { h } from "preact";
import { useState } from "preact/hooks";
import { post } from "../api/client.js";
import { useSession } from "../app/session.js";
import { copyProgress } from "../overview/nodes.js";
import { movingIn } from "../overview/verdict.js";
import { ActionButton, ActionForm } from "../ui/actions.js";
import { count, plural, size } from "../ui/format.js";
import { badge, card, facts, field, hint, note } from "../ui/parts.js";
import { div, p } from "../ui/tags.js";

/** @param {{layout: Layout, activity?: Activity, changed: () => void}} props */
export function Moves({ layout, activity, changed }) {
  const { cluster, access } = useSession();
  const [rate, setRate] = useState("");
  const moving = movingIn(cluster);
  const paused = layout.moves?.paused;
  const limit = Number(layout.moves?.bytesPerSecond);
  const control = (/** @type {Body<"/v1/cluster/moves">} */ change) => () =>
    post("/v1/cluster/moves", change).then(changed);
  return card(
    "Moves",
    paused ? badge("warn", "Paused") : moving ? badge("info", "Moving") : badge("plain", "Idle"),
    p(moving ? `${plural(moving, "partition")} ${moving === 1 ? "moves" : "move"}.` : "No partition moves."),
    facts([
      ["Copying", count(cluster.partitionsJoining)],
      ["Handing over", count(cluster.partitionsLeaving)],
      ["Limit for each node", limit ? `${size(limit)}/s` : "none"],
    ]),
    activity?.nodes.map((node) => copyProgress(node.node, node)),
    layout.awaited.map(({ node, reason, partitions }) => {
      const waiting = `${plural(partitions, "partition")} ${partitions === 1 ? "waits" : "wait"} for ${node}`;
      if (reason === "NOT_ALIVE") return note("warn", p(`${waiting}, which is down. Start it again, or remove it.`));
      return reason === "HANDS_OVER" && hint(`${waiting} to hand over its last writes.`);
    }),
    access.admin &&
      div(
        { class: "footer" },
        h(
          ActionForm,
          {
            label: "Set limit",
            done: "The limit is set",
            run: control({ bytesPerSecond: String(Number(rate) * 1e6) }),
          },
          field("MB per second", rate, setRate, {
            placeholder: "no limit",
            pattern: "[0-9]{1,6}",
            inputMode: "numeric",
          }),
        ),
        div(
          { class: "row" },
          h(ActionButton, { label: paused ? "Resume moves" : "Pause moves", run: control({ paused: !paused }) }),
          moving > 0 &&
            h(ActionButton, {
              label: "Abort",
              class: "danger",
              ask: {
                title: "Abort the moves?",
                text: "Moving partitions stay with their old replicas, and what was copied is dropped. Moves are then paused.",
                verb: "Abort",
              },
              done: "The moves are aborted",
              run: control({ abort: true }),
            }),
        ),
      ),
  );
}
