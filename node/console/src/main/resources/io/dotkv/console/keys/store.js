// Reads and writes of one key. They use the JSON routes, because a browser would resolve a key such as ".." in a path.
/** @import { Bytes } from "../api/bytes.js" */
/** @import { Body, Consistency, Content, PlainValues } from "../api/types.js" */
import { toField } from "../api/bytes.js";
import { get, post } from "../api/client.js";
import { Problem } from "../api/problem.js";
import { isRetry } from "../ui/actions.js";

/**
 * A key with the chosen levels.
 * @typedef {object} Target
 * @property {Bytes} key
 * @property {Consistency} reads
 * @property {Consistency} writes
 * @property {boolean} writable
 * @property {() => void} changed to call after a write
 */
/**
 * @typedef {object} KeyState
 * @property {PlainValues} plain
 * @property {Content} [content] if it has data types; without the elements of large collections
 * @property {{kind: string, size?: string, expiresAt?: string}} [collection]
 */

const ANSWER_BYTES = 16 << 20;
const COLLECTIONS = ["SET", "MAP", "SORTED_SET", "LIST", "STREAM"];

/**
 * @param {Target} target
 * @param {AbortSignal} signal
 * @returns {Promise<KeyState>}
 */
export async function readKey({ key, reads }, signal) {
  const request = { ...toField("key", key), consistency: reads };
  const limit = { maxAnswerBytes: ANSWER_BYTES };
  const [result] = (await post("/v1/batch/get", { gets: [{ ...request, ...limit }], ...limit }, signal)).results;
  const plain = /** @type {PlainValues} */ (succeeded(result).get);
  const [read, collection] = await Promise.all([
    plain.types.length ? get("/v1/types", { ...request, ...limit, paged: true }, signal) : undefined,
    plain.types.some((type) => COLLECTIONS.includes(type))
      ? get("/v1/collections/describe", request, signal)
      : undefined,
  ]);
  return { plain, content: read?.content, collection };
}

/**
 * A check before a write. Its failure is no unknown outcome, because nothing was sent yet.
 * @param {Bytes} key
 * @param {Consistency} consistency
 */
export async function exists(key, consistency) {
  try {
    const { results } = await post("/v1/batch/get", { gets: [{ ...toField("key", key), consistency }] });
    const found = succeeded(results[0]).get;
    return Boolean(found?.values.length || found?.types.length);
  } catch (cause) {
    throw new Error(Problem.of(cause).message, { cause });
  }
}

/**
 * The fields that every write of the key has.
 * @param {Pick<Target, "key" | "writes">} target
 * @param {string} requestId
 */
export const writeOf = ({ key, writes }, requestId) => ({
  ...toField("key", key),
  consistency: writes,
  requestId,
  retry: isRetry(requestId) || undefined,
});

/** @param {NonNullable<Body<"/v1/batch/put">["puts"]>[number]} request */
export async function put(request) {
  return succeeded((await post("/v1/batch/put", { puts: [request] })).results[0]).put;
}

/** @param {NonNullable<Body<"/v1/batch/delete">["deletes"]>[number]} request */
export async function deleteKey(request) {
  succeeded((await post("/v1/batch/delete", { deletes: [request] })).results[0]);
}

/**
 * @template {{failure?: import("../api/types.js").Failure}} T
 * @param {T} result
 */
function succeeded(result) {
  if (result.failure) throw Problem.ofBatch(result.failure);
  return result;
}

/**
 * The last of some instants of expiry, where a missing one means never.
 * @param {(string | undefined)[]} instants
 */
export function latest(instants) {
  const millis = (/** @type {string | undefined} */ instant) => (instant ? Date.parse(instant) : Infinity);
  return instants.reduce((last, instant) => (millis(instant) > millis(last) ? instant : last), instants[0]);
}
