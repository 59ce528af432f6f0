/** Records in a manifest which zones hold its input. */

import type { Member, View } from "../cluster/member.js";
import { weightOf } from "../cluster/placement/ring.js";
import type { JobZone } from "../job/span-zones.js";
import type { SourceFile } from "./finding/source-files.js";

/** Returns `Manifest.zones`, sorted by name, or undefined if the whole cluster is in one zone. */
export function jobZonesOf(
  files: readonly Pick<SourceFile, "source" | "node" | "holders">[],
  view: View,
): readonly JobZone[] | undefined {
  const present = view.members.filter(({ state }) => state !== "left");
  if (new Set(present.map(({ zone }) => zone)).size < 2) return undefined;
  const shared = new Map(
    files.flatMap(({ source, node, holders }) => (node === null ? [[source, running(holders)] as const] : [])),
  );
  const holders = [
    ...files.flatMap(({ node, holders }) => (node === null ? [] : holders)),
    ...[...shared.values()].flat(),
  ];
  return [...new Set(holders.map(({ zone }) => zone))].sort().map((name) => ({
    name,
    shares: [...shared].flatMap(([source, offering]) => {
      const threads = offering.reduce((sum, holder) => sum + (holder.zone === name ? weightOf(holder) : 0), 0);
      return threads === 0 ? [] : [[source, threads] as const];
    }),
  }));
}

/** Returns the holders that are alive or, if none is, all of them. */
function running(holders: readonly Member[]): readonly Member[] {
  const alive = holders.filter(({ state }) => state === "alive");
  return alive.length > 0 ? alive : holders;
}
