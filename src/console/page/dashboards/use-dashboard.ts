/** The list of dashboards, and the one that the URL selects: `name` is a stored one, and `auto` the source of an automatic one. */

import { useEffect, useRef, useState } from "preact/hooks";
import type { Dashboard } from "../../../job/dashboard.js";
import type { AutomaticDashboard, SavedList } from "../../dashboards/model.js";
import { messageOf, request } from "../api.js";
import { href, params, setParams } from "../location.js";
import { fetchList, type Outcome, type Stored } from "./saving.js";

const LIST_REFRESH_MS = 60_000;

export interface Shown {
  readonly definition: Dashboard;
  readonly yaml: string;
  /** Undefined for an automatic dashboard. */
  readonly stored: Stored | undefined;
}

/** Keeps the time range, but not the filter and the variables. */
export function dashboardLink(selector: { readonly name?: string; readonly auto?: string }): string {
  const [since, until] = ["since", "until"].map((name) => params.value.get(name) ?? undefined);
  return href("dashboards", { ...selector, since, until });
}

function useList() {
  const [state, setState] = useState<{ readonly list?: SavedList; readonly error?: string }>({});
  // A response that was requested before a change must not undo it.
  const changes = useRef(0);
  const load = async (): Promise<void> => {
    const before = changes.current;
    const next = await fetchList().then(
      (list) => ({ list, error: undefined }),
      (error) => ({ error: messageOf(error) }),
    );
    if (before === changes.current) setState((previous) => ({ ...previous, ...next }) as typeof state);
  };
  useEffect(() => {
    void load();
    const timer = setInterval(() => document.hidden || void load(), LIST_REFRESH_MS);
    return () => clearInterval(timer);
  }, []);
  const replace = (name: string, item: Stored | undefined): void => {
    changes.current += 1;
    setState(({ list }) => {
      const others = list?.dashboards.filter(({ definition }) => definition.name !== name) ?? [];
      const dashboards = [...others, ...(item ? [item] : [])];
      dashboards.sort((left, right) => left.definition.name.localeCompare(right.definition.name));
      return list === undefined ? {} : { list: { ...list, dashboards } };
    });
  };
  return { ...state, replace };
}

function useAutomatic(source: string | undefined): { readonly built?: AutomaticDashboard; readonly error?: string } {
  const [state, setState] = useState<{ source?: string; built?: AutomaticDashboard; error?: string }>({});
  useEffect(() => {
    const controller = new AbortController();
    if (source !== undefined) {
      request("dashboards/automatic", { source }, controller.signal)
        .then(async (response) => setState({ source, built: await response.json() }))
        .catch((error) => controller.signal.aborted || setState({ source, error: messageOf(error) }));
    }
    return () => controller.abort();
  }, [source]);
  return state.source === source ? state : {};
}

export interface Selected {
  readonly list: SavedList | undefined;
  /** Undefined while it loads, and if there is a `problem`. */
  readonly shown: Shown | undefined;
  readonly problem: string | undefined;
  /** Shows the version that a save has stored or found. */
  accept(outcome: Outcome): void;
  forget(name: string): void;
}

export function useDashboard(): Selected {
  const { list, error, replace } = useList();
  const [name, auto] = ["name", "auto"].map((key) => params.value.get(key) ?? undefined);
  useEffect(() => {
    if (list === undefined || (name ?? auto) !== undefined) return;
    const first = list.dashboards[0]?.definition.name;
    setParams(first === undefined ? { auto: list.automatic[0] } : { name: first }, { replace: true });
  }, [list, name, auto]);
  const automatic = useAutomatic(name === undefined ? auto : undefined);
  const stored = list?.dashboards.find(({ definition }) => definition.name === name);
  const content = stored ?? automatic.built;
  const absent =
    name === undefined
      ? auto === undefined && list?.automatic.length === 0 && "There are no logs that you may read."
      : list !== undefined &&
        stored === undefined &&
        `There is no dashboard named “${name}”, or you may not read its logs.`;
  return {
    list,
    shown: content && { definition: content.definition, yaml: content.yaml, stored },
    problem: automatic.error ?? (list === undefined ? error : undefined) ?? (absent || undefined),
    accept(outcome) {
      const item = outcome.kind === "done" ? outcome.item : outcome.kind === "conflict" ? outcome.newer : undefined;
      if (item !== undefined) replace(item.definition.name, item);
    },
    forget: (deleted) => replace(deleted, undefined),
  };
}
