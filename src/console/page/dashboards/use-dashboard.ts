/** The list of dashboards, and the one that the URL selects: `name` is a stored one, and `auto` the source of an automatic one. */

import { useEffect, useState } from "preact/hooks";
import type { Dashboard } from "../../../job/dashboard.js";
import type { AutomaticDashboard, SavedList } from "../../dashboards/model.js";
import { messageOf, request } from "../api.js";
import { readDraft } from "../drafts.js";
import { useAbortable } from "../effects.js";
import { href, params, setParams } from "../location.js";
import { loadSaved, saved, savedError } from "../saved.js";
import { clusterState } from "../status.js";
import type { Stored } from "./saving.js";

/** Unsaved YAML, with the version that it started from. */
export interface YamlDraft {
  readonly text: string;
  readonly base: Stored;
}

export const yamlDraftKey = (name: string): string => `yaml ${name}`;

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

function useAutomatic(source: string | undefined): { readonly built?: AutomaticDashboard; readonly error?: string } {
  const [state, setState] = useState<{ source?: string; built?: AutomaticDashboard; error?: string }>({});
  const [attempt, setAttempt] = useState(0);
  useEffect(() => {
    if (state.error !== undefined) setAttempt(attempt + 1);
  }, [clusterState.value]);
  const load = (abort: AbortSignal): void => {
    if (source === undefined) return;
    request("dashboards/automatic", { source }, abort)
      .then(async (response) => setState({ source, built: await response.json() }))
      .catch((error) => abort.aborted || setState({ source, error: messageOf(error) }));
  };
  useAbortable(load, [source, attempt]);
  return state.source === source ? state : {};
}

export interface Selected {
  readonly list: SavedList | undefined;
  /** Undefined while it loads, and if there is a `problem`. */
  readonly shown: Shown | undefined;
  readonly problem: string | undefined;
  /** Set if someone has deleted the dashboard, which is still shown for its unsaved YAML. */
  readonly isDeleted: boolean;
}

export function useDashboard(): Selected {
  const [list, error] = [saved.value, savedError.value];
  useEffect(() => void loadSaved(), []);
  const [name, auto] = ["name", "auto"].map((key) => params.value.get(key) ?? undefined);
  useEffect(() => {
    if (list === undefined || (name ?? auto) !== undefined) return;
    const first = list.dashboards[0]?.definition.name;
    setParams(first === undefined ? { auto: list.automatic[0] } : { name: first }, { replace: true });
  }, [list, name, auto]);
  const automatic = useAutomatic(name === undefined ? auto : undefined);
  const listed = list?.dashboards.find(({ definition }) => definition.name === name);
  const stored = listed ?? (list && readDraft<YamlDraft>(yamlDraftKey(name ?? ""))?.base);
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
    isDeleted: stored !== listed,
  };
}
