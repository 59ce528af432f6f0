/** Describes a keeper for `logmr doctor`. Everything is computed on request, so that polls cost nothing more. */

import { DAY_MS } from "../base/time-units.js";
import type { KeeperHealth, KeepQuota } from "../generated/logmr/v1/cluster.js";
import { compilePermitted, isWithinRights, permittedGlobs } from "../job/source-rights.js";
import type { Sources } from "../job/submitter.js";
import type { Keeper } from "./keeper.js";
import type { KeeperStatus } from "./keeper-status.js";
import { retainedBytesOf } from "./retention.js";
import { mayMatchPrefix } from "./serving/kept-gaps.js";
import { dailyBytesOf, usedSpaceOf } from "./space-use.js";

/** A loss is reported for this long. */
const RECENT_MS = DAY_MS;

/** How long a report waits for the listings and checks of segments. They go on, and the next report has their results. */
const STORES_MS = 1_500;

type Quota = Omit<KeepQuota, "isEvicting" | "capacityBytes">;

function quotasOf({ rules }: KeeperStatus, { archive, clock }: Keeper["options"]): readonly Quota[] {
  return rules.map((rule) => ({ ...rule, dailyBytes: dailyBytesOf(archive.set, clock.wallMs(), rule.glob) }));
}

/** A merged segment usually repeats what has been uploaded, so it counts only while uploads fail. */
function uploadLagMs({ archive, clock }: Keeper["options"], { problems }: KeeperStatus): number {
  const oldest = archive.unsent.find(({ isMerged }) => !isMerged || problems.length > 0);
  return oldest === undefined ? 0 : clock.wallMs() - oldest.startMs;
}

/** Returns `fallback()` if the stores fail or are slow, which is reported in other ways. */
function orAfterTimeout<Result>(work: Promise<Result>, keeper: Keeper, fallback: () => Result): Promise<Result> {
  return new Promise((resolve) => {
    const cancel = keeper.options.clock.setTimer(STORES_MS, () => resolve(fallback()));
    void work.then(resolve, () => resolve(fallback())).finally(cancel);
  });
}

/** A user who may read only part of the source gets no name or size of the rest. Throws if the disk cannot be examined. */
export async function keeperHealth(keeper: Keeper, rights: Sources): Promise<KeeperHealth> {
  const archive = await keeper.loadedArchive();
  const { set, stores } = archive;
  const isListed = keeper.unlistedReason === undefined;
  const [damagedSegment] = await Promise.all([
    orAfterTimeout(keeper.damage.find(), keeper, () => keeper.damage.known),
    orAfterTimeout(archive.checkLocal(), keeper, () => undefined),
    isListed && orAfterTimeout(archive.checkRemote(), keeper, () => undefined),
  ]);
  const { status, options } = keeper;
  const { source, clock, delayMs } = options;
  const permitted = permittedGlobs(rights, source);
  const { matches } = compilePermitted(permitted);
  const used = await usedSpaceOf(set, permitted, clock);
  const { disk } = keeper;
  await disk.hasRoom(stores.remote === undefined ? "local" : "remote").catch(() => undefined);
  const evictions = keeper.evictions.filter(
    ({ evictedMs, prefix }) =>
      keeper.steadyMs - evictedMs < RECENT_MS && (permitted?.some((glob) => mayMatchPrefix(glob, prefix)) ?? true),
  );
  const quotas = quotasOf(status, options).flatMap((quota): KeepQuota | [] => {
    const { glob, ageMs, maxBytes = Number.POSITIVE_INFINITY } = quota;
    const limitBytes = Math.min(maxBytes, disk.quotaOf?.(glob) ?? maxBytes);
    const isEvicting = evictions.some(
      (one) => (one.glob ?? "") === glob && one.maxBytes >= limitBytes && !one.predatesRule,
    );
    if (!isWithinRights([`${source}:${glob}`], rights))
      return glob === "" || isEvicting ? { glob: "", ageMs, isEvicting, isUnmatched: false } : [];
    const capacityBytes = Math.min(retainedBytesOf({ ageMs, maxBytes }), disk.capacityOf(glob));
    return { ...quota, isEvicting, ...(Number.isFinite(capacityBytes) && { capacityBytes }) };
  });
  const lost = status.gaps.flatMap(({ kind, path, toMs }) =>
    kind === "paused" && path !== undefined && matches(path) && clock.wallMs() - toMs < RECENT_MS ? path : [],
  );
  // A segment without a footer is not missing, and one that is not on this machine may be in an unlisted destination.
  const isKnown = isListed && set.unreadable.size === 0;
  const missing = isKnown
    ? status.gaps.filter((gap) => gap.kind === "segment-missing" && !set.isLeftByRetention(gap))
    : [];
  const { storedBytes, oldestMs } = permitted === undefined ? status : used;
  return {
    ...{ source, delayMs, storedBytes, oldestMs, quotas },
    pause: status.pause ?? "",
    lagMs: Math.max(keeper.lagMs, uploadLagMs(options, status)),
    minFreeDisk: disk.floorShare,
    // A reason can name any file.
    failures: status.problems.map(({ task, reason }) => ({ task, reason: permitted === undefined ? reason : "" })),
    largest: [...used.largest],
    largestWithoutQuota: [...used.largestWithoutQuota],
    lostFiles: lost.length,
    damagedSegment: damagedSegment ?? "",
    missingFromMs: missing[0]?.fromMs,
    missingToMs: missing.at(-1)?.toMs,
  };
}
