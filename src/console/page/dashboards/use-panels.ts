/** Loads the visible panels of a dashboard in one request, so that they share a scan, and refreshes them. */

import { useEffect, useRef, useState } from "preact/hooks";
import type { Dashboard, Panel } from "../../../job/dashboard.js";
import type { MarkersEvent, PanelEvent, PanelsEvent, RangeEvent, ValuesEvent } from "../../dashboards/model.js";
import { messageOf, stream } from "../api.js";
import { comparedShift } from "../charts/time-controls.js";
import { inFormWords } from "../form-words.js";
import { params } from "../location.js";
import { isShort, useRecovery } from "../recovery.js";
import { timeRange } from "../time-range.js";
import { zoneOption } from "../times.js";

const REFRESH_MS = 60_000;

export const defaultSince = ({ since }: Dashboard): string => since ?? "1h";

export const variableParam = (name: string): string => `var.${name}`;

/** Identifies what a panel computes. Moving, resizing or renaming it needs no new query. */
export const queryKey = ({ sql, tz, search, by, sources, chart }: Panel): string =>
  JSON.stringify([sql, tz, search, by, sources, chart]);

export interface PanelResult {
  /** The time range, filter and variables for which it was computed. */
  readonly selection: string;
  /** The number of refreshes before it. */
  readonly round: number;
  readonly event?: PanelEvent;
  readonly frame?: RangeEvent | undefined;
  readonly error?: string;
}

interface Loaded {
  /** By {@link queryKey}. */
  readonly results: ReadonlyMap<string, PanelResult>;
  readonly frame?: RangeEvent | undefined;
  readonly values: ReadonlyMap<string, ValuesEvent>;
  readonly markers: MarkersEvent["markers"];
  /** Why the last request failed as a whole, such as a mistake in the filter. */
  readonly error?: string | undefined;
}

export interface Panels extends Loaded {
  readonly selection: string;
  readonly isSliding: boolean;
  refresh(): void;
}

function selectionOf(dashboard: Dashboard) {
  const chosen = (dashboard.variables ?? []).flatMap((name) => {
    const value = params.value.get(variableParam(name));
    return value === null ? [] : [[name, value] as const];
  });
  return {
    ...timeRange(defaultSince(dashboard)),
    tz: zoneOption(),
    filter: params.value.get("q") ?? undefined,
    variables: Object.fromEntries(chosen),
    compare: comparedShift(),
  };
}

/** Counts the minutes while the page is visible. After a longer absence, the next one begins at once. */
function useRounds(isSliding: boolean): readonly [round: number, advance: () => void] {
  const [round, setRound] = useState(0);
  const advance = (): void => setRound((previous) => previous + 1);
  useEffect(() => {
    if (!isSliding) return undefined;
    const controller = new AbortController();
    const timer = setTimeout(() => {
      if (document.hidden) document.addEventListener("visibilitychange", advance, { signal: controller.signal });
      else advance();
    }, REFRESH_MS);
    return () => {
      clearTimeout(timer);
      controller.abort();
    };
  }, [isSliding, round]);
  return [round, advance];
}

/** `visible` has the {@link queryKey} of each panel that is on the screen. */
export function usePanels(dashboard: Dashboard, visible: ReadonlySet<string>): Panels {
  const body = selectionOf(dashboard);
  const selection = JSON.stringify([body, dashboard.sources, dashboard.variables, dashboard.markers]);
  const isSliding = body.until === undefined;
  const [round, refresh] = useRounds(isSliding);
  const [loaded, setLoaded] = useState<Loaded>({ results: new Map(), values: new Map(), markers: [] });
  const running = useRef<AbortController>(undefined);
  useEffect(
    () => () => {
      running.current?.abort();
      running.current = undefined;
    },
    [selection],
  );
  // A slow request is not interrupted by scrolling or by a refresh. What is still due follows when it ends.
  useEffect(() => {
    const keys = dashboard.panels.map(queryKey);
    const due = [...keys.entries()].flatMap(([index, key]) => {
      if (dashboard.panels[index]?.text !== undefined) return [];
      const result = loaded.results.get(key);
      const isCurrent = result?.selection === selection && result.round === round;
      return visible.has(key) && !isCurrent && keys.indexOf(key) === index ? [index] : [];
    });
    if (running.current !== undefined || due.length === 0) return;
    const controller = new AbortController();
    running.current = controller;
    const change = (update: (previous: Loaded) => Partial<Loaded>): void => {
      if (!controller.signal.aborted) setLoaded((previous) => ({ ...previous, ...update(previous) }));
    };
    const pending = new Set(due);
    const settle = (index: number, outcome: Partial<PanelResult>): void => {
      pending.delete(index);
      change(({ results, frame }) => ({
        results: new Map(results).set(keys[index] ?? "", { selection, round, frame, ...outcome }),
      }));
    };
    const load = async (): Promise<undefined> => {
      for await (const event of stream<PanelsEvent>(
        "dashboards/panels",
        { dashboard, panels: due, ...body },
        controller.signal,
      )) {
        if (event.type === "panel") settle(event.index, { event });
        else if (event.type === "panel-error") settle(event.index, { error: event.message });
        else if (event.type === "range") change(() => ({ frame: event, error: undefined }));
        else if (event.type === "markers") change(() => ({ markers: event.markers }));
        else change(({ values }) => ({ values: new Map(values).set(event.variable, event) }));
      }
    };
    void load()
      .catch((error) => inFormWords(messageOf(error)))
      .then((error) => {
        if (running.current === controller) running.current = undefined;
        for (const index of [...pending]) {
          // After a failed refresh, the earlier result is still of use.
          const before = loaded.results.get(keys[index] ?? "");
          const kept = before?.selection === selection && { ...before, round };
          settle(index, kept || { error: "This panel was not loaded." });
        }
        change(() => ({ error }));
      });
  });
  const shown = [...visible].flatMap((key) => loaded.results.get(key) ?? []);
  const isSettled =
    shown.length > 0 && shown.every((result) => result.selection === selection && result.round === round);
  const hasFailed = loaded.error !== undefined || shown.some(({ error }) => error !== undefined);
  const outcome = shown.some(({ event }) => event && isShort(event)) ? "short" : hasFailed ? "failed" : "complete";
  useRecovery({
    subject: selection,
    round,
    outcome: isSettled ? outcome : undefined,
    isCurrentView: true,
    repeat: refresh,
  });
  return { ...loaded, selection, isSliding, refresh };
}
