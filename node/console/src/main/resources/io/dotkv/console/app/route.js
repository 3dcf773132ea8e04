// The place in the console is the fragment of the address, such as #/keys?key=cart. A fragment reaches no server.
import { useEffect, useState } from "preact/hooks";

/** @typedef {Record<string, string | undefined>} Params */

function current() {
  const [, view, query] = /^#?\/?([^?]*)\??(.*)$/s.exec(location.hash) ?? [];
  return { view, params: /** @type {Params} */ (Object.fromEntries(new URLSearchParams(query))) };
}

export function useRoute() {
  const [route, setRoute] = useState(current);
  useEffect(() => {
    const update = () => setRoute(current());
    addEventListener("hashchange", update);
    update();
    return () => removeEventListener("hashchange", update);
  }, []);
  return route;
}

/**
 * @param {string} view
 * @param {Params} [params]
 */
export function link(view, params = {}) {
  const query = String(new URLSearchParams(Object.entries(params).flatMap(([k, v]) => (v ? [[k, v]] : []))));
  return `#/${view}${query && "?"}${query}`;
}
