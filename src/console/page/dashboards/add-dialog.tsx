/** Turns the query of the Query page into a panel of a dashboard. */

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { definedOnly } from "../../../base/defined-only.js";
import type { Dashboard, Panel } from "../../../job/dashboard.js";
import type { SavedList } from "../../dashboards/model.js";
import { messageOf } from "../api.js";
import { visible } from "../format.js";
import { params } from "../location.js";
import { Button } from "../parts.js";
import { toast } from "../toast.js";
import { Field, FormDialog, type FormValues } from "./form-dialog.js";
import { fetchList, nameFor, type Outcome, type Stored, saveDashboard, titleOf } from "./saving.js";
import { dashboardLink } from "./use-dashboard.js";

interface AddProps {
  readonly panel: Pick<Panel, "title" | "chart"> & { readonly sql: string };
  /** Empty if the SQL names them. */
  readonly inputs: readonly string[];
  onClose(): void;
}

export function AddButton(props: Omit<AddProps, "onClose">): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button kind="" onClick={() => setOpen(true)}>
        Add to dashboard
      </Button>
      {isOpen && <AddDialog {...props} onClose={() => setOpen(false)} />}
    </>
  );
}

function AddDialog({ panel, inputs, onClose }: AddProps): JSX.Element | null {
  const [list, setList] = useState<SavedList>();
  const [chosen, setChosen] = useState<string>();
  useEffect(() => {
    fetchList().then(setList, (error) => {
      toast(messageOf(error));
      onClose();
    });
  }, []);
  if (list === undefined) return null;
  const name = chosen ?? list.dashboards[0]?.definition.name ?? "";
  const base = list.dashboards.find(({ definition }) => definition.name === name);
  const sources = inputs.length === 0 ? undefined : inputs.map((input) => input.replace(/^([\w.-]+):$/, "$1"));
  const submit = async (value: FormValues, known: Stored | undefined): Promise<Outcome> => {
    const since = params.value.has("until") ? undefined : params.value.get("since")?.match(/^\d+[mhd]$/)?.[0];
    const title = value("dashboard");
    const before: Dashboard = known?.definition ?? {
      name: nameFor(title ?? ""),
      ...definedOnly({ title, sources, since }),
      panels: [],
    };
    const own = String(before.sources) === String(sources) ? undefined : sources;
    const added = { ...panel, title: value("title") ?? "", ...definedOnly({ sources: own }) };
    const outcome = await saveDashboard({ definition: { ...before, panels: [...before.panels, added] } }, known);
    if (outcome.kind === "done") location.hash = dashboardLink({ name: before.name });
    return outcome;
  };
  return (
    <FormDialog
      title="Add to dashboard"
      intro="The panel follows the dashboard’s time range, filter and variables."
      action="Add panel"
      {...{ base, onClose }}
      onSubmit={submit}
    >
      <Field label="Title" name="title" value={panel.title} isRequired />
      <label class="is-wide">
        Dashboard
        <select class="field" value={name} onChange={(event) => setChosen(event.currentTarget.value)}>
          {list.dashboards.map(({ definition }) => (
            <option key={definition.name} value={definition.name}>
              {visible(titleOf(definition))}
            </option>
          ))}
          <option value="">New dashboard…</option>
        </select>
      </label>
      {base === undefined && <Field label="Name" name="dashboard" placeholder="Shop API" isRequired />}
      <pre class="code is-wide">{visible(panel.sql)}</pre>
    </FormDialog>
  );
}
