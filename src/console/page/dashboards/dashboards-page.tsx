/** The Dashboards page. The URL holds the dashboard, the time range, the filter and the variables. See docs/dashboards.md. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Panel } from "../../../job/dashboard.js";
import { Choice } from "../explore/parts.js";
import { visible } from "../format.js";
import { href, params, setParams } from "../location.js";
import { Button, Problem } from "../parts.js";
import { Popover } from "../popover.js";
import { save } from "../save.js";
import { rangeParams } from "../time-range.js";
import { copy } from "../toast.js";
import { DashboardBar } from "./dashboard-bar.js";
import { PanelDialog, SettingsDialog } from "./dashboard-dialogs.js";
import { DashboardList, Freshness } from "./dashboard-head.js";
import { FormDialog } from "./form-dialog.js";
import { MenuItem } from "./panel-card.js";
import { type Editing, PanelGrid } from "./panel-grid.js";
import { deleteDashboard, type Outcome, type Stored, saveDashboard, titleOf } from "./saving.js";
import { dashboardLink, type Selected, type Shown, useDashboard } from "./use-dashboard.js";
import { type Panels, usePanels } from "./use-panels.js";
import { YamlView } from "./yaml-view.js";

type Dialog =
  | { readonly kind: "new" | "copy" | "settings" | "delete" }
  | { readonly kind: "panel"; readonly panel: Panel | undefined };

export function DashboardsPage(): JSX.Element {
  const selected = useDashboard();
  const { list, shown, problem } = selected;
  const [dialog, setDialog] = useState<Dialog>();
  const menu = (title: string): JSX.Element => (
    <DashboardList title={title} list={list} onNew={() => setDialog({ kind: "new" })} />
  );
  return (
    <div class="explore dashboard">
      {shown === undefined ? (
        <>
          <div class="headline">{menu("Dashboards")}</div>
          <div class="dashboard-body">
            <Problem text={list?.problem ?? problem} />
            {problem === undefined && <p class="aside">Loading…</p>}
          </div>
        </>
      ) : (
        <Board
          key={params.value.get("name") ?? `auto ${params.value.get("auto")}`}
          {...{ shown, selected }}
          menu={menu(titleOf(shown.definition))}
          onDialog={setDialog}
        />
      )}
      {dialog !== undefined && <Dialogs {...{ dialog, selected }} onClose={() => setDialog(undefined)} />}
    </div>
  );
}

interface Notice {
  readonly text: string;
  /** The panels to restore. Without them, the notice reports a failure. */
  readonly undo?: readonly Panel[];
}

/** Saves each change of the layout at once. A change is shown while it is saved, and no other starts until then. */
function useLayout(stored: Stored | undefined, { accept }: Selected) {
  const [pending, setPending] = useState<readonly Panel[]>();
  const [notice, setNotice] = useState<Notice & { readonly version?: string }>();
  const change = async (panels: readonly Panel[], undoable?: string): Promise<void> => {
    if (stored === undefined) return;
    if (pending !== undefined) return setNotice({ text: "Not saved: the previous change is still being saved." });
    setPending(panels);
    setNotice(undefined);
    const outcome = await saveDashboard({ definition: { ...stored.definition, panels } }, stored);
    accept(outcome);
    setPending(undefined);
    if (outcome.kind !== "done") {
      const isShown = outcome.kind === "conflict" && outcome.newer !== undefined;
      setNotice({ text: `${outcome.message}${isShown ? " The page now shows that version." : ""}` });
    } else if (undoable) setNotice({ text: undoable, undo: stored.definition.panels, version: outcome.item.version });
  };
  // Undo would also discard any later change.
  return { pending, change, notice: notice?.undo && notice.version !== stored?.version ? undefined : notice };
}

interface BoardProps {
  readonly shown: Shown;
  readonly selected: Selected;
  readonly menu: JSX.Element;
  onDialog(dialog: Dialog): void;
}

