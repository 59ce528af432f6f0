import { useMemo, useRef } from "preact/hooks";
import type { NodeUsage } from "../../routes/usage.js";
import { usePolled } from "../use-polled.js";

const PAUSE_MS = 3_000;

export interface Usage extends NodeUsage {
  /** The read speed between the last two responses. Undefined after the first, and after a restart. */
  readonly bytesPerSecond: number | undefined;
}

/** Polls the usage of the nodes, and returns it by node ID. */
export function useUsage(): ReadonlyMap<string, Usage> {
  const { value } = usePolled<readonly NodeUsage[]>("usage", PAUSE_MS);
  const latest = useRef<ReadonlyMap<string, Usage>>(new Map());
  return useMemo(() => {
    const previous = latest.current;
    latest.current = new Map(
      value?.map((now) => [now.id, { ...now, bytesPerSecond: speedSince(previous.get(now.id), now) }]),
    );
    return latest.current;
  }, [value]);
}

function speedSince(before: NodeUsage | undefined, now: NodeUsage): number | undefined {
  if (before === undefined || now.uptimeMs <= before.uptimeMs) return undefined;
  return Math.round((1000 * (now.scannedBytes - before.scannedBytes)) / (now.uptimeMs - before.uptimeMs));
}
