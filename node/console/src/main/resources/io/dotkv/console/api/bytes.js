/**
 * A key, a value or an element: a string if it is valid UTF-8, and otherwise its bytes.
 * @typedef {string | Uint8Array<ArrayBuffer>} Bytes
 */

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
/** What a field of a form would drop or change, or a reader would not see. */
const HIDDEN = /[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069\ufeff]/gu;
const NAMES = /** @type {Record<string, string>} */ ({ "\n": "n", "\r": "r", "\t": "t", "\\": "\\" });

/** @param {Bytes} bytes */
export function toArray(bytes) {
  return typeof bytes === "string" ? encoder.encode(bytes) : bytes;
}

/**
 * @param {Uint8Array<ArrayBuffer>} array
 * @returns {Bytes}
 */
export function fromArray(array) {
  try {
    return decoder.decode(array);
  } catch {
    return array;
  }
}

/**
 * Reads a pair of fields such as key and rawKey.
 * @param {string | undefined} text
 * @param {string | undefined} base64
 * @returns {Bytes}
 */
export function fromFields(text, base64) {
  if (text !== undefined) return text;
  const binary = atob(base64 ?? "");
  const array = new Uint8Array(binary.length);
  for (let i = 0; i < binary.length; i++) array[i] = binary.charCodeAt(i);
  return fromArray(array);
}

/** @param {{key?: string, rawKey?: string}} message */
export const keyOf = (message) => fromFields(message.key, message.rawKey);
/** @param {{value?: string, rawValue?: string}} message */
export const valueOf = (message) => fromFields(message.value, message.rawValue);

/** @param {Bytes} bytes */
export function toBase64(bytes) {
  return btoa(Array.from(toArray(bytes), (byte) => String.fromCharCode(byte)).join(""));
}

/**
 * Makes the one of a pair of fields such as key and rawKey that fits.
 * @template {string} N
 * @param {N} name
 * @param {Bytes} bytes
 */
export function toField(name, bytes) {
  const raw = `raw${name[0].toUpperCase()}${name.slice(1)}`;
  const field = typeof bytes === "string" ? { [name]: bytes } : { [raw]: toBase64(bytes) };
  return /** @type {Partial<Record<N | `raw${Capitalize<N>}`, string>>} */ (field);
}

/**
 * @param {Bytes} bytes
 * @param {string} prefix
 */
export function startsWith(bytes, prefix) {
  const array = toArray(bytes);
  return toArray(prefix).every((byte, i) => array[i] === byte);
}

/**
 * Whether a field of a form shows these bytes and gives them back unchanged.
 * @param {Bytes} bytes
 * @param {boolean} [multiline]
 * @returns {bytes is string}
 */
export function isPlain(bytes, multiline = false) {
  return typeof bytes === "string" && (multiline ? bytes.replace(/[\n\t]/g, "") : bytes).search(HIDDEN) < 0;
}

/** @param {number} byte */
export const hex = (byte) => byte.toString(16).padStart(2, "0");

/**
 * Writes any bytes as visible text, with \\, \n, \r, \t and \xNN.
 * @param {Bytes} bytes
 * @param {boolean} [multiline] whether line feeds stay as they are
 */
export function escaped(bytes, multiline = false) {
  const text =
    typeof bytes === "string"
      ? bytes.replaceAll("\\", "\\\\")
      : Array.from(bytes, (b) => (b > 127 ? `\\x${hex(b)}` : b === 92 ? "\\\\" : String.fromCharCode(b))).join("");
  return text.replace(HIDDEN, (character) => {
    if (multiline && character === "\n") return character;
    if (NAMES[character]) return `\\${NAMES[character]}`;
    return Array.from(toArray(character), (byte) => `\\x${hex(byte)}`).join("");
  });
}

/**
 * The reverse of escaped. Throws at a backslash that begins no escape.
 * @param {string} text
 */
export function unescaped(text) {
  const source = encoder.encode(text);
  const result = new Uint8Array(source.length);
  let length = 0;
  for (let i = 0; i < source.length; i++) {
    if (source[i] !== 92) {
      result[length++] = source[i];
      continue;
    }
    const next = String.fromCharCode(...source.subarray(i + 1, i + 4));
    const named = Object.keys(NAMES).find((character) => NAMES[character] === next[0]);
    if (!named && !/^x[0-9a-fA-F]{2}$/.test(next)) {
      throw new Error("A backslash must begin one of the escapes \\\\, \\n, \\r, \\t and \\xNN.");
    }
    result[length++] = named ? named.charCodeAt(0) : parseInt(next.slice(1), 16);
    i += named ? 1 : 3;
  }
  return fromArray(result.slice(0, length));
}