function Board({ shown, selected, menu, onDialog }: BoardProps): JSX.Element {
  const { stored } = shown;
  const { pending, change, notice } = useLayout(stored, selected);
  const dashboard = { ...shown.definition, panels: pending ?? shown.definition.panels };
  const [onScreen, setOnScreen] = useState<ReadonlySet<string>>(new Set());
  const loaded = usePanels(dashboard, onScreen);
  const editing: Editing | undefined = stored && { change, edit: (panel) => onDialog({ kind: "panel", panel }) };
  const showsYaml = stored !== undefined && params.value.has("yaml");
  return (
    <>
      <div class="headline">
        {menu}
        {stored === undefined && <span class="pill">Automatic</span>}
        <Freshness loaded={loaded} />
      </div>
      <Actions {...{ shown, loaded, onDialog }} />
      <DashboardBar dashboard={dashboard} loaded={loaded} />
      <div class="dashboard-body" aria-busy={pending !== undefined}>
        <Problem text={loaded.error ?? selected.list?.problem ?? undefined} />
        {notice !== undefined && (
          <p class={notice.undo ? "card dashboard-notice" : "page-problem"} role="alert">
            {visible(notice.text)}
            {notice.undo && <Button onClick={() => void change(notice.undo ?? [])}>Undo</Button>}
          </p>
        )}
        {showsYaml ? (
          <YamlView stored={stored} file={selected.list?.file ?? null} onOutcome={selected.accept} />
        ) : (
          <PanelGrid panels={dashboard.panels} loaded={loaded} editing={editing} onVisible={setOnScreen} />
        )}
        {!showsYaml && dashboard.panels.length === 0 && (
          <p class="page-empty">
            This dashboard has no panels. Press “Add panel”, or run a <a href={href("query")}>query</a> and add its
            chart.
          </p>
        )}
      </div>
    </>
  );
}

function Actions({
  shown,
  loaded,
  onDialog,
}: Pick<BoardProps, "shown" | "onDialog"> & { readonly loaded: Panels }): JSX.Element {
  const { stored, definition, yaml } = shown;
  const copyLink = (): void => {
    const fixed = loaded.frame === undefined ? {} : rangeParams(loaded.frame.range);
    copy(new URL(href("dashboards", fixed, params.value), location.href).href, "Link");
  };
  const view = params.value.has("yaml") ? "yaml" : "panels";
  const show = (next: string): void => setParams({ yaml: next === "yaml" ? "1" : undefined });
  return (
    <div class="share-buttons">
      {stored && <Choice label="View" options={{ panels: "Panels", yaml: "YAML" }} value={view} onChange={show} />}
      <Popover class="btn quiet menu" alignsEnd label="More">
        <MenuItem onClick={copyLink}>Copy link to this time range</MenuItem>
        <MenuItem onClick={loaded.refresh}>Refresh now</MenuItem>
        <MenuItem onClick={() => void save(`${definition.name}.yaml`, new Blob([yaml]))}>Download YAML</MenuItem>
        {stored && (
          <>
            <hr />
            <MenuItem onClick={() => onDialog({ kind: "settings" })}>Settings…</MenuItem>
            <MenuItem onClick={() => show("yaml")}>Edit as YAML</MenuItem>
            <MenuItem onClick={() => onDialog({ kind: "copy" })}>Save a copy…</MenuItem>
            <MenuItem onClick={() => onDialog({ kind: "delete" })}>Delete dashboard…</MenuItem>
          </>
        )}
      </Popover>
      <Button kind="" onClick={() => onDialog(stored ? { kind: "panel", panel: undefined } : { kind: "copy" })}>
        {stored ? "Add panel" : "Save a copy"}
      </Button>
    </div>
  );
}

function Dialogs({
  dialog,
  selected,
  onClose,
}: {
  readonly dialog: Dialog;
  readonly selected: Selected;
  onClose(): void;
}): JSX.Element | null {
  // The form keeps what was typed even if someone else deletes the dashboard.
  const [shown] = useState(selected.shown);
  const base = shown?.stored;
  const props = { onOutcome: selected.accept, onClose };
  const open = (outcome: Outcome): void => {
    selected.accept(outcome);
    if (outcome.kind === "done") location.hash = dashboardLink({ name: outcome.item.definition.name });
  };
  if (dialog.kind === "new")
    return <SettingsDialog heading="New dashboard" initial={{ panels: [] }} {...props} onOutcome={open} />;
  if (shown === undefined) return null;
  const title = titleOf(shown.definition);
  if (dialog.kind === "copy") {
    const initial = { ...shown.definition, title: base === undefined ? title : `${title} (copy)` };
    return <SettingsDialog heading="Save a copy" initial={initial} {...props} onOutcome={open} />;
  }
  if (base === undefined) return null;
  if (dialog.kind === "panel") return <PanelDialog base={base} panel={dialog.panel} {...props} />;
  if (dialog.kind === "settings")
    return <SettingsDialog heading="Settings" initial={base.definition} base={base} {...props} />;
  const remove = async (_: unknown, known: Stored = base): Promise<Outcome> => {
    const outcome = await deleteDashboard(known);
    if (outcome.kind === "done") {
      selected.forget(known.definition.name);
      setParams({ name: undefined, yaml: undefined }, { replace: true });
    } else selected.accept(outcome);
    return outcome;
  };
  return (
    <FormDialog
      title={`Delete ${visible(title)}?`}
      intro="It is deleted for everyone. To keep a copy, download its YAML first."
      action="Delete"
      base={base}
      onSubmit={remove}
      onClose={onClose}
    />
  );
}
