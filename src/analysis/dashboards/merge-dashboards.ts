/** Applies a user's edit of a dashboard to a version that someone else has saved in the meantime. */

import { describeValue, isSameValue, type Merge, type Versions } from "../../base/three-way-merge.js";
import type { Dashboard } from "../../job/dashboard.js";
import { type IdentifiedPanel, identified, withoutImpliedIds } from "./panel-ids.js";

const SETTINGS = {
  Name: ["name"],
  Title: ["title"],
  Sources: ["sources"],
  "Time range": ["since"],
  Variables: ["variables"],
  Markers: ["markers"],
} as const;

/** The keys of a group are valid only in certain combinations. */
const PANEL_PARTS = {
  title: ["title", "id"],
  query: ["text", "sql", "search", "by", "tz"],
  sources: ["sources"],
  chart: ["chart", "scale", "thresholds", "per"],
  top: ["top"],
  unit: ["unit"],
  width: ["width"],
} as const;

type Panels = readonly IdentifiedPanel[];

/** `theirs` is undefined if the dashboard was deleted. So is the result, if that deletion wins. */
export function mergeDashboards(
  merge: Merge,
  { base, mine }: Omit<Versions<Dashboard>, "theirs">,
  theirs: Dashboard | undefined,
): Dashboard | undefined {
  if (theirs === undefined) {
    const isKept = merge.value("The dashboard", { base: "", mine: "changed", theirs: "deleted" }) === "changed";
    return isKept ? mergeDashboards(merge, { base, mine }, base) : undefined;
  }
  const basePanels = identified(base.panels);
  const theirPanels = identified(theirs.panels, basePanels);
  const myPanels = identified(mine.panels, basePanels, theirPanels);
  const settings = merge.record<Dashboard>({ base, mine, theirs }, SETTINGS);
  const panels = mergePanels(merge, { base: basePanels, mine: myPanels, theirs: theirPanels });
  return { ...settings, panels: withoutImpliedIds(panels) };
}

const find = (panels: Panels, id: string): IdentifiedPanel | undefined => panels.find((panel) => panel.id === id);

function mergePanels(merge: Merge, { base, mine: edited, theirs }: Versions<Panels>): Panels {
  const isAdded = ({ id }: IdentifiedPanel): boolean => find(base, id) === undefined;
  // A save whose response was lost may be repeated.
  const isRepeated = (panel: IdentifiedPanel): boolean =>
    isAdded(panel) && theirs.some((other) => isAdded(other) && isSameValue(other, { ...panel, id: other.id }));
  const mine = edited.filter((panel) => !isRepeated(panel));
  return mergeOrder(merge, { base, mine, theirs }).flatMap(
    (id) => mergePanel(merge, { base: find(base, id), mine: find(mine, id), theirs: find(theirs, id) }) ?? [],
  );
}

function mergePanel(merge: Merge, versions: Versions<IdentifiedPanel | undefined>): IdentifiedPanel | undefined {
  const { base, mine, theirs } = versions;
  const subject = `Panel “${(base ?? mine)?.title}”`;
  // A panel with text can have none of the other keys.
  if (base && mine && theirs && (mine.text === undefined) === (theirs.text === undefined)) {
    return merge.record({ base, mine, theirs }, PANEL_PARTS, `${subject}, `);
  }
  return merge.value(subject, versions, (panel) => (panel ? describeValue({ ...panel, id: undefined }) : "deleted"));
}

/** Returns the IDs of both sides. A panel that only one side has stays after its predecessor on that side. */
function mergeOrder(merge: Merge, { base, mine, theirs }: Versions<Panels>): readonly string[] {
  const common = (panels: Panels): readonly string[] =>
    panels.flatMap(({ id }) => ([base, mine, theirs].every((side) => find(side, id)) ? id : []));
  const titles = (ids: readonly string[]): string => ids.map((id) => find(theirs, id)?.title).join(", ");
  const orders = { base: common(base), mine: common(mine), theirs: common(theirs) };
  const order = [...merge.value("Order of the panels", orders, titles)];
  for (const side of [mine, theirs]) {
    for (const [index, { id }] of side.entries()) {
      if (!order.includes(id)) order.splice(order.indexOf(side[index - 1]?.id ?? "") + 1, 0, id);
    }
  }
  return order;
}
