/** Converts skipped ranges to and from the wire format. */

import type { SkippedRange as WireSkipped } from "../generated/logmr/v1/exchange.js";
import type { SkippedRange } from "../job/skipped.js";

export const skippedToWire = ({ file, start, end, path = "", reason }: SkippedRange): WireSkipped => ({
  file,
  start: BigInt(start),
  end: BigInt(end),
  path,
  reason,
});

export const skippedFromWire = ({ file, start, end, path, reason }: WireSkipped): SkippedRange => ({
  file,
  start: Number(start),
  end: Number(end),
  ...(path !== "" && { path }),
  ...(reason !== undefined && { reason }),
});
