/** The forms for a dashboard's settings and for one of its panels. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { identified } from "../../../analysis/dashboards/panel-ids.js";
import { definedOnly } from "../../../base/defined-only.js";
import { type Dashboard, PANEL_CHARTS, PANEL_SCALES, PANEL_UNITS, type Panel } from "../../../job/dashboard.js";
import type { Choice as ConflictChoice } from "../../dashboards/model.js";
import { KIND_NAMES } from "../charts/chart-context.js";
import { type Options, Select } from "../controls.js";
import { useDraft } from "../drafts.js";
import { Choice } from "../explore/parts.js";
import { nameFor } from "../names.js";
import { zoneName } from "../times.js";
import { Field, FormDialog, type FormValues, listOf, useInitial } from "./form-dialog.js";
import { createDashboard, editDashboard } from "./saving.js";
import { dashboardLink } from "./use-dashboard.js";

interface DialogProps {
  onClose(): void;
}

interface SettingsProps extends DialogProps {
  readonly heading: string;
  readonly initial: Omit<Dashboard, "name">;
  /** Undefined to create a dashboard. */
  readonly base?: Dashboard | undefined;
}

export function SettingsDialog({ heading, initial, base, onClose }: SettingsProps): JSX.Element {
  const submit = async (value: FormValues, choice: ConflictChoice | undefined): Promise<void> => {
    const definition = {
      name: base?.name ?? value("name") ?? nameFor(value("title") ?? "", "dashboard"),
      ...definedOnly({
        title: value("title"),
        sources: listOf(value("sources")),
        since: value("since"),
        variables: listOf(value("variables")),
        markers: value("markers"),
      }),
      panels: initial.panels,
    };
    if (base !== undefined) await editDashboard({ base, definition }, choice);
    else location.hash = dashboardLink({ name: (await createDashboard(definition)).definition.name });
  };
  return (
    <FormDialog title={heading} action="Save" draftKey="dashboard" onSubmit={submit} onClose={onClose}>
      <Field label="Title" name="title" value={initial.title} isRequired={base === undefined} />
      {base === undefined && <Field label="Name in links and files" name="name" placeholder="from the title" />}
      <Field label="Sources" name="sources" value={initial.sources?.join(", ")} placeholder="all" />
      <Field
        label="Variables: fields with a menu"
        name="variables"
        value={initial.variables?.join(", ")}
        placeholder="tenant, route"
      />
      <Field label="Time range" name="since" value={initial.since} placeholder="1h" isNarrow />
      <Field label="Flag new values of" name="markers" value={initial.markers} placeholder="version" isNarrow />
    </FormDialog>
  );
}

const QUERY_KINDS = { search: "Count a search", sql: "SQL", text: "Text" } as const;
const SCALE_NAMES = { linear: "Linear", log: "Logarithmic" } as const;
const EXAMPLE_SQL = "SELECT $time, route, p95(duration_ms) GROUP BY ALL";

/** Throws for anything but numbers. `1,000` could be one or two, so a comma needs a space after it. */
const thresholdsOf = (text: string | undefined): readonly number[] | undefined =>
  text?.split(/\s*[,;]?\s+/).map((part) => {
    if (part !== "" && Number.isFinite(Number(part))) return Number(part);
    throw new Error(`“${part}” is not a number. Write thresholds such as 250, 1000.`);
  });

function panelOf(value: FormValues, kind: keyof typeof QUERY_KINDS): Panel {
  const numberOf = (name: string): number | undefined => Number(value(name)) || undefined;
  const title = value("title") ?? "";
  if (kind === "text") return { title, text: value("text") ?? "", ...definedOnly({ width: numberOf("width") }) };
  return {
    title,
    ...definedOnly({
      ...(kind === "sql" ? { sql: value("sql") } : { search: value("search") ?? "", by: value("by") }),
      sources: listOf(value("sources")),
      chart: PANEL_CHARTS.find((chart) => chart === value("chart")),
      top: numberOf("top"),
      unit: PANEL_UNITS.find((unit) => unit === value("unit")),
      thresholds: thresholdsOf(value("thresholds")),
      per: value("per"),
      scale: PANEL_SCALES.find((scale) => scale === value("scale")),
      width: numberOf("width"),
    }),
  };
}

