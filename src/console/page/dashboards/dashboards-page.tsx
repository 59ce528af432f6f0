/** The Dashboards page. The URL holds the dashboard, the time range, the filter and the variables. See docs/dashboards.md. */

import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { Button, QuietButton } from "../controls.js";
import { readDraft, useDraft, writeDraft } from "../drafts.js";
import { Choice } from "../explore/parts.js";
import { visible } from "../format.js";
import { href, params, setParams } from "../location.js";
import { Problem } from "../parts.js";
import { MenuItem, Popover } from "../popover.js";
import { save } from "../save.js";
import { saved } from "../saved.js";
import { rangeParams } from "../time-range.js";
import { copy } from "../toast.js";
import { DashboardBar } from "./dashboard-bar.js";
import { PanelDialog, SettingsDialog } from "./dashboard-dialogs.js";
import { DashboardList, Freshness } from "./dashboard-head.js";
import { FormDialog } from "./form-dialog.js";
import { type Editing, PanelGrid } from "./panel-grid.js";
import { deleteDashboard, titleOf } from "./saving.js";
import { type Selected, type Shown, useDashboard, yamlDraftKey } from "./use-dashboard.js";
import { useLayout } from "./use-layout.js";
import { type Panels, usePanels } from "./use-panels.js";
import { YamlView } from "./yaml-view.js";

type Dialog =
  | { readonly kind: "new" | "copy" | "settings" | "delete" }
  | { readonly kind: "panel"; readonly panelId: string | undefined };

/** A dialog keeps the version that it was opened for, even if someone else changes or deletes the dashboard. */
type OpenDialog = Dialog & { readonly shown: Shown | undefined };

export function DashboardsPage(): JSX.Element {
  const selected = useDashboard();
  const { list, shown, problem } = selected;
  const [dialog, setOpen] = useDraft<OpenDialog>("dashboard dialog");
  const setDialog = (opened: Dialog): void => setOpen({ ...opened, shown });
  const menu = (title: string): JSX.Element => (
    <DashboardList title={title} list={list} onNew={() => setDialog({ kind: "new" })} />
  );
  return (
    <div class="explore dashboard">
      {shown === undefined ? (
        <>
          <div class="headline actions">{menu("Dashboards")}</div>
          <div class="dashboard-body stack">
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
      {dialog !== undefined && <Dialogs dialog={dialog} onClose={() => setOpen(undefined)} />}
    </div>
  );
}

interface BoardProps {
  readonly shown: Shown;
  readonly selected: Selected;
  readonly menu: JSX.Element;
  onDialog(dialog: Dialog): void;
}

function Board({ shown, selected, menu, onDialog }: BoardProps): JSX.Element {
  const { stored } = shown;
  const { panels, isSaving, change, notice } = useLayout(shown.definition);
  const dashboard = { ...shown.definition, panels };
  const [onScreen, setOnScreen] = useState<ReadonlySet<string>>(new Set());
  const loaded = usePanels(dashboard, onScreen);
  const editing: Editing | undefined = stored && { change, edit: ({ id }) => onDialog({ kind: "panel", panelId: id }) };
  const showsYaml = stored !== undefined && (params.value.has("yaml") || selected.isDeleted);
  const hasDraft = stored !== undefined && readDraft(yamlDraftKey(dashboard.name)) !== undefined;
  return (
    <>
      <div class="headline actions">
        {menu}
        {stored === undefined && <span class="pill">Automatic</span>}
        <Freshness loaded={loaded} />
      </div>
      <Actions {...{ shown, loaded, onDialog }} />
      <DashboardBar dashboard={dashboard} loaded={loaded} />
      <div class="dashboard-body stack" aria-busy={isSaving}>
        <Problem text={loaded.error ?? selected.list?.problem ?? undefined} />
        {notice}
        {selected.isDeleted && (
          <p class="card dashboard-notice inline" role="alert">
            Someone has deleted this dashboard. Your unsaved YAML is still here.
          </p>
        )}
        {hasDraft && !showsYaml && (
          <p class="card dashboard-notice inline">
            You have unsaved changes to the YAML.
            <QuietButton onClick={() => setParams({ yaml: "1" })}>Continue editing</QuietButton>
          </p>
        )}
        {showsYaml ? (
          <YamlView stored={stored} file={selected.list?.file ?? null} />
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
      <Button onClick={() => onDialog(stored ? { kind: "panel", panelId: undefined } : { kind: "copy" })}>
        {stored ? "Add panel" : "Save a copy"}
      </Button>
    </div>
  );
}

function Dialogs({ dialog, onClose }: { readonly dialog: OpenDialog; onClose(): void }): JSX.Element | null {
  const { shown } = dialog;
  const isRefused = useRef(false);
  const base = shown?.stored?.definition;
  if (dialog.kind === "new")
    return <SettingsDialog heading="New dashboard" initial={{ panels: [] }} onClose={onClose} />;
  if (shown === undefined) return null;
  const title = titleOf(shown.definition);
  if (dialog.kind === "copy") {
    const initial = { ...shown.definition, title: base === undefined ? title : `${title} (copy)` };
    return <SettingsDialog heading="Save a copy" initial={initial} onClose={onClose} />;
  }
  if (base === undefined) return null;
  if (dialog.kind === "panel") return <PanelDialog base={base} panelId={dialog.panelId} onClose={onClose} />;
  if (dialog.kind === "settings")
    return <SettingsDialog heading="Settings" initial={base} base={base} onClose={onClose} />;
  const remove = async (): Promise<void> => {
    const current = saved.value?.dashboards.find(({ definition }) => definition.name === base.name);
    // After a refusal, the page behind the dialog shows the newer version, and a second press deletes that.
    const seen = isRefused.current ? current : shown.stored;
    isRefused.current = true;
    if (seen !== undefined) await deleteDashboard(seen);
    writeDraft(yamlDraftKey(base.name), undefined);
    setParams({ name: undefined, yaml: undefined }, { replace: true });
  };
  return (
    <FormDialog
      title={`Delete ${visible(title)}?`}
      intro="It is deleted for everyone. To keep a copy, download its YAML first."
      action="Delete"
      draftKey="dashboard"
      onSubmit={remove}
      onClose={onClose}
    />
  );
}
