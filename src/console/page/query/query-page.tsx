/** Runs SQL. The URL holds the query that was last run, so a link and Back run it again. */

import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { readableSqlName } from "../../../base/sql-text.js";
import type { FieldsEvent, QueryEvent } from "../../../service/operations/query.js";
import { JobRows } from "../cluster/jobs-page.js";
import { PrimaryButton, QuietButton } from "../controls.js";
import { readDraft, writeDraft } from "../drafts.js";
import { visible } from "../format.js";
import { params, setParams } from "../location.js";
import { Meter, Problem, ProgressText, SelectionControls, selection } from "../parts.js";
import { type Streamed, useEvents } from "../use-stream.js";
import { remember } from "./history.js";
import { EXAMPLES, QueryHelpers } from "./query-helpers.js";
import { QueryResult, ShareQuery } from "./query-result.js";
import { useQueryRun } from "./query-runner.js";
import type { SqlEditor } from "./sql-editor.js";

/** The editor's text, and the query in the URL when it was typed. */
interface Draft {
  readonly sql: string | null;
  readonly text: string;
}

/** A link to another query replaces the draft. */
function initialText(sql: string | null): string {
  const draft = readDraft<Draft>("sql");
  return (sql !== draft?.sql && sql) || (draft?.text ?? EXAMPLES[0].sql);
}

export function QueryPage(): JSX.Element {
  const sql = params.value.get("sql");
  const selected = selection();
  const query = useQueryRun();
  const { fields } = useEvents<FieldsEvent>("fields", { inputs: selected.inputs }).events;
  const run = (text = editor.current?.text() ?? ""): void => {
    if (text.trim() === "") return;
    remember(text);
    if (text !== editor.current?.text()) editor.current?.replace(text);
    setParams({ sql: text });
    query.restart();
  };
  const { parent, editor } = useEditor(sql, fields, run);
  const outcome = sql === null ? undefined : query.events.result;
  return (
    <div class="explore query-page">
      <div class="headline actions">
        <h1>Query</h1>
      </div>
      {sql !== null && outcome !== undefined && <ShareQuery sql={outcome.sql ?? sql} outcome={outcome} />}
      <div class="card query-input">
        <div class="query-editor" ref={parent} />
        <div class="page-tools actions">
          <PrimaryButton onClick={() => run()}>Run</PrimaryButton>
          <kbd class="wide-only">Ctrl ⏎</kbd>
          <span class="grow muted">{params.value.has("zone") && visible(`Runs in ${params.value.get("zone")}`)}</span>
          <SelectionControls />
        </div>
      </div>
      <QueryHelpers fields={fields} onInsert={(text) => editor.current?.insert(text)} onChoose={run} />
      <div class="query-output column">
        <Problem text={query.error} />
        {query.isCanceled && <p class="page-empty">The query was canceled.</p>}
        {sql !== null && outcome !== undefined ? (
          <QueryResult
            sql={outcome.sql ?? sql}
            outcome={outcome}
            hasVersions={fields?.fields.includes("version") === true}
            elapsedMs={query.elapsedMs}
          />
        ) : (
          query.isRunning && <Running query={query} onCancel={query.cancel} />
        )}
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
        text: initialText(latest.current.sql),
        onChange: (text) => writeDraft("sql", { sql: params.peek().get("sql"), text }),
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
    return () => editor.current?.destroy();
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
      <div class="job stack">
        <Meter share={doneBytes / (totalBytes || 1)} />
        <div class="job-line actions">
          <ProgressText doneBytes={doneBytes} totalBytes={totalBytes} elapsedMs={query.elapsedMs} />
          <QuietButton onClick={onCancel}>Cancel</QuietButton>
        </div>
      </div>
      {job !== undefined && doneBytes > 0 && query.elapsedMs > 1_000 && <JobRows id={job.id} />}
    </div>
  );
}
