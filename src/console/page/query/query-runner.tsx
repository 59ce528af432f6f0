/** Runs the query of the Query page. It surrounds all pages, so that the query goes on while another one is shown. */

import { type ComponentChildren, createContext, type JSX } from "preact";
import { useContext, useRef, useState } from "preact/hooks";
import type { QueryEvent } from "../../../service/operations/query.js";
import { pageName, params } from "../location.js";
import { selection } from "../parts.js";
import { type Streamed, useEvents } from "../use-stream.js";

export interface QueryRun extends Streamed<QueryEvent> {
  readonly isCanceled: boolean;
  /** Runs the query in the URL, even if it has run before. */
  restart(): void;
  cancel(): void;
}

/**
 * Returns the options in the URL. A link from an access report reads only the logs that the report has read, and one from a
 * panel or a job keeps its zone.
 */
export function queryOptions() {
  const selected = selection();
  return {
    ...selected,
    tz: params.value.get("zone") ?? selected.tz,
    accessLogs: params.value.has("access") || undefined,
  };
}

const Run = createContext<QueryRun | undefined>(undefined);

export function useQueryRun(): QueryRun {
  const run = useContext(Run);
  if (run === undefined) throw new Error("the page is not inside a QueryRunner");
  return run;
}

export function QueryRunner({ children }: { readonly children: ComponentChildren }): JSX.Element {
  const wanted = useRef<object>(undefined);
  if (pageName.value === "query") {
    const sql = params.value.get("sql");
    wanted.current = sql ? { sql, ...queryOptions(), chart: true } : undefined;
  }
  const [runs, setRuns] = useState(0);
  const [canceled, setCanceled] = useState<string>();
  const key = JSON.stringify([wanted.current, runs]);
  const isCanceled = canceled === key;
  const query = useEvents<QueryEvent>("query/events", isCanceled ? undefined : wanted.current, runs);
  const run = { ...query, isCanceled, restart: () => setRuns(runs + 1), cancel: () => setCanceled(key) };
  return <Run.Provider value={run}>{children}</Run.Provider>;
}
