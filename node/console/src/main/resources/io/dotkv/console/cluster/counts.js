// The replicas of regions as people write them: eu=3,us=3.
/** @import { Cluster } from "../api/types.js" */

const COUNT = "[A-Za-z0-9._\\-]+=[0-9]";
export const COUNTS_PATTERN = `${COUNT}(, ?${COUNT})*`;

/** @param {Pick<Cluster, "regions">} cluster */
export const countsText = ({ regions }) => regions.map(({ region, replicas }) => `${region}=${replicas}`).join();

/** @param {string} text as COUNTS_PATTERN says */
export const countsOf = (text) =>
  text.split(",").map((part) => {
    const [region, replicas] = part.trim().split("=");
    return { region, replicas: Number(replicas) };
  });
