/** The Views menu, and the dialog that saves the current view. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { SearchSelection } from "../../../charts/line-selection.js";
import type { View } from "../../../job/dashboard.js";
import type { SavedItem } from "../../dashboards/model.js";
import { messageOf } from "../api.js";
import { QuietButton } from "../controls.js";
import { visible } from "../format.js";
import { params } from "../location.js";
import { ModalForm } from "../modal-form.js";
import { nameFor } from "../names.js";
import { closePopover, MenuItem, Popover } from "../popover.js";
import { changeSaved, saved, viewLink } from "../saved.js";
import { status } from "../status.js";
import { rangeLabel } from "../time-range.js";
import { toast } from "../toast.js";
import { NEWEST_FIRST } from "./columns.js";
import { Choice } from "./parts.js";
import type { Table } from "./use-table.js";
import { view } from "./view.js";

const titleOf = ({ definition }: SavedItem<"view">): string => definition.title ?? definition.name;

function unusedName(title: string, views: readonly SavedItem<"view">[]): string {
  const [slug, used] = [nameFor(title, "view"), new Set(views.map(({ definition }) => definition.name))];
  let name = slug;
  for (let number = 2; used.has(name); number++) name = `${slug}-${number}`;
  return name;
}

function definitionOf(search: SearchSelection, { columns, sort }: Table, isFixed: boolean): Omit<View, "name"> {
  const { isLocal } = status.value;
  const { since, until } = isFixed ? search : view.value;
  return {
    // On a cluster, the sources decide who may open it.
    ...((!isLocal || params.value.has("in")) && {
      sources: search.inputs.map((input) => (isLocal ? input : input.replace(/:$/, ""))),
    }),
    search: search.text,
    since: since ?? "all",
    ...(until !== undefined && { until }),
    // Without any, the view would get the suggested columns.
    columns: columns.length === 0 ? ["message"] : columns.map(({ name }) => name),
    ...(sort !== NEWEST_FIRST && { sort }),
  };
}

function SaveDialog({
  search,
  table,
  onClose,
}: {
  readonly search: SearchSelection;
  readonly table: Table;
  onClose(): void;
}): JSX.Element {
  // The list stays as the user saw it, so that a view that changes meanwhile is a conflict instead of being overwritten.
  const [views, setViews] = useState(saved.value?.views ?? []);
  const [title, setTitle] = useState("");
  const [range, setRange] = useState<"moving" | "fixed">(view.value.until === undefined ? "moving" : "fixed");
  const existing = views.find((item) => titleOf(item) === title.trim());
  const submit = async (): Promise<void> => {
    const name = existing?.definition.name ?? unusedName(title, views);
    const definition = { name, title: title.trim(), ...definitionOf(search, table, range === "fixed") };
    try {
      await changeSaved("views/save", { definition, version: existing?.version });
      toast("View saved.");
    } catch (cause) {
      setViews(saved.value?.views ?? views);
      throw cause;
    }
  };
  return (
    <ModalForm title="Save view" isNarrow action={existing ? "Replace" : "Save"} onSubmit={submit} onClose={onClose}>
      <p class="muted">
        It keeps the sources, search, columns and order.{" "}
        {status.value.isLocal
          ? `It is stored in ${saved.value?.file}.`
          : "Everyone who may read these sources can open it."}
      </p>
      <label>
        Name
        <input
          class="field"
          required
          pattern=".*\S.*"
          maxLength={80}
          value={title}
          onInput={({ currentTarget }) => setTitle(currentTarget.value)}
        />
      </label>
      {view.value.until === undefined && search.until !== undefined && (
        <Choice<typeof range>
          label="Time range"
          options={{ moving: rangeLabel(view.value.since), fixed: "These exact times" }}
          value={range}
          onChange={setRange}
        />
      )}
      {existing !== undefined && <p class="muted">A view with this name exists.</p>}
    </ModalForm>
  );
}

function ViewItem({ item }: { readonly item: SavedItem<"view"> }): JSX.Element {
  const { definition, version, changedBy } = item;
  const title = visible(titleOf(item));
  const remove = (): void => {
    if (!confirm(`Delete the view “${title}”?`)) return;
    changeSaved("views/delete", { name: definition.name, version }).then(
      () => toast("View deleted."),
      (error) => toast(messageOf(error)),
    );
  };
  return (
    <li>
      <a class="clip grow" href={viewLink(item)} onClick={({ currentTarget }) => closePopover(currentTarget)}>
        {title}
      </a>
      <small>{visible(changedBy ?? "")}</small>
      <QuietButton aria-label={`Delete ${title}`} onClick={remove}>
        ×
      </QuietButton>
    </li>
  );
}

export function SavedViews({ table }: { readonly table: Table }): JSX.Element {
  const [isSaving, setSaving] = useState(false);
  const { views = [], problem = null } = saved.value ?? {};
  return (
    <>
      <Popover class="btn quiet menu" alignsEnd label="Views">
        {(problem !== null || views.length === 0) && (
          <p class="aside">{visible(problem ?? "No view has been saved yet.")}</p>
        )}
        <ul class="views">
          {views.map((item) => (
            <ViewItem key={item.definition.name} item={item} />
          ))}
        </ul>
        <MenuItem class="menu-end" disabled={!table.isCurrent} onClick={() => setSaving(true)}>
          Save this view…
        </MenuItem>
      </Popover>
      {isSaving && table.search && <SaveDialog search={table.search} table={table} onClose={() => setSaving(false)} />}
    </>
  );
}
