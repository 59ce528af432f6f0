/** Collects the facts about this node that `logmr doctor` judges. */

import { setTimeout as sleep } from "node:timers/promises";
import { type DiskSpace, freeShareOf } from "../base/disk-space.js";
import type { NodeHealth, UnreadableLogs } from "../generated/logmr/v1/cluster.js";
import { includesPartOf } from "../job/source-rights.js";
import type { Sources } from "../job/submitter.js";
import type { KeptCatalog } from "../keep/kept-catalog.js";
import type { NodeCatalog } from "../sources/catalog/node-catalog.js";
import type { RunningKubernetes } from "./kubernetes/start-kubernetes.js";
import type { NodeService } from "./node-service.js";
import { callersOf } from "./security/callers.js";
import type { Trust } from "./security/trust.js";
import type { QueryLoad } from "./small/small-service.js";

/** A thread that takes longer is reported, so that a hung disk does not hide the other facts. */
export const THREAD_TIMEOUT_MS = 6_000;
/** A degraded node whose report takes this long is short of CPU. */
const STARVED_MS = 2_000;
const NOT_LISTED = { path: "**", problem: `cannot be listed within ${THREAD_TIMEOUT_MS / 1000} s`, isTimeout: true };

export interface NodeParts {
  readonly node: Pick<NodeService, "view">;
  readonly small: { load(): QueryLoad };
  readonly files: Pick<NodeCatalog, "unreadableLogs">;
  readonly kept: Pick<KeptCatalog, "health" | "keptSources">;
  readonly kubernetes: Pick<RunningKubernetes, "pods"> | undefined;
  readonly trust: Trust | undefined;
  diskUse(): DiskSpace;
}

const inTime = <Result>(work: Promise<Result>): Promise<Result | undefined> =>
  Promise.race([work, sleep(THREAD_TIMEOUT_MS, undefined, { ref: false })]);

/** Names only the logs within `rights`, but all users. Throws if the data directory is gone. */
export async function ownHealth(
  { node, small, files, kept, kubernetes, trust, diskUse }: NodeParts,
  rights: Sources,
): Promise<Omit<NodeHealth, "probes">> {
  const { self, members } = node.view();
  const startedMs = performance.now();
  // Listing a bucket from every node would cost too many requests.
  const sources = members
    .find(({ id }) => id === self)
    ?.sources.filter(({ name, isRemote }) => !isRemote && includesPartOf(rights, name));
  const check = async (source: string): Promise<readonly UnreadableLogs[]> => {
    const logs = (await inTime(files.unreadableLogs(source, rights))) ?? [NOT_LISTED];
    return logs.slice(0, 1).map((first) => ({ source, count: logs.length, ...first }));
  };
  const [keepers, ...unreadable] = await Promise.all([
    inTime(kept.health(rights)),
    ...(sources ?? []).map(({ name }) => check(name)),
  ]);
  const degraded = [...members, ...node.view().members].filter(({ demoted }) => demoted === true);
  const degradedMembers = [...new Set(degraded.map(({ id }) => id))];
  const isStarved = degradedMembers.includes(self) && performance.now() - startedMs > STARVED_MS;
  // The threads of a starved node are slow too, which says nothing about its disks.
  const isStalled = keepers instanceof Error || (keepers === undefined && !isStarved);
  const { refused, lateHolders } = small.load();
  return {
    id: self,
    freeDisk: freeShareOf(diskUse()),
    keepers: keepers instanceof Error ? [] : [...(keepers ?? [])],
    stalledKeepers: isStalled ? kept.keptSources.filter((source) => includesPartOf(rights, source)) : [],
    unreadable: unreadable.flat(),
    certificates: Object.fromEntries(callersOf(trust).expirations),
    kubernetesProblem: kubernetes?.pods.problem ?? "",
    load: { isStarved, refusedQueries: refused, lateMembers: [...lateHolders], degradedMembers },
  };
}