/** A menu whose first option leaves the choice to the panel. */
function Setting(props: { label: string; name: string; value: string | undefined; options: Options }): JSX.Element {
  const [value, setValue] = useState(useInitial(props.name, props.value));
  return <Select {...props} value={value} options={[["", "Automatic"], ...props.options]} onChange={setValue} />;
}

function LongFields({
  panel,
  kind,
}: {
  readonly panel: Panel | undefined;
  readonly kind: keyof typeof QUERY_KINDS;
}): JSX.Element {
  const [sql, text] = [useInitial("sql", panel?.sql), useInitial("text", panel?.text)];
  return (
    <>
      <label class="is-wide" hidden={kind !== "sql"}>
        SQL, with $time for an interval that fits the range
        <textarea
          class="field mono"
          name="sql"
          defaultValue={sql}
          placeholder={EXAMPLE_SQL}
          required={kind === "sql"}
          spellcheck={false}
        />
      </label>
      <label class="is-wide" hidden={kind !== "text"}>
        Text, in which web addresses become links
        <textarea class="field" name="text" defaultValue={text} required={kind === "text"} />
      </label>
    </>
  );
}

interface PanelDialogProps extends DialogProps {
  readonly base: Dashboard;
  /** Undefined to add a panel. */
  readonly panelId: string | undefined;
}

export function PanelDialog({ base, panelId, onClose: close }: PanelDialogProps): JSX.Element {
  const before = identified(base.panels);
  const panel = before.find(({ id }) => id === panelId);
  const [chosenKind, setKind] = useDraft<keyof typeof QUERY_KINDS>("panel kind");
  const kind = chosenKind ?? (panel?.text ? "text" : panel?.sql ? "sql" : "search");
  const onClose = (): void => {
    setKind(undefined);
    close();
  };
  const submit = async (value: FormValues, choice: ConflictChoice | undefined): Promise<void> => {
    const tz = kind === "sql" ? (panel?.sql === undefined ? zoneName() : panel.tz) : undefined;
    const edited = { ...panelOf(value, kind), ...definedOnly({ tz }) };
    const panels = panel ? before.map((old) => (old === panel ? { ...edited, id: old.id } : old)) : [...before, edited];
    await editDashboard({ base, definition: { ...base, panels } }, choice);
  };
  return (
    <FormDialog
      title={panel === undefined ? "Add panel" : "Edit panel"}
      intro="The panel follows the dashboard’s time range, filter and variables."
      action="Save"
      draftKey="dashboard"
      onClose={onClose}
      onSubmit={submit}
    >
      <Field label="Title" name="title" value={panel?.title} isRequired />
      <div class="is-wide">
        <Choice<keyof typeof QUERY_KINDS> label="Kind of query" options={QUERY_KINDS} value={kind} onChange={setKind} />
      </div>
      <div class="is-group" hidden={kind !== "search"}>
        <Field label="Search" name="search" value={panel?.search} placeholder="level:error, or empty for all lines" />
        <Field label="Group by" name="by" value={panel?.by} placeholder="a field, node, level or pattern" />
      </div>
      <LongFields panel={panel} kind={kind} />
      <div class="is-group" hidden={kind === "text"}>
        <Field label="Sources" name="sources" value={panel?.sources?.join(", ")} placeholder="those of the dashboard" />
        <Setting label="Chart" name="chart" value={panel?.chart} options={Object.entries(KIND_NAMES)} />
        <Setting label="Unit" name="unit" value={panel?.unit} options={PANEL_UNITS.map((unit) => [unit, unit])} />
        <Field label="Top" name="top" value={panel?.top} placeholder="automatic" max={1000} isNarrow />
        <Setting label="Scale" name="scale" value={panel?.scale} options={Object.entries(SCALE_NAMES)} />
        <Field label="Thresholds" name="thresholds" value={panel?.thresholds?.join(", ")} isNarrow />
        <Field label="Per" name="per" value={panel?.per} placeholder="such as 1m" isNarrow />
      </div>
      <Field label="Width, of 12" name="width" value={panel?.width} max={12} isNarrow />
    </FormDialog>
  );
}
