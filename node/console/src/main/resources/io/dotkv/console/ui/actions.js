// Every change goes through act(), so each asks and reports in the same way. Its outcome outlasts the view.
/** @import { ComponentChildren } from "preact" */
/** @import { Child } from "./tags.js" */
import { Fragment, h } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { hex } from "../api/bytes.js";
import { Problem } from "../api/problem.js";
import { button, dialog, div, form, h2, p, strong } from "./tags.js";

/** @typedef {{title: string, text: Child, verb: string}} Question */
/**
 * @typedef {object} Action
 * @property {(requestId: string) => Promise<unknown>} run
 * @property {string} [done] what to say after a success
 * @property {Question} [ask] for what cannot be undone
 * @property {boolean} [once] true if a retry could apply it twice
 * @property {number} [retryMillis] for how long the cluster surely knows its request id
 */
/** @typedef {{tone: string, title: string, text?: string, retry?: () => void}} Outcome */

const DONE_MILLIS = 4000;
/** The cluster knows the id of an ordinary write for 20 minutes. */
const RETRY_MILLIS = 15 * 60_000;
const TOO_LATE = "A retry could now apply the change twice. Look at the data, and repeat it only if it is missing.";

let report = (/** @type {Outcome | undefined} */ outcome) => void outcome;
let confirmed = (/** @type {Question} */ question) => Promise.resolve(!question);
/** The request ids of the changes that the user has sent again. */
const retries = /** @type {Set<string>} */ (new Set());

/** @param {string} requestId */
export const isRetry = (requestId) => retries.has(requestId);

/** @param {Action} action */
export async function act(action) {
  if (action.ask && !(await confirmed(action.ask))) return;
  await attempt(action, Array.from(crypto.getRandomValues(new Uint8Array(16)), hex).join(""), Date.now());
}

/**
 * @param {Action} action
 * @param {string} requestId
 * @param {number} began when the first attempt was made
 */
async function attempt(action, requestId, began, retried = false) {
  if (retried && Date.now() - began > (action.retryMillis ?? RETRY_MILLIS)) {
    return report({ tone: "warn", title: "The outcome is unknown", text: TOO_LATE });
  }
  report(undefined);
  if (retried) retries.add(requestId);
  try {
    await action.run(requestId);
    if (action.done) report({ tone: "good", title: action.done });
  } catch (error) {
    const problem = Problem.of(error);
    // The refusal of a retry says nothing about the first attempt.
    if (problem.unknown || retried) {
      const retry = action.once ? undefined : () => attempt(action, requestId, began, true);
      const text = `The change may have been applied, or may be later. ${problem.message}`;
      report({ tone: "warn", title: "The outcome is unknown", text, retry });
    } else {
      report({ tone: "bad", title: "Nothing was changed", text: problem.message });
    }
  }
}

/** Shows the question and the outcome of the last action. */
export function Actions() {
  const [outcome, setOutcome] = useState(/** @type {Outcome | undefined} */ (undefined));
  const [asked, setAsked] = useState(/** @type {Parameters<typeof Confirmation>[0] | undefined} */ (undefined));
  report = (next) => void setOutcome(next);
  confirmed = (question) =>
    new Promise((resolve) => setAsked({ ...question, answer: (yes) => (setAsked(undefined), resolve(yes)) }));
  useEffect(() => {
    const timer = outcome?.tone === "good" ? setTimeout(() => setOutcome(undefined), DONE_MILLIS) : undefined;
    return () => clearTimeout(timer);
  }, [outcome]);

  return div(
    asked && h(Confirmation, asked),
    div(
      { class: "toasts", role: "status" },
      outcome &&
        div(
          { class: `toast ${outcome.tone}` },
          strong(outcome.title),
          outcome.text && p(outcome.text),
          outcome.text &&
            div(
              { class: "row" },
              outcome.retry && button({ onClick: outcome.retry }, "Retry the same change"),
              button({ onClick: () => setOutcome(undefined) }, "Dismiss"),
            ),
        ),
    ),
  );
}

/** @param {Question & {answer: (yes: boolean) => void}} props */
function Confirmation({ title, text, verb, answer }) {
  const element = useRef(/** @type {HTMLDialogElement | null} */ (null));
  useLayoutEffect(() => element.current?.showModal(), []);
  return dialog(
    { ref: element, "aria-labelledby": "question", onClose: () => answer(element.current?.returnValue === "yes") },
    form(
      { method: "dialog", class: "stack" },
      h2({ id: "question" }, title),
      p(text),
      div({ class: "row end" }, button("Cancel"), button({ class: "danger solid", value: "yes" }, verb)),
    ),
  );
}

/**
 * Runs one action at a time.
 * @returns {[boolean, (action: Action) => void]}
 */
function useAction() {
  const [busy, setBusy] = useState(false);
  const running = useRef(false);
  return [
    busy,
    async (action) => {
      if (running.current) return;
      setBusy((running.current = true));
      await act(action);
      setBusy((running.current = false));
    },
  ];
}

/** @param {Action & {label: string, name?: string, class?: string}} props the name is for screen readers */
export function ActionButton({ label, name, class: style, ...action }) {
  const [busy, start] = useAction();
  return button(
    { type: "button", class: style, "aria-label": name, "aria-disabled": busy, onClick: () => start(action) },
    label,
  );
}

/** @param {Action & {label: string, class?: string, cancel?: () => void, children?: ComponentChildren}} props */
export function ActionForm({ label, class: style = "fields", cancel, children, ...action }) {
  const [busy, start] = useAction();
  return form(
    { class: style, onSubmit: (event) => (event.preventDefault(), start(action)) },
    h(Fragment, {}, children),
    div(
      { class: "row" },
      button({ class: style === "fields" ? "" : "primary", "aria-disabled": busy }, label),
      cancel && button({ type: "button", onClick: cancel }, "Cancel"),
    ),
  );
}
