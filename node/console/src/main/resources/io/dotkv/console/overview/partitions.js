/** @import { Cluster, Health, Layout } from "../api/types.js" */
import { useMemo, useState } from "preact/hooks";
import { count, names } from "../ui/format.js";
import { card } from "../ui/parts.js";
import { div, li, p, path, span, svg, ul } from "../ui/tags.js";
import { isDown } from "./verdict.js";

/** With more partitions, a column stands for several, and shows the last of these states that one of them has. */
const COLUMNS = 256;
const STATES = { held: "Replica", outgoing: "Handing over", incoming: "Copying", down: "Down" };
const ORDER = Object.keys(STATES);

/**
 * A row for each node and a column for each partition.
 * @param {{cluster: Cluster, layout: Layout, health?: Health}} props
 */
export function PartitionMap({ cluster, layout, health }) {
  const [pointed, setPointed] = useState(-1);
  const columns = Math.min(COLUMNS, layout.partitions.length);
  const liveness = cluster.members.map((member) => `${member.node} ${isDown(member)}`).join();
  const rows = useMemo(() => rowsOf(cluster, layout, columns), [layout, liveness]);
  const gaps = Array.from({ length: columns }, (_, x) => `M${x} 0v1`).join("");
  const point = (/** @type {PointerEvent & {currentTarget: Element}} */ event) => {
    const { left, width } = event.currentTarget.getBoundingClientRect();
    setPointed(Math.floor(((event.clientX - left) / width) * layout.partitions.length));
  };
  return card(
    "Partitions",
    ul(
      { class: "row legend" },
      Object.entries(STATES).map(([state, label]) => li(span({ class: `swatch ${state}` }), label)),
    ),
    div(
      { class: "map" },
      rows.map(({ node, held, shapes }) => [
        span({ class: "name" }, node),
        svg(
          {
            viewBox: `0 0 ${columns} 1`,
            preserveAspectRatio: "none",
            role: "img",
            "aria-label": `${node} has ${held} of ${layout.partitions.length} partitions`,
            onPointerMove: point,
            onPointerLeave: () => setPointed(-1),
          },
          shapes.map((d, state) => d && path({ class: ORDER[state], d })),
          path({ class: "gaps", d: gaps }),
        ),
        span({ class: "hint right" }, count(held)),
      ]),
    ),
    p({ class: "hint" }, describe(layout.partitions[pointed]) ?? (health ? totalsOf(health, cluster) : "\u00a0")),
  );
}

/**
 * A partition whose replicas all vote can still have too few of them, which only the cluster's own count shows.
 * @param {Health} health
 * @param {Cluster} cluster
 */
function totalsOf({ partitions = 0, partitionsWhole = 0, partitionsWithoutQuorum: failing = 0 }, cluster) {
  const whole = Math.min(partitionsWhole, cluster.partitionsWhole ?? 0);
  return `${count(whole)} whole · ${count(partitions - whole - failing)} degraded · ${count(failing)} without a quorum`;
}

/** @param {Layout["partitions"][number] | undefined} replicas */
function describe(replicas) {
  if (!replicas) return undefined;
  const { partition, nodes, previous, next } = replicas;
  return `Partition ${partition} ${next.length ? `moves from ${names(previous)} to ${names(next)}` : `is on ${names(nodes)}`}.`;
}

/**
 * @param {Cluster} cluster
 * @param {Layout} layout
 * @param {number} columns
 */
function rowsOf(cluster, layout, columns) {
  const up = new Set(cluster.members.filter((member) => !isDown(member)).map((member) => member.node));
  const blank = () => ({ held: 0, cells: new Array(columns).fill(-1) });
  const rows = new Map(cluster.members.map((member) => [member.node, blank()]));
  for (const { partition, nodes, previous, next, phase } of layout.partitions) {
    const x = Math.floor((partition * columns) / layout.partitions.length);
    for (const node of new Set([...nodes, ...previous, ...next])) {
      const row = rows.get(node) ?? blank();
      let state = "held";
      if (!up.has(node)) state = "down";
      else if (phase === "JOINING" && !previous.includes(node)) state = "incoming";
      else if (next.length && !next.includes(node)) state = "outgoing";
      row.cells[x] = Math.max(row.cells[x], ORDER.indexOf(state));
      row.held += Number(nodes.includes(node));
      rows.set(node, row);
    }
  }
  return [...rows].map(([node, { held, cells }]) => ({
    node,
    held,
    shapes: ORDER.map((_, state) => cells.map((cell, x) => (cell === state ? `M${x} 0h1v1h-1z` : "")).join("")),
  }));
}
