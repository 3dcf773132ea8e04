import { useEffect, useRef, useState } from "preact/hooks";
import { Problem } from "../api/problem.js";

export const POLL_MILLIS = 2000;

/**
 * @template T
 * @typedef {{data?: T, problem?: Problem, reload: () => void}} Loaded
 */

/** Whether the tab can be seen. */
export function useVisible() {
  const [visible, setVisible] = useState(!document.hidden);
  useEffect(() => {
    const update = () => setVisible(!document.hidden);
    document.addEventListener("visibilitychange", update);
    return () => document.removeEventListener("visibilitychange", update);
  }, []);
  return visible;
}

/**
 * Loads something while the tab is visible. Calls never overlap. After a failure the last data stay, and the call is
 * repeated if it is polled or the node was lost.
 * @template T
 * @param {(signal: AbortSignal) => Promise<T>} load
 * @param {unknown[]} subject what is loaded: when it changes, the old data are dropped
 * @param {{every?: number | ((data: T) => number), version?: unknown}} [options] the pause between two calls, 0 for
 *   none; and something whose change makes the data outdated
 * @returns {Loaded<T>}
 */
export function useLoad(load, subject, { every = 0, version } = {}) {
  const id = JSON.stringify(subject);
  const [state, setState] = useState(/** @type {{id?: string, data?: T, problem?: Problem}} */ ({}));
  const [round, setRound] = useState(0);
  const visible = useVisible();
  const latest = useRef(load);
  latest.current = load;

  useEffect(() => {
    if (!visible) return;
    const stop = new AbortController();
    let timer = 0;
    const run = async () => {
      let pause;
      try {
        const data = await latest.current(stop.signal);
        if (stop.signal.aborted) return;
        setState({ id, data });
        pause = typeof every === "function" ? every(data) : every;
      } catch (error) {
        if (stop.signal.aborted) return;
        const problem = Problem.of(error);
        setState((old) => ({ id, problem, data: old.id === id ? old.data : undefined }));
        pause = every || problem.lost ? Math.max(POLL_MILLIS, Number(every) || 0) : 0;
      }
      if (pause) timer = window.setTimeout(run, pause);
    };
    run();
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [id, version, round, visible]);

  return { ...(state.id === id ? state : {}), reload: () => setRound((n) => n + 1) };
}

/**
 * @template T
 * @typedef {Loaded<{items: T[]}> & {page: number, previous?: () => void, next?: () => void}} Pages
 */

/** A page can be empty although more follow. So many are skipped before the user is asked. */
const EMPTY_PAGES = 20;

/**
 * Loads a list, of which only one page is in memory.
 * @template T
 * @param {(pageToken: string, signal: AbortSignal) => Promise<{items: T[], nextPageToken: string}>} load
 * @param {unknown[]} subject
 * @param {{every?: number | ((page: {items: T[]}) => number), version?: unknown}} [options]
 * @returns {Pages<T>}
 */
export function usePages(load, subject, options) {
  const id = JSON.stringify(subject);
  const [trail, setTrail] = useState({ id, tokens: [""] });
  const tokens = trail.id === id ? trail.tokens : [""];
  const token = tokens[tokens.length - 1];
  const loaded = useLoad(
    async (signal) => {
      let page = await load(token, signal);
      for (let i = 0; i < EMPTY_PAGES && !page.items.length && page.nextPageToken; i++) {
        page = await load(page.nextPageToken, signal);
      }
      return page;
    },
    [id, token],
    options,
  );
  const next = loaded.data?.nextPageToken;
  return {
    ...loaded,
    page: tokens.length,
    previous: tokens.length > 1 ? () => setTrail({ id, tokens: tokens.slice(0, -1) }) : undefined,
    next: next ? () => setTrail({ id, tokens: [...tokens, next] }) : undefined,
  };
}
