// Names for the types of the node's OpenAPI document. No browser loads this file.

/** @typedef {import("openapi").paths} Paths */
/**
 * @template {string} M
 * @typedef {{[P in keyof Paths]: Paths[P] extends Record<M, object> ? P : never}[keyof Paths]} PathOf
 */
/**
 * @template {keyof Paths} P
 * @template {string} M
 * @typedef {Paths[P] extends Record<M, {responses: {200: {content: {"application/json": infer T}}}}> ? T : never} Answer
 */
/**
 * @template {keyof Paths} P
 * @template {string} M
 * @typedef {Paths[P] extends Record<M, {parameters: {query?: infer T}}> ? T : never} Query
 */
/**
 * @template {keyof Paths} P
 * @typedef {Paths[P] extends {post: {requestBody?: {content: {"application/json": infer T}}}} ? T : never} Body
 */

/** @typedef {import("openapi").components["schemas"]} Schemas */
/** @typedef {Answer<"/v1/cluster", "get">} Cluster */
/** @typedef {Cluster["members"][number]} Member */
/** @typedef {Answer<"/v1/cluster/layout", "get">} Layout */
/** @typedef {Answer<"/v1/cluster/plan", "post">} Plan */
/** @typedef {Answer<"/v1/cluster/health", "get">} Health */
/** @typedef {Answer<"/v1/cluster/homes", "get">["regions"][number]} RegionHomes */
/** @typedef {Answer<"/v1/cluster/activity", "get">} Activity */
/** @typedef {Activity["nodes"][number]} NodeActivity */
/** @typedef {Answer<"/v1/cluster/lag", "get">["links"][number]} RegionLink */
/** @typedef {NonNullable<Answer<"/v1/demo", "get">["demo"]>} Demo */
/** @typedef {Answer<"/v1/whoami", "get">} Identity */
/** @typedef {Identity["grants"][number]} Grant */
/** @typedef {NonNullable<Answer<"/v1/security/policy", "get">["policy"]>} Policy */
/** @typedef {NonNullable<Answer<"/v1/batch/get", "post">["results"][number]["get"]>} PlainValues */
/** @typedef {NonNullable<Answer<"/v1/batch/get", "post">["results"][number]["failure"]>} Failure */
/** @typedef {NonNullable<Answer<"/v1/types", "get">["content"]>} Content */
/** @typedef {NonNullable<Query<"/v1/keys", "get">["consistency"]>} Consistency */
/** @typedef {NonNullable<NonNullable<Body<"/v1/types">["map"]>["fields"]>[string]} FieldChange */
/** @typedef {Schemas["feed.WatchResponse"]} Changes */
/** @typedef {Changes["changes"][number]} Change */

export {};
