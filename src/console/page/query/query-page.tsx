/** Runs SQL. The URL holds the query that was last run, so a link and Back run it again. */

import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { readableSqlName } from "../../../base/sql-text.js";
import type { FieldsEvent, QueryEvent, QueryOutcome } from "../../routes/query.js";
import { messageOf, request } from "../api.js";
import { JobRows } from "../cluster/jobs-page.js";
import { bytes, counted, duration } from "../format.js";
import { href, params, setParams } from "../location.js";
import {
  Button,
  Caveats,
  Meter,
  Problem,
  ProgressText,
  SelectionControls,
  selection,
  selectionWords,
  withGapsHint,
} from "../parts.js";
import { type Streamed, useEvents } from "../requests.js";
import { save } from "../save.js";
import { commandLine } from "../status.js";
import { copy, toast } from "../toast.js";
import { EXAMPLES, QueryHelpers, remember } from "./query-helpers.js";
import { canChart, ResultChart } from "./result-chart.js";
import { ResultTable } from "./result-table.js";
import type { SqlEditor } from "./sql-editor.js";

/** The editor's text while another page is shown, and the query in the URL at that time. */
let draft: { readonly sql: string | null; readonly text: string } = { sql: null, text: EXAMPLES[0].sql };

export function QueryPage(): JSX.Element {
  const sql = params.value.get("sql");
  const selected = selection();
  const [runs, setRuns] = useState(0);
  const [canceled, setCanceled] = useState<URLSearchParams>();
  const isCanceled = canceled === params.value;
  const query = useEvents<QueryEvent>("query/events", sql && !isCanceled ? { sql, ...selected } : undefined, runs);
  const { fields } = useEvents<FieldsEvent>("fields", { inputs: selected.inputs }).events;
  const run = (text = editor.current?.text() ?? ""): void => {
    if (text.trim() === "") return;
    remember(text);
    if (text !== editor.current?.text()) editor.current?.replace(text);
    setParams({ sql: text });
    setCanceled(undefined);
    setRuns((previous) => previous + 1);
  };
  const { parent, editor } = useEditor(sql, fields, run);
  return (
    <div class="page">
      <h1>Query</h1>
      <div class="query-layout">
        <div>
          <div class="card">
            <div class="query-editor" ref={parent} />
            <div class="page-tools">
              <Button kind="primary" onClick={() => run()}>
                Run
              </Button>
              <kbd>Ctrl ⏎</kbd>
              <span class="grow" />
              <SelectionControls />
            </div>
          </div>
          <Problem text={withGapsHint(query.error)} />
          {isCanceled && <p class="page-empty">The query was canceled.</p>}
          {query.events.result !== undefined && sql !== null ? (
            <Result sql={sql} outcome={query.events.result} elapsedMs={query.elapsedMs} />
          ) : (
            query.isRunning && <Running query={query} onCancel={() => setCanceled(params.value)} />
          )}
        </div>
        <QueryHelpers fields={fields} onInsert={(text) => editor.current?.insert(text)} onChoose={run} />
      </div>
    </div>
  );
}

function useEditor(sql: string | null, fields: FieldsEvent | undefined, onRun: () => void) {
  const parent = useRef<HTMLDivElement>(null);
  const editor = useRef<SqlEditor | undefined>(undefined);
  const latest = useRef({ sql, fields, onRun });
  latest.current = { sql, fields, onRun };
  useEffect(() => {
    void import("./sql-editor.js").then(({ createEditor }) => {
      if (parent.current === null) return;
      editor.current = createEditor({
        parent: parent.current,
        text: (latest.current.sql !== draft.sql && latest.current.sql) || draft.text,
        onRun: () => latest.current.onRun(),
        completions: () => [
          ...(latest.current.fields?.fields ?? []).map((name) => ({
            label: name,
            apply: readableSqlName(name),
            boost: 1,
          })),
          ...(latest.current.fields?.functions ?? []).map((name) => ({
            label: name,
            apply: `${name}(`,
            detail: "function",
          })),
        ],
      });
    });
    return () => {
      if (editor.current !== undefined) draft = { sql: latest.current.sql, text: editor.current.text() };
      editor.current?.destroy();
    };
  }, []);
  useEffect(() => {
    if (sql !== null && sql !== editor.current?.text()) editor.current?.replace(sql);
  }, [sql]);
  return { parent, editor };
}

function Running({ query, onCancel }: { readonly query: Streamed<QueryEvent>; onCancel(): void }): JSX.Element {
  const { progress: { doneBytes = 0, totalBytes = 0 } = {}, job } = query.events;
  return (
    <div class="card">
      <div class="job">
        <Meter share={doneBytes / (totalBytes || 1)} />
        <div class="job-line">
          <ProgressText doneBytes={doneBytes} totalBytes={totalBytes} elapsedMs={query.elapsedMs} />
          <Button onClick={onCancel}>Cancel</Button>
        </div>
      </div>
      {job !== undefined && doneBytes > 0 && query.elapsedMs > 1_000 && <JobRows id={job.id} />}
    </div>
  );
}

interface ResultProps {
  readonly sql: string;
  readonly outcome: QueryOutcome;
  readonly elapsedMs: number;
}

function Result({ sql, outcome, elapsedMs }: ResultProps): JSX.Element {
  const { inputs, since, until, missing, unparsed, noteLines } = outcome;
  const [view, setView] = useState(outcome.columns[0]?.type === "timestamp" ? "Chart" : "Table");
  const range = { since, until, tz: selection().tz, allowIncomplete: selection().allowIncomplete };
  const link = new URL(href("query", { since, until }, params.value), location.href).href;
  // A query that starts with a comment would be read as an option.
  const command = commandLine(["query", sql.replace(/^-/, " -"), ...selectionWords(range)], inputs);
  const download = async (): Promise<void> =>
    save("result.csv", await (await request("query", { sql, inputs, ...range, output: "csv" })).blob());
  return (
    <section class="card query-result" aria-label="Result">
      <div class="page-tools">
        {canChart(outcome) && (
          <span class="seg">
            {["Table", "Chart"].map((name) => (
              <button key={name} type="button" aria-pressed={name === view} onClick={() => setView(name)}>
                {name}
              </button>
            ))}
          </span>
        )}
        <span class="grow" role="status">
          {counted(outcome.totalRows, "row")}{" "}
          <span class="muted">
            from {bytes(outcome.bytes)} in {duration(elapsedMs)}
          </span>
        </span>
        <Button onClick={() => void download().catch((error) => toast(messageOf(error)))}>CSV</Button>
        <Button onClick={() => copy(link, "Link")}>Copy link</Button>
        <Button onClick={() => copy(command, "Command")}>Copy command</Button>
      </div>
      <Caveats missing={missing} noteLines={noteLines} />
      {unparsed > 0 && (
        <p class="page-note">
          Skipped {counted(unparsed, "line")} that did not parse. To see them, query <code>FROM unparsed()</code>.
        </p>
      )}

      {view === "Chart" && canChart(outcome) ? <ResultChart table={outcome} /> : <ResultTable table={outcome} />}
    </section>
  );
}
