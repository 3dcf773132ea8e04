import { Fragment, h } from "preact";
import { useEffect } from "preact/hooks";
import { get, refusals, token } from "../api/client.js";
import { Problem } from "../api/problem.js";
import { Actions } from "../ui/actions.js";
import { useLoad } from "../ui/load.js";
import { shown } from "../ui/parts.js";
import { main } from "../ui/tags.js";
import { accessOf } from "./access.js";
import { Shell } from "./shell.js";
import { SignIn } from "./sign-in.js";

/** Roles seldom change, and a refusal renews them at once. */
const IDENTITY_MILLIS = 30_000;

/** Finds out who the caller is, and asks for a token if the node needs one. */
export function App() {
  const identity = useLoad(identify, [], { every: (known) => ("refusal" in known ? 0 : IDENTITY_MILLIS) });
  useEffect(() => refusals.addEventListener("denied", identity.reload), []);
  const signOut = () => {
    token.clear();
    // Nothing that the user has seen stays in memory.
    location.replace("./");
  };
  const { data } = identity;
  if (!data) return main(shown(identity, () => null));
  if ("refusal" in data) return h(SignIn, { refusal: data.refusal, retry: identity.reload });
  return h(Fragment, {}, h(Shell, { access: accessOf(data), signOut }), h(Actions, {}));
}

/** @param {AbortSignal} signal */
async function identify(signal) {
  try {
    return await get("/v1/whoami", {}, signal);
  } catch (error) {
    const problem = Problem.of(error);
    if (problem.status !== 401) throw problem;
    const refusal = token.get() ? problem.message : "";
    token.clear();
    return { refusal };
  }
}
