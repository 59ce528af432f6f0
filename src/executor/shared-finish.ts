/**
 * The answer of partials with very many groups, by all threads: each merges its share of all groups, and hands over those that can
 * be in the answer. The first of a union are the first of the firsts.
 */

import type { GroupShare } from "../engine/partial/group-share.js";
import { MARKED_PARTS } from "../engine/partial/row-marks.js";
import type { MapPlan } from "../engine/plan.js";
import type { Cancel } from "../ports/clock.js";
import type { TaskEvents } from "../ports/executor.js";
import type { PartialSource } from "../ports/stored-partial.js";
import { bytesOf } from "./stored-partials.js";

/** Of less, one thread makes the answer sooner than several can be asked. */
const MIN_SHARED_BYTES = 1024 * 1024;

/** A thread merges several shares one after the other if its groups are in more bytes of files: each takes that much less memory. */
const SHARE_BYTES = 32 * 1024 * 1024;

/**
 * Into how many shares the groups of these partials are cut for so many threads. Partials in memory are copied for each share, and
 * files are read by their marks: no share should be smaller than what lies between two of these.
 */
export function sharesFor(
  threads: number,
  partials: readonly PartialSource[],
  threadBytes = Number.POSITIVE_INFINITY,
): number {
  const shareBytes = Math.min(SHARE_BYTES, threadBytes / 2);
  const copiedBytes = bytesOf(partials.filter((partial) => partial instanceof Uint8Array));
  const wanted = copiedBytes > MIN_SHARED_BYTES ? 1 : Math.ceil(bytesOf(partials) / threads / shareBytes);
  return threads * Math.max(1, Math.min(wanted, Math.floor(MARKED_PARTS / threads)));
}

/** Whether the groups of these partials are worth sharing, and can be: rows have a limit in common. */
export const isShared = ({ keys, rows, also = [] }: MapPlan, partials: readonly PartialSource[]): boolean =>
  keys.length > 0 && rows === undefined && also.length === 0 && bytesOf(partials) >= MIN_SHARED_BYTES;

/** `merge` has a thread merge one of the `shares`, `finish` makes the answer of what all have handed over. The first failure is told. */
export function finishTogether(
  shares: number,
  merge: (share: GroupShare, events: TaskEvents<Uint8Array>) => Cancel,
  finish: (firsts?: readonly Uint8Array[]) => Cancel,
  onFailed: (error: Error) => void,
): Cancel {
  const firsts: Uint8Array[] = [];
  let cancels: Cancel[] = [];
  const cancel = (): void => {
    for (const stop of cancels.splice(0)) stop();
  };
  const events: TaskEvents<Uint8Array> = {
    onDone: (first) => {
      firsts.push(first);
      if (firsts.length === shares) cancels = [finish(firsts)];
    },
    onFailed: (error) => {
      cancel();
      // A single thread streams spilled groups into the result, so it needs no memory for what the shares return.
      if ("code" in error && error.code === "memory") cancels = [finish()];
      else onFailed(error);
    },
  };
  cancels = Array.from({ length: shares }, (_, index) => merge({ index, of: shares }, events));
  return cancel;
}
