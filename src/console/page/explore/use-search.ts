/** The result of the view's search. The previous result stays until the next one arrives. */

import { useEffect, useState } from "preact/hooks";
import type { SearchSelection } from "../../../charts/line-selection.js";
import type { CountsEvent, LinesEvent, MistakeEvent, SearchEvent, StartEvent } from "../../explore/model.js";
import { params } from "../location.js";
import { rangeParams } from "../time-range.js";
import { zoneName } from "../times.js";
import { type Request, useStream } from "../use-stream.js";
import { view } from "./view.js";

export const FIRST_PAGE_LINES = 200;
/** While the tail runs, the counts are refreshed this often, or less often if that would keep the nodes busy. */
const REFRESH_MS = 5000;
const IDLE_FACTOR = 10;

type EventOf<Type> = Extract<SearchEvent, { readonly type: Type }>;

/** The latest event of each type. */
interface Received {
  /** Identifies the request that `start` and `lines` belong to. */
  readonly key?: string;
  readonly search?: SearchSelection;
  readonly start?: StartEvent;
  readonly lines?: LinesEvent | undefined;
  readonly counts?: CountsEvent & { readonly key: string; readonly elapsedMs: number };
  readonly columns?: EventOf<"columns"> | undefined;
  readonly progress?: EventOf<"progress"> | undefined;
  readonly relaxations?: EventOf<"relaxations"> | undefined;
  readonly mistake?: (MistakeEvent & { readonly text: string }) | undefined;
}

export interface SearchResult extends Received, Request {
  /** Whether `start` and `lines` are those of the view. */
  readonly isCurrent: boolean;
  /** Whether `counts` are those of the view, and cover its whole range. */
  readonly isCounted: boolean;
}

export function useSearch(): SearchResult {
  const { text, inputs, since, until, isLive } = view.value;
  const times = { since, until, tz: zoneName(), fit: !isLive && !params.value.has("since") };
  const body = { text, inputs, ...times, limit: isLive ? 0 : FIRST_PAGE_LINES, withFields: true };
  const key = JSON.stringify(body);
  const [received, setReceived] = useState<Received>({});
  const startedMs = performance.now();
  const next = (before: Received, event: SearchEvent): Received => {
    if (event.type === "preview") return next(before, event.of);
    if (event.type === "mistake") return { ...before, mistake: { ...event, text } };
    if (event.type === "start") {
      const search = { text, inputs, ...(event.range && rangeParams(event.range)) };
      // A relative range has moved, so the counts no longer belong to the lines.
      const kept = isLive && before.key === key ? before : before.counts && { counts: { ...before.counts, key: "" } };
      return { ...kept, key, search, start: event };
    }
    if (event.type !== "counts") return { ...before, [event.type]: event };
    if (isLive && before.counts?.key === key && event.counts.partialSinceMs !== undefined) return before;
    return { ...before, counts: { ...event, key, elapsedMs: performance.now() - startedMs } };
  };
  const request = useStream<SearchEvent>("explore/search", body, (event) => setReceived((old) => next(old, event)), {
    isCurrentView: true,
  });
  const { counts } = received;
  useEffect(() => {
    if (!isLive || request.phase === "running") return undefined;
    const timer = setTimeout(request.repeat, Math.max(REFRESH_MS, IDLE_FACTOR * (counts?.elapsedMs ?? 0)));
    return () => clearTimeout(timer);
  }, [isLive, request.phase]);
  const isCounted = counts?.key === key && counts.counts.partialSinceMs === undefined;
  const isCurrent = received.key === key;
  // The previous result must not stay under a search that has ended without one.
  const isAbandoned = !isCurrent && request.phase !== "running";
  return {
    ...(isAbandoned ? { mistake: received.mistake, columns: received.columns } : received),
    ...request,
    isCurrent,
    isCounted,
  };
}
