// The nodes that .ci/console-check has started, and calls to them from outside the browser.
import { readFileSync } from "node:fs";

/** @param {string} name */
export function setting(name) {
  const value = process.env[name];
  if (!value) throw new Error(`${name} is not set. Run .ci/console-check.`);
  return value;
}

/**
 * Gets, or with a body posts. Throws unless the node, and each operation of a batch, succeeds.
 * @param {string} url
 * @param {object} [body]
 * @param {string} [token]
 * @returns {Promise<any>}
 */
export async function call(url, body, token) {
  const headers = { "Content-Type": "application/json", ...(token && { Authorization: `Bearer ${token}` }) };
  const response = await fetch(url, { method: body ? "POST" : "GET", headers, body: JSON.stringify(body) });
  const text = await response.text();
  if (!response.ok || text.includes('"failure"')) throw new Error(`${url}: ${text}`);
  return JSON.parse(text);
}

/**
 * @param {string} node
 * @param {object[]} puts
 * @param {string} [token]
 */
export const putAll = (node, puts, token) => call(`${node}/v1/batch/put?timeout=60s`, { puts }, token);

/**
 * The plain values of a key.
 * @param {string} node
 * @param {string | Buffer} key
 * @returns {Promise<{bytes: Buffer, expiresAt?: string}[]>}
 */
export async function valuesOf(node, key) {
  const gets = [{ rawKey: Buffer.from(key).toString("base64"), form: "RAW" }];
  const { values } = (await call(`${node}/v1/batch/get`, { gets })).results[0].get;
  return values.map((/** @type {any} */ v) => ({ bytes: Buffer.from(v.rawValue, "base64"), expiresAt: v.expiresAt }));
}

export const adminToken = () => readFileSync(setting("CONSOLE_TOKEN_FILE"), "utf8").trim();
