import { h } from "preact";
import { useSession } from "../app/session.js";
import { useActivity, useHealth, useHomes, useLayout, useRegionLinks } from "../cluster/state.js";
import { hint, note } from "../ui/parts.js";
import { div, h1, p, path, svg } from "../ui/tags.js";
import { Charts } from "./charts.js";
import { Counter } from "./counter.js";
import { demoBar } from "./demo.js";
import { homesCard } from "./homes.js";
import { Nodes } from "./nodes.js";
import { PartitionMap } from "./partitions.js";
import { Regions } from "./regions.js";
import { remarksOn, verdictOf } from "./verdict.js";

const CHECK = "M6 12.5l4 4 8-9";
const EXCLAMATION = "M12 6v7.5m0 4v.1";
const ASKING = { tone: "plain", sentence: "Asking the nodes…", advice: "" };
const UNKNOWN = {
  tone: "plain",
  sentence: "The state of the cluster is unknown.",
  advice: "This is what was last heard.",
};

export function Overview() {
  const session = useSession();
  const { cluster, access, lost } = session;
  const layout = useLayout();
  const activity = useActivity();
  const links = useRegionLinks().data ?? [];
  const health = useHealth();
  const homes = useHomes();
  const regions = homes.data ?? [];
  const { tone, sentence, advice } = lost || health.problem ? UNKNOWN : health.data ? verdictOf(health.data) : ASKING;
  const mark = tone === "good" ? CHECK : EXCLAMATION;
  const problem = health.problem ?? activity.problem ?? layout.problem ?? homes.problem;
  return div(
    { class: `stack wide ${lost ? "outdated" : ""}` },
    div(
      { class: `verdict ${tone}` },
      svg({ class: "icon", viewBox: "0 0 24 24", "aria-hidden": true }, path({ d: mark })),
      div(
        { "aria-live": "polite" },
        h1(sentence),
        [advice, ...remarksOn(cluster, activity.data)].map((text) => text && p(text)),
      ),
    ),
    demoBar(session),
    problem && !problem.lost && note("bad", p(problem.message)),
    h(Regions, { links }),
    access.operate && h(Charts, { activity: activity.data }),
    h(Nodes, { activity: activity.data, regions }),
    h(Counter, { regions }),
    homesCard(regions),
    layout.data && h(PartitionMap, { cluster, layout: layout.data, health: health.data }),
    !access.operate && hint("Charts, sizes and lag need the role operate."),
  );
}
