/** Passes to a node's threads its `--memory`, which scales their caches, and the state of the steps that skip data. */

import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import { scaleCaches } from "../base/cache-limits.js";
import { SKIP_STEP_NAMES, type SkipState, type SkipStep, useSkipState } from "../base/skip-steps.js";

const KEY = "logmr thread settings";

interface ThreadSettings {
  readonly memoryBytes: number;
  readonly skips: SkipState;
}

/** Call it before any thread starts. */
export function shareThreadSettings(memoryBytes: number, disabled: readonly SkipStep[]): void {
  const counters = new BigInt64Array(new SharedArrayBuffer(SKIP_STEP_NAMES.length * BigInt64Array.BYTES_PER_ELEMENT));
  setEnvironmentData(KEY, { memoryBytes, skips: { disabled, counters } } satisfies ThreadSettings);
  inheritThreadSettings();
}

/** Applies what the parent thread has shared, if anything. */
export function inheritThreadSettings(): void {
  const settings = getEnvironmentData(KEY) as ThreadSettings | undefined;
  if (settings === undefined) return;
  scaleCaches(settings.memoryBytes);
  useSkipState(settings.skips);
}
