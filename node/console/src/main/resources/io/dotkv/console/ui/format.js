/** @typedef {string | number | undefined} Amount A 64-bit number is a string in JSON. */

const whole = new Intl.NumberFormat("en");
const short = new Intl.NumberFormat("en", { maximumSignificantDigits: 3, notation: "compact" });
const list = new Intl.ListFormat("en-GB");
const SECONDS = /** @type {Record<string, number>} */ ({ s: 1, m: 60, h: 3600, d: 86400 });

/** @param {Amount} amount */
export const count = (amount) => whole.format(typeof amount === "string" ? BigInt(amount) : (amount ?? 0));
/** @param {number} amount */
export const compact = (amount) => short.format(amount);
/** @param {string[]} items */
export const names = (items) => list.format(items);

/**
 * @param {Amount} amount
 * @param {string} noun
 */
export const plural = (amount, noun) => `${count(amount)} ${noun}${Number(amount) === 1 ? "" : "s"}`;

/** @param {Amount} amount */
export function size(amount) {
  const bytes = Number(amount ?? 0);
  const power = Math.min(4, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  return `${Number((bytes / 1000 ** power).toPrecision(3))} ${["B", "kB", "MB", "GB", "TB"][power]}`;
}

/** @param {Amount} millis */
export function duration(millis) {
  const seconds = Math.round(Math.abs(Number(millis ?? 0)) / 1000);
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  return seconds < 172800 ? `${Math.round(seconds / 3600)} h` : `${count(Math.round(seconds / 86400))} days`;
}

/**
 * A duration of which a part of a second matters.
 * @param {Amount} millis
 */
export function brief(millis) {
  const amount = Number(millis ?? 0);
  if (amount < 1000) return `${amount} ms`;
  return amount < 10_000 ? `${(amount / 1000).toFixed(1)} s` : duration(amount);
}

/** @param {string} instant */
export function relative(instant) {
  const millis = Date.parse(instant) - Date.now();
  if (Math.abs(millis) < 1500) return "now";
  return millis > 0 ? `in ${duration(millis)}` : `${duration(millis)} ago`;
}

/** @param {string | number} instant */
export const clock = (instant) => new Date(instant).toLocaleTimeString("en-GB");

/**
 * Turns the name of an enum value into words.
 * @param {string} name
 */
export const words = (name) => name.toLowerCase().replaceAll("_", " ");

export const TTL_PATTERN = "[1-9][0-9]{0,8} ?[smhd]";

/**
 * Turns "30m" into the "1800s" of the API.
 * @param {string} text empty, or as TTL_PATTERN says
 */
export const ttlOf = (text) => (text ? `${parseInt(text) * SECONDS[text.slice(-1)]}s` : undefined);
