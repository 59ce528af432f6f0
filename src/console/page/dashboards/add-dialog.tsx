/** Turns the query of the Query page into a panel of a dashboard. */

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { identified } from "../../../analysis/dashboards/panel-ids.js";
import { definedOnly } from "../../../base/defined-only.js";
import type { Dashboard, Panel } from "../../../job/dashboard.js";
import type { Choice } from "../../dashboards/model.js";
import { Button, Select } from "../controls.js";
import { visible } from "../format.js";
import { params } from "../location.js";
import { nameFor } from "../names.js";
import { loadSaved, saved, savedError } from "../saved.js";
import { toast } from "../toast.js";
import { Field, FormDialog, type FormValues } from "./form-dialog.js";
import { createDashboard, editDashboard, titleOf } from "./saving.js";
import { dashboardLink } from "./use-dashboard.js";

interface AddProps {
  readonly panel: Pick<Panel, "title" | "chart" | "tz"> & { readonly sql: string };
  /** Empty if the SQL names them. */
  readonly inputs: readonly string[];
  onClose(): void;
}

export function AddButton(props: Omit<AddProps, "onClose">): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button onClick={() => setOpen(true)}>Add to dashboard</Button>
      {isOpen && <AddDialog {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

function AddDialog({ panel, inputs, onClose }: AddProps): JSX.Element | null {
  const [chosen, setChosen] = useState<string>();
  // The choices must not move while the form is open.
  const [list, setList] = useState<typeof saved.value>();
  useEffect(() => {
    void loadSaved().then(() => {
      if (savedError.value === undefined) return setList(saved.value);
      toast(savedError.value);
      onClose();
    });
  }, []);
  if (list === undefined) return null;
  const name = chosen ?? list.dashboards[0]?.definition.name ?? "";
  const base = list.dashboards.find(({ definition }) => definition.name === name)?.definition;
  const options = list.dashboards.map(({ definition }) => [definition.name, visible(titleOf(definition))] as const);
  const sources = inputs.length === 0 ? undefined : inputs.map((input) => input.replace(/^([\w.-]+):$/, "$1"));
  const submit = async (value: FormValues, choice: Choice | undefined): Promise<void> => {
    const since = params.value.has("until")
      ? undefined
      : (params.value.get("since") ?? "all").match(/^(?:\d+[mhd]|all)$/)?.[0];
    const title = value("dashboard");
    const before: Dashboard = base ?? {
      name: nameFor(title ?? "", "dashboard"),
      ...definedOnly({ title, sources, since }),
      panels: [],
    };
    const own = String(before.sources) === String(sources) ? undefined : sources;
    const added = { ...panel, title: value("title") ?? "", ...definedOnly({ sources: own }) };
    const definition = { ...before, panels: [...(base ? identified(base.panels) : []), added] };
    const item = await (base ? editDashboard({ base, definition }, choice) : createDashboard(definition));
    if (item !== null) location.hash = dashboardLink({ name: item.definition.name });
  };
  return (
    <FormDialog
      title="Add to dashboard"
      intro="The panel follows the dashboard’s time range, filter and variables. Its intervals stay as they are, except for $time."
      action="Add panel"
      draftKey={`panel ${panel.sql}`}
      onClose={onClose}
      onSubmit={submit}
    >
      <Field label="Title" name="title" value={panel.title} isRequired />
      <Select
        class="is-wide"
        label="Dashboard"
        value={name}
        options={[...options, ["", "New dashboard…"]]}
        onChange={setChosen}
      />
      {base === undefined && <Field label="Name" name="dashboard" placeholder="Shop API" isRequired />}
      <pre class="code is-wide">{visible(panel.sql)}</pre>
    </FormDialog>
  );
}
