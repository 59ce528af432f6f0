import { type Extent, extentOf } from "../job/extent.js";

interface WireExtent {
  readonly extentSinceMs?: bigint | undefined;
  readonly extentUntilMs?: bigint | undefined;
}

export const extentToWire = ({ sinceMs, untilMs }: Extent = {}): WireExtent => ({
  extentSinceMs: sinceMs === undefined ? undefined : BigInt(sinceMs),
  extentUntilMs: untilMs === undefined ? undefined : BigInt(untilMs),
});

export function extentFromWire({ extentSinceMs, extentUntilMs }: WireExtent): { readonly extent?: Extent } {
  const [sinceMs, untilMs] = [extentSinceMs, extentUntilMs].map((ms) => (ms === undefined ? undefined : Number(ms)));
  const extent = extentOf({ sinceMs, untilMs });
  return extent === undefined ? {} : { extent };
}
