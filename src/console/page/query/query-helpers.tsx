/** The panel next to the editor: fields, examples and the history of this browser. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { readableSqlName } from "../../../base/sql-text.js";
import type { FieldsEvent } from "../../../service/operations/query.js";
import { QuietButton } from "../controls.js";
import { visible } from "../format.js";
import { readHistory } from "./history.js";

const TABS = ["Fields", "Examples", "History"] as const;
const TYPE_NAMES = { i64: "integer", f64: "number", bool: "boolean", string: "text", timestamp: "time" };

/** Each example is shown if the logs have its field. */
export const EXAMPLES = [
  {
    field: "_time",
    title: "Lines and errors per hour",
    sql: "SELECT date_trunc('hour', _time) AS hour,\n  count(*) AS lines,\n  count_if(_level = 'error') AS errors\nGROUP BY hour\nORDER BY hour",
  },
  {
    field: "_message",
    title: "Most frequent errors",
    sql: "SELECT _message, count(*) AS lines\nWHERE _level IN ('error', 'fatal')\nGROUP BY 1\nORDER BY lines DESC\nLIMIT 20",
  },
  { field: "_file", title: "Lines per file", sql: "SELECT _file, count(*) AS lines\nGROUP BY 1\nORDER BY lines DESC" },
  {
    field: "status",
    title: "Status codes",
    sql: "SELECT status, count(*) AS requests\nGROUP BY 1\nORDER BY requests DESC",
  },
  {
    field: "request_time",
    title: "Slowest paths",
    sql: "SELECT path, p95(request_time) AS p95, count(*) AS requests\nGROUP BY 1\nORDER BY p95 DESC\nLIMIT 20",
  },
  { field: "_file", title: "Lines that did not parse", sql: "SELECT _file, _raw\nFROM unparsed()\nLIMIT 20" },
] as const;

interface Props {
  readonly fields: FieldsEvent | undefined;
  onInsert(text: string): void;
  onChoose(sql: string): void;
}

interface Item {
  readonly title: string;
  readonly aside?: string | undefined;
  readonly detail?: string | null | undefined;
  onClick(): void;
}

export function QueryHelpers({ fields, onInsert, onChoose }: Props): JSX.Element {
  const [tab, setTab] = useState<(typeof TABS)[number]>("Fields");
  const { columns = [], rows = [] } = fields?.sample ?? {};
  const names = [...new Set([...columns.map(({ name }) => name), ...(fields?.fields ?? [])])];
  const items: Readonly<Record<typeof tab, readonly Item[]>> = {
    Fields: names.map((name, index) => {
      const type = columns[index]?.type;
      return {
        title: name,
        aside: type && TYPE_NAMES[type],
        detail: rows[0]?.[index],
        onClick: () => onInsert(readableSqlName(name)),
      };
    }),
    Examples: EXAMPLES.filter(({ field }) => field === "_file" || names.includes(field)).map(({ title, sql }) => ({
      title,
      detail: sql,
      onClick: () => onChoose(sql),
    })),
    History: readHistory().map((sql) => ({ title: sql, onClick: () => onChoose(sql) })),
  };
  return (
    <section class="card query-helpers column" aria-label="Fields, examples and history">
      <div class="page-tools actions">
        {TABS.map((name) => (
          <QuietButton key={name} aria-pressed={name === tab} onClick={() => setTab(name)}>
            {name}
          </QuietButton>
        ))}
      </div>
      {items[tab].length === 0 && <p class="page-empty">Nothing yet.</p>}
      <ul>
        {items[tab].map(({ title, aside, detail, onClick }) => (
          <li key={title}>
            <button type="button" onClick={onClick}>
              <span class={tab === "Examples" ? "" : "mono"}>{visible(title)}</span>
              <span class="grow clip caption">{visible(detail ?? "")}</span>
              <span class="muted query-type">{aside}</span>
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}
