import type { ClusterView } from "../../../service/cluster-watch.js";

/** Words why the console cannot reach its cluster. */
export function outageText({
  cause,
  node,
  members,
}: Pick<ClusterView, "cause" | "node" | "members">): Readonly<Record<"headline" | "impact", string>> {
  if (cause === "refused") {
    return {
      headline: "The cluster no longer accepts this console’s user.",
      impact: "Its certificate was revoked or has expired. Run logmr login on the console’s machine.",
    };
  }
  if (cause === "own-node") {
    const others = members.length > 1 ? "The other nodes may be up; to use them, run logmr login on its machine. " : "";
    return {
      headline: `The console’s node, ${node}, is not responding.`,
      impact: `${others}The console keeps trying.`,
    };
  }
  return { headline: "No node is responding.", impact: "The console keeps trying all of them." };
}
