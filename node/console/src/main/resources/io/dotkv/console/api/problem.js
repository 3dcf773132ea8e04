/** @import { Failure } from "./types.js" */

/** A call that has failed. */
export class Problem extends Error {
  /**
   * @param {string} message
   * @param {{status?: number, reason?: string, outcome?: string, lost?: boolean}} [facts]
   */
  constructor(message, { status = 0, reason = "", outcome = "", lost = false } = {}) {
    super(message);
    this.status = status;
    this.reason = reason;
    /** Whether a write may have been applied. */
    this.unknown = outcome === "UNKNOWN";
    /** Whether the node itself gave no answer. */
    this.lost = lost;
  }

  /** @param {unknown} error */
  static of(error) {
    return error instanceof Problem ? error : new Problem(error instanceof Error ? error.message : String(error));
  }

  /**
   * Reads problem details. A proxy in between can answer with anything else.
   * @param {number} status
   * @param {string} body
   */
  static parse(status, body) {
    try {
      const details = JSON.parse(body);
      return new Problem(details.detail || details.title, { status, ...details });
    } catch {
      const outcome = status >= 500 ? "UNKNOWN" : "";
      return new Problem(`The answer has the status ${status}.`, { status, outcome });
    }
  }

  /**
   * The failure of one operation of a batch.
   * @param {Failure} failure
   */
  static ofBatch(failure) {
    const { reason, outcome = "UNKNOWN" } = Object.assign({}, ...failure.details);
    return new Problem(failure.message, { reason, outcome: REFUSALS.includes(failure.code) ? "" : outcome });
  }
}

/** The gRPC codes that promise that nothing was applied. */
const REFUSALS = [3, 7, 8, 9, 14, 16];
