/** Decides when a page repeats a request, so that every page recovers from an outage in the same way. */

import { useEffect, useMemo, useRef } from "preact/hooks";
import { clusterState, isReachable, status } from "./status.js";

/** `short` lacks some logs, or was refused for that reason. */
export type Outcome = "complete" | "short" | "failed";

/** A node can restart or stall without the member list showing it, so a request is also repeated after these pauses. */
const RETRY_PAUSES_MS = [4_000, 12_000, 30_000];

/** The ways in which the events of the routes say that they lack logs. */
interface Shortfalls {
  readonly coverage?: Readonly<Record<"missing" | "absentNodes", readonly string[]>>;
  readonly missing?: string;
  readonly unknown?: string | null;
  readonly omitted?: string;
  /** Of a replay that could not read its logs. */
  readonly error?: string | null;
  readonly backtests?: readonly Shortfalls[];
}

export function isShort(event: object): boolean {
  const { coverage, missing, unknown, omitted, error, backtests = [] }: Shortfalls = event;
  const lacks = coverage !== undefined && coverage.missing.length + coverage.absentNodes.length > 0;
  return lacks || Boolean(missing ?? unknown ?? omitted ?? error) || backtests.some(isShort);
}

interface Recovery {
  /** Identifies what is requested. */
  readonly subject: string;
  /** Counts the attempts. */
  readonly round: number;
  /** Undefined while the request runs, and if the user has stopped it. */
  readonly outcome: Outcome | undefined;
  /** Whether a complete result is repeated too. */
  readonly isCurrentView?: boolean | undefined;
  repeat(): void;
}

/** Repeats a request that failed or is short, if the cluster has changed since it was sent. */
export function useRecovery({ subject, round, outcome, isCurrentView, repeat }: Recovery): void {
  const state = clusterState.value;
  const sent = useMemo(() => ({ state, wasUnreachable: false }), [subject, round]);
  sent.wasUnreachable ||= !isReachable.value;
  const retries = useRef({ subject, state, count: 0 });
  useEffect(() => {
    if (outcome === undefined || !isReachable.value) return undefined;
    const hasChanged = state !== sent.state;
    if (outcome === "complete") return hasChanged && isCurrentView ? repeat() : undefined;
    if (hasChanged || sent.wasUnreachable) return repeat();
    if (retries.current.subject !== subject || retries.current.state !== state) {
      retries.current = { subject, state, count: 0 };
    }
    const pauseMs = RETRY_PAUSES_MS[retries.current.count];
    const seemsWhole = status.value.cluster?.members.every((member) => /^(?:alive|left)$/.test(member.state));
    if (outcome === "failed" || pauseMs === undefined || !seemsWhole) return undefined;
    const timer = setTimeout(() => {
      retries.current.count += 1;
      repeat();
    }, pauseMs);
    return () => clearTimeout(timer);
  }, [state, sent, outcome]);
}
