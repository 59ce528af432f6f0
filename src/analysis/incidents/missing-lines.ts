/** Tells a machine that logged nothing from one whose lines have vanished. */

import { unrotatedPath } from "../../base/rotated-names.js";
import { MINUTE_MS } from "../../base/time-units.js";
import { type LogGap, missingMs } from "../../job/gaps.js";
import type { Outage } from "./outages.js";

/** A restart takes less. */
const MIN_SILENCE_MS = 2 * MINUTE_MS;

/** Whether the gap may have had records of the machine or the log that is silent. */
function concerns({ node, file }: LogGap, outage: Outage): boolean {
  const last = outage.origin?.lastFile;
  if (outage.field === "node") return node === outage.value;
  if (last === undefined) return true;
  if (last.node !== null && node !== last.node) return false;
  return file === undefined || outage.field !== "file" || unrotatedPath(file) === unrotatedPath(last.file);
}

/** Returns the part of an outage that gaps do not explain, if there is one. */
export function withoutGaps(outage: Outage, all: readonly LogGap[]): Outage | undefined {
  const gaps = all.filter((gap) => concerns(gap, outage));
  const { fromMs, untilMs, isOngoing } = outage;
  const missing = missingMs(gaps, fromMs, untilMs);
  if (missing < MINUTE_MS) return outage;
  if (!isOngoing && 2 * missing >= untilMs - fromMs) return undefined;
  // The machine may have logged until the end of the last gap.
  const endMs = Math.max(fromMs, ...gaps.filter((gap) => gap.fromMs < untilMs).map(({ toMs }) => toMs));
  if (!isOngoing) return outage;
  return untilMs - endMs > MIN_SILENCE_MS + MINUTE_MS ? { ...outage, fromMs: endMs } : undefined;
}
