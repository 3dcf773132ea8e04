// In the API, a key of the databases 1 to 15 is its name behind a reserved prefix.
/** @import { Bytes } from "../api/bytes.js" */
/** @import { Params } from "../app/route.js" */
import { fromArray, toArray } from "../api/bytes.js";

export const DATABASES = Array.from({ length: 16 }, (_, number) => String(number));
const MARK = [0xff, 0, 0x64, 0x6b, 0x76, 0, 0x64, 0xff, 0x9c, 0x41, 0xe7, 0x0b, 0xd2, 0x58, 0xa6];

/**
 * The database of an address. Strict keys and feeds have none, and share the grants of database 0.
 * @param {Params} params
 */
export const databaseIn = (params) => (params.in ? 0 : Math.max(0, DATABASES.indexOf(params.database ?? "")));

/**
 * @param {number} database
 * @param {Bytes} name
 * @returns {Bytes}
 */
export const storedKey = (database, name) => (database ? Uint8Array.from([...MARK, database, ...toArray(name)]) : name);

/** @param {Bytes} key */
export const nameOf = (key) =>
  typeof key !== "string" && MARK.every((byte, i) => key[i] === byte) ? fromArray(key.slice(MARK.length + 1)) : key;
