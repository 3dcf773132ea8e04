/** @import { JSX } from "preact" */
/** @import { Loaded, Pages } from "./load.js" */
/** @import { Child } from "./tags.js" */
import { h } from "preact";
import { ActionButton } from "./actions.js";
import { relative, TTL_PATTERN } from "./format.js";
import * as t from "./tags.js";

/** @typedef {"good" | "warn" | "bad" | "info" | "plain"} Tone */

/**
 * @param {string} title
 * @param {string} text
 * @param {Child[]} tools
 */
export const pageHead = (title, text, ...tools) =>
  t.div({ class: "page-head" }, t.div(t.h1(title), t.p({ class: "hint" }, text)), t.div({ class: "fields" }, ...tools));

/**
 * @param {Child} title
 * @param {Child} tools
 * @param {Child[]} children
 */
export const card = (title, tools, ...children) =>
  t.section({ class: "card stack" }, t.div({ class: "row spread" }, t.h2(title), tools), ...children);

/**
 * @param {Tone} tone
 * @param {Child} text
 */
export const badge = (tone, text) => t.span({ class: `badge ${tone}` }, text);

/**
 * @param {Tone} tone
 * @param {Child[]} children
 */
export const note = (tone, ...children) => t.div({ class: `note ${tone}` }, ...children);

/** @param {Child[]} children */
export const hint = (...children) => t.p({ class: "hint" }, ...children);

/**
 * @param {string} title
 * @param {Child[]} children
 */
export const empty = (title, ...children) => t.div({ class: "empty" }, t.strong(title), ...children);

/** @param {string} instant */
export const when = (instant) => t.time({ dateTime: instant, title: instant }, relative(instant));

/** @param {([string, Child] | false | undefined | "")[]} pairs */
export const facts = (pairs) =>
  t.dl(
    { class: "facts" },
    pairs.map((pair) => pair && t.div(t.dt(pair[0]), t.dd(pair[1]))),
  );

/**
 * A line to copy.
 * @param {string} text
 */
export const copyable = (text) =>
  t.div(
    { class: "copyable" },
    t.code(text),
    navigator.clipboard &&
      h(ActionButton, {
        label: "Copy",
        class: "small",
        done: "Copied",
        run: () => navigator.clipboard.writeText(text),
      }),
  );

/**
 * @param {string} name
 * @param {string[]} columns a column whose name begins with # has numbers; one without a name has buttons
 * @param {Child[][]} rows
 */
export function grid(name, columns, rows) {
  const styles = columns.map((column) => (!column || column.startsWith("#") ? "right" : undefined));
  const heads = columns.map((column) => column.replace("#", "") || t.span({ class: "unseen" }, "Actions"));
  return t.div(
    { class: "scroll", tabIndex: 0, role: "group", "aria-label": name },
    t.table(
      t.thead(t.tr(heads.map((head, i) => t.th({ class: styles[i], scope: "col" }, head)))),
      t.tbody(rows.map((cells) => t.tr(cells.map((cell, i) => t.td({ class: styles[i] }, cell))))),
    ),
  );
}

/**
 * Shows what was loaded, or why not. Data that could not be renewed stay below the reason.
 * @template T
 * @param {Loaded<T>} loaded
 * @param {(data: T) => Child} show
 * @param {Child} [remedy] a further button
 */
export function shown({ data, problem, reload }, show, remedy) {
  const retry = t.div({ class: "row" }, t.button({ class: "small", onClick: reload }, "Try again"), remedy);
  return t.div(
    { class: "stack" },
    problem && !(problem.lost && data !== undefined) && note("bad", t.p({ role: "alert" }, problem.message), retry),
    data !== undefined ? show(data) : !problem && t.p({ class: "hint loading" }, "Loading…"),
  );
}

/** @param {Pick<Pages<unknown>, "page" | "previous" | "next">} pages */
export const pager = ({ page, previous, next }) =>
  (previous || next) &&
  t.div(
    { class: "row spread" },
    t.button({ class: "small", "aria-disabled": !previous, onClick: previous }, "Previous"),
    t.span({ class: "hint" }, `Page ${page}`),
    t.button({ class: "small", "aria-disabled": !next, onClick: next }, "Next"),
  );

/**
 * @param {string} name
 * @param {{label: string, href: string, current: boolean}[]} links
 */
export const tabs = (name, links) =>
  t.nav(
    { class: "tabs", "aria-label": name },
    links.map(({ label, href, current }) => t.a({ href, "aria-current": current ? "page" : undefined }, label)),
  );

/**
 * @param {string} name
 * @param {string} value
 * @param {(value: string) => void} change
 * @param {JSX.IntrinsicElements["input"]} [more]
 */
export const field = (name, value, change, more) =>
  t.label(
    { class: "field" },
    t.span(name),
    t.input({ value, onInput: (e) => change(e.currentTarget.value), autocomplete: "off", spellcheck: false, ...more }),
  );

/**
 * @param {string} value
 * @param {(value: string) => void} change
 * @param {string} placeholder what an empty field means
 */
export const ttlField = (value, change, placeholder) =>
  field("Time to live", value, change, { placeholder, pattern: TTL_PATTERN, title: "Such as 90s, 30m, 12h or 7d" });

/**
 * @template {string} T
 * @param {string} name
 * @param {T} value
 * @param {(value: T) => void} change
 * @param {readonly (T | readonly [T, string])[]} options values, or values with their labels
 */
export const choice = (name, value, change, options) =>
  t.label(
    { class: "field" },
    t.span(name),
    t.select(
      { value, "aria-label": name, onChange: (event) => change(/** @type {T} */ (event.currentTarget.value)) },
      options.map((o) => (typeof o === "string" ? t.option({ value: o }, o) : t.option({ value: o[0] }, o[1]))),
    ),
  );
