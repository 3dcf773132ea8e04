/** @import { Activity } from "../api/types.js" */
/** @import { Rates } from "./rates.js" */
import { h } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import { clock, compact } from "../ui/format.js";
import { dd, div, dl, dt, h2, section, span } from "../ui/tags.js";
import { NO_RATES, ratesBetween } from "./rates.js";

/** @typedef {Rates & {seconds: number}} Sample */
/** @typedef {{name: keyof Rates, label: string, colour: string}} Line */

const KEPT_SECONDS = 300;
const SHORTEST_SECONDS = 60;
/** After a longer pause, such as in another view, the lines have a gap. */
const GAP_SECONDS = 10;
const HEIGHT = 120;

/** @type {{title: string, unit: string, lines: Line[]}[]} */
const CHARTS = [
  {
    title: "Throughput",
    unit: "per second",
    lines: [
      { name: "reads", label: "Reads", colour: "first" },
      { name: "writes", label: "Writes", colour: "second" },
    ],
  },
  {
    title: "Latency",
    unit: "milliseconds",
    lines: [
      { name: "p50", label: "Median", colour: "first" },
      { name: "p99", label: "99th percentile", colour: "second" },
    ],
  },
  { title: "Errors", unit: "per second", lines: [{ name: "failures", label: "Failed requests", colour: "failed" }] },
];

/** The nodes keep no series, so the page does, also while it shows another view. */
let samples = /** @type {Sample[]} */ ([]);
let last = /** @type {{activity: Activity, seconds: number} | undefined} */ (undefined);

/** @param {Activity | undefined} activity */
function record(activity) {
  if (!activity || activity === last?.activity) return samples;
  const seconds = Date.now() / 1000;
  const rates = last && seconds - last.seconds < GAP_SECONDS ? ratesBetween(last.activity, activity) : NO_RATES;
  last = { activity, seconds };
  if (rates) samples = [...samples.filter((old) => old.seconds > seconds - KEPT_SECONDS), { ...rates, seconds }];
  return samples;
}

/** @param {{activity?: Activity}} props */
export function Charts({ activity }) {
  const recorded = useMemo(() => record(activity), [activity]);
  return div(
    { class: "charts" },
    CHARTS.map((chart) => h(Chart, { ...chart, samples: recorded })),
  );
}

/** @param {typeof CHARTS[0] & {samples: Sample[]}} props */
function Chart({ title, unit, lines, samples }) {
  const root = useRef(/** @type {HTMLElement | null} */ (null));
  const plot = useRef(/** @type {uPlot | undefined} */ (undefined));
  const [pointed, setPointed] = useState(/** @type {number | null | undefined} */ (null));
  useLayoutEffect(() => {
    const card = /** @type {HTMLElement} */ (root.current);
    const area = /** @type {HTMLElement} */ (card.querySelector(".plot"));
    const chart = (plot.current = new uPlot(optionsOf(card, lines, setPointed), [[], ...lines.map(() => [])], area));
    const resizes = new ResizeObserver(() => chart.setSize({ width: area.clientWidth, height: HEIGHT }));
    const themes = new MutationObserver(() => chart.redraw());
    resizes.observe(area);
    themes.observe(document.documentElement, { attributes: true });
    return () => (resizes.disconnect(), themes.disconnect(), chart.destroy());
  }, []);
  useEffect(() => {
    plot.current?.setData([samples.map((s) => s.seconds), ...lines.map((line) => samples.map((s) => s[line.name]))]);
  }, [samples]);

  const sample = samples.at(pointed ?? -1);
  const figure = (/** @type {number | null | undefined} */ value) => (typeof value === "number" ? compact(value) : "–");
  return section(
    { class: "card chart", ref: root },
    div(
      { class: "row spread" },
      h2(title),
      span({ class: "hint" }, sample && typeof pointed === "number" ? `at ${clock(sample.seconds * 1000)}` : unit),
    ),
    dl(
      lines.map((line) =>
        div(dt(span({ class: `swatch ${line.colour}` }), line.label), dd(figure(sample?.[line.name]))),
      ),
    ),
    div({ class: "plot", role: "img", "aria-label": `${title} in the last minutes` }),
  );
}

/**
 * @param {HTMLElement} card
 * @param {Line[]} lines
 * @param {(index: number | null | undefined) => void} point
 * @returns {uPlot.Options}
 */
function optionsOf(card, lines, point) {
  // A canvas knows no CSS, so each drawing takes the colours from elements of the card.
  const style = (/** @type {string} */ selector) => getComputedStyle(card.querySelector(selector) ?? card);
  const faint = (/** @type {string} */ colour) => colour.replace("rgb(", "rgba(").replace(")", ", 0.08)");
  const axis = { stroke: () => style(".hint").color, font: `11px ${style("h2").fontFamily}`, ticks: { show: false } };
  const grid = { stroke: () => getComputedStyle(card).borderTopColor, width: 1 };
  return {
    width: 300,
    height: HEIGHT,
    padding: [8, 4, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false }, points: { show: false } },
    hooks: { setCursor: [(chart) => point(chart.cursor.idx)] },
    scales: {
      x: {
        range: ({ data: [times] }) => {
          const end = times[times.length - 1] ?? Date.now() / 1000;
          return [Math.min(times[0] ?? end, end - SHORTEST_SECONDS), end];
        },
      },
      y: { range: (_, __, max) => [0, Math.max(1, (max ?? 0) * 1.15)] },
    },
    axes: [
      { ...axis, size: 22, space: 90, grid: { show: false }, values: (_, ticks) => ticks.map((s) => clock(s * 1000)) },
      { ...axis, size: 38, space: 28, grid, values: (_, ticks) => ticks.map(compact) },
    ],
    series: [
      {},
      ...lines.map(({ colour }) => ({
        // The second line can lie on the first.
        width: colour === "first" ? 2.5 : 1.5,
        points: { show: false },
        stroke: () => style(`.${colour}`).color,
        fill: () => faint(style(`.${colour}`).color),
      })),
    ],
  };
}
