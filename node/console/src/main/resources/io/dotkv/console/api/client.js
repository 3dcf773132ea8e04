// The one place that calls the node. Paths, requests and answers have the types of its OpenAPI document.
/** @import { Answer, Body, Changes, PathOf, Query } from "./types.js" */
import { Problem } from "./problem.js";

const TOKEN = "dotkv.token";
/** Above the node's own deadline, whose error says more. */
const TIMEOUT_MILLIS = 15_000;
/** A watch has a heartbeat every 5 s. */
const SILENCE_MILLIS = 12_000;

/** A password can have characters that a header cannot. */
function authorizationOf(/** @type {string} */ secret) {
  if (/^[!-~]+$/.test(secret)) return `Bearer ${secret}`;
  return `Basic ${btoa(String.fromCharCode(...new TextEncoder().encode(`default:${secret}`)))}`;
}

export const token = {
  get: () => sessionStorage.getItem(TOKEN),
  set: (/** @type {string} */ secret) => sessionStorage.setItem(TOKEN, secret),
  clear: () => sessionStorage.removeItem(TOKEN),
};

/** Emits "denied" when the node refuses the credentials or their roles. */
export const refusals = new EventTarget();

/**
 * @template {PathOf<"get">} P
 * @param {P} path
 * @param {Query<P, "get">} query
 * @param {AbortSignal} [signal]
 * @returns {Promise<Answer<P, "get">>}
 */
export function get(path, query, signal) {
  return call("GET", withQuery(path, query), undefined, signal);
}

/**
 * @template {PathOf<"post">} P
 * @param {P} path
 * @param {Body<P>} body
 * @param {AbortSignal} [signal]
 * @returns {Promise<Answer<P, "post">>}
 */
export function post(path, body, signal) {
  return call("POST", path, JSON.stringify(body), signal);
}

/**
 * @template {PathOf<"delete">} P
 * @param {P} path
 * @param {Query<P, "delete">} query
 * @returns {Promise<Answer<P, "delete">>}
 */
export function remove(path, query) {
  return call("DELETE", withQuery(path, query));
}

/**
 * Yields the answers of a watch until it ends. It uses fetch, because EventSource cannot send a token.
 * @param {Query<"/v1/watch", "get">} query
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<Changes>}
 */
export async function* watch(query, signal) {
  const stop = new AbortController();
  let silence = setTimeout(() => stop.abort(), SILENCE_MILLIS);
  try {
    const response = await send(
      "GET",
      withQuery("/v1/watch", query),
      undefined,
      AbortSignal.any([signal, stop.signal]),
    );
    const reader = /** @type {ReadableStream} */ (response.body).pipeThrough(new TextDecoderStream()).getReader();
    let rest = "";
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      clearTimeout(silence);
      silence = setTimeout(() => stop.abort(), SILENCE_MILLIS);
      const events = (rest + chunk.value).split("\n\n");
      rest = events.pop() ?? "";
      for (const { event, data } of events.map(fieldsOf)) {
        if (event === "end") return;
        if (event === "problem") throw Problem.parse(0, data);
        if (data) yield JSON.parse(data);
      }
    }
    throw noAnswer();
  } catch (error) {
    throw error instanceof Problem ? error : noAnswer();
  } finally {
    clearTimeout(silence);
    stop.abort();
  }
}

/** @param {string} event */
function fieldsOf(event) {
  const lines = event.split("\n").map((line) => [line.split(":", 1)[0], line.slice(line.indexOf(":") + 1).trim()]);
  return /** @type {Record<string, string>} */ (Object.fromEntries(lines));
}

/**
 * @param {string} method
 * @param {string} url
 * @param {string} [body]
 * @param {AbortSignal} [signal]
 */
async function call(method, url, body, signal) {
  const timeout = AbortSignal.timeout(TIMEOUT_MILLIS);
  try {
    return await (await send(method, url, body, signal ? AbortSignal.any([signal, timeout]) : timeout)).json();
  } catch (error) {
    throw error instanceof Problem ? error : noAnswer();
  }
}

/**
 * @param {string} method
 * @param {string} url
 * @param {string | undefined} body
 * @param {AbortSignal} signal
 */
async function send(method, url, body, signal) {
  const headers = new Headers(body ? { "Content-Type": "application/json" } : {});
  // Behind a proxy, the node cannot tell its own page by the header Origin.
  headers.set("Dotkv-Same-Origin", "1");
  if (token.get()) headers.set("Authorization", authorizationOf(token.get() ?? ""));
  // Relative to the page, which a proxy may serve below a path.
  const response = await fetch(`.${url}`, { method, headers, body, signal, cache: "no-store" });
  if (response.ok) return response;
  if ([401, 403].includes(response.status) && !url.startsWith("/v1/whoami")) {
    refusals.dispatchEvent(new Event("denied"));
  }
  throw Problem.parse(response.status, await response.text());
}

function noAnswer() {
  return new Problem("The node did not answer.", { lost: true, outcome: "UNKNOWN" });
}

/**
 * @param {string} path
 * @param {unknown} query
 */
function withQuery(path, query) {
  const pairs = Object.entries(query ?? {})
    .filter(([, value]) => value !== undefined && value !== "")
    .map(([name, value]) => `${name}=${encodeURIComponent(value)}`);
  return pairs.length ? `${path}?${pairs.join("&")}` : path;
}
