/** The bars for nodes that lack CPU time throughout a period, because of quotas or because the machine is too slow. */

import type { Period } from "./ledger.js";
import { megabytes } from "./outcome.js";
import { type Attempt, MAX_SEARCH_MS } from "./recorder.js";
import { shareTarget, type Target, target } from "./target.js";

const MAX_PRIVATE_BYTES = 400e6;
const MIN_SHARE = { decided: 0.99, complete: 0.25, lastThird: 0.8 };

export const between = <Item extends { readonly atMs: number }>(
  items: readonly Item[],
  fromMs: number,
  toMs: number,
): readonly Item[] => items.filter(({ atMs }) => fromMs <= atMs && atMs < toMs);

const isInTime = ({ elapsedMs }: Attempt): boolean => elapsedMs <= MAX_SEARCH_MS;
export const isAnswered = (search: Attempt): boolean => search.isAnswered && isInTime(search);
export const isComplete = (search: Attempt): boolean => search.isComplete && isInTime(search);
export const isRefused = (search: Attempt): boolean => search.isRefused && isInTime(search);
const isDecided = (search: Attempt): boolean => isAnswered(search) || isRefused(search);

/** Judges the searches that started in the period. `peakBytes` is the memory of the largest node, without mapped files. */
export function overloadedTargets(
  searches: readonly Attempt[],
  { fromMs, toMs }: Period,
  peakBytes: number,
): readonly Target[] {
  const limited = between(searches, fromMs, toMs);
  const thirdMs = (toMs - fromMs) / 3;
  const [first = 0, last = 0] = [fromMs, toMs - thirdMs].map(
    (startMs) => between(searches, startMs, startMs + thirdMs).filter(isAnswered).length,
  );
  const seconds = MAX_SEARCH_MS / 1000;
  return [
    target(
      "peak memory of any node without mapped files",
      `≤ ${megabytes(MAX_PRIVATE_BYTES)}`,
      megabytes(peakBytes),
      peakBytes > 0 && peakBytes <= MAX_PRIVATE_BYTES,
    ),
    shareTarget(`searches answered or refused within ${seconds} s`, MIN_SHARE.decided, limited, isDecided),
    shareTarget(`searches complete within ${seconds} s`, MIN_SHARE.complete, limited, isComplete),
    target(
      "answers in the last third, and in the first",
      `≥ ${MIN_SHARE.lastThird} times`,
      `${last}, ${first}`,
      last > 0 && last >= MIN_SHARE.lastThird * first,
    ),
  ];
}
