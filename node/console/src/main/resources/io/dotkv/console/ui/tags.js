// One function for each element: p("text") or p({class: "hint"}, "text"). A string is always text, never markup.
/** @import { JSX, VNode } from "preact" */
import { h } from "preact";

/** @typedef {VNode<any> | string | number | boolean | null | undefined} Leaf */
/** @typedef {Leaf | (Leaf | (Leaf | Leaf[])[])[]} Child */

/**
 * @template {keyof JSX.IntrinsicElements} T
 * @param {T} name
 * @returns {(first?: JSX.IntrinsicElements[T] | Child, ...children: Child[]) => VNode<any>}
 */
function tag(name) {
  // A node of Preact has no constructor, and an array has another.
  return (/** @type {any} */ first, ...children) =>
    first?.constructor === Object ? h(String(name), first, ...children) : h(String(name), null, first, ...children);
}

export const a = tag("a");
export const button = tag("button");
export const circle = tag("circle");
export const code = tag("code");
export const dd = tag("dd");
export const details = tag("details");
export const dialog = tag("dialog");
export const div = tag("div");
export const dl = tag("dl");
export const dt = tag("dt");
export const form = tag("form");
export const g = tag("g");
export const h1 = tag("h1");
export const h2 = tag("h2");
export const h3 = tag("h3");
export const header = tag("header");
export const img = tag("img");
export const input = tag("input");
export const label = tag("label");
export const li = tag("li");
export const main = tag("main");
export const nav = tag("nav");
export const ol = tag("ol");
export const option = tag("option");
export const p = tag("p");
export const path = tag("path");
export const pre = tag("pre");
export const progress = tag("progress");
export const rect = tag("rect");
export const section = tag("section");
export const select = tag("select");
export const span = tag("span");
export const strong = tag("strong");
export const summary = tag("summary");
export const svg = tag("svg");
export const table = tag("table");
export const tbody = tag("tbody");
export const td = tag("td");
export const text = tag("text");
export const textarea = tag("textarea");
export const th = tag("th");
export const thead = tag("thead");
export const time = tag("time");
export const tr = tag("tr");
export const ul = tag("ul");
