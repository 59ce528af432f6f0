/** Shows the page that `logmr report` writes, in a sandboxed frame. */

import type { JSX, TargetedEvent } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { ReportMessage } from "../../base/report-message.js";
import type { ReportEvent } from "../../service/operations/report.js";
import { messageOf, stream } from "./api.js";
import { QuietButton } from "./controls.js";
import { useWindowEvent } from "./effects.js";
import { params, setParams } from "./location.js";
import {
  Caveats,
  Problem,
  ProgressText,
  type Selection,
  SelectionControls,
  selection,
  selectionWords,
} from "./parts.js";
import { save } from "./save.js";
import { linkOf } from "./selection-links.js";
import { commandLine, status } from "./status.js";
import { zoneName } from "./times.js";
import { copy, toast } from "./toast.js";
import { useEvents } from "./use-stream.js";

export function ReportPage(): JSX.Element {
  // Without a zone, a report would use the log's own offset.
  const selected = { ...selection(), tz: zoneName() };
  // The filters refer to the time slots of one report.
  const [key, shownKey] = [JSON.stringify(selected), useRef<string>(undefined)];
  useEffect(() => {
    if (shownKey.current !== undefined) setParams({ filters: undefined }, { replace: true });
    shownKey.current = key;
  }, [key]);
  const { events, isRunning, elapsedMs, error } = useEvents<ReportEvent>("report", { ...selected, showSecrets: true });
  const html = events.report?.html;
  const { doneBytes = 0, totalBytes = 0 } = events.progress ?? {};
  const inputs = selected.inputs.length > 0 ? selected.inputs : status.value.inputs;
  const command = (): string =>
    commandLine(["report", ...selectionWords({ ...selected, since: events.report?.since ?? selected.since })], inputs);
  const openLines = (sql: string): void => {
    const { since, until } = events.report ?? {};
    const gaps = selected.allowIncomplete ? "1" : undefined;
    location.hash = linkOf({ sql, inputs: selected.inputs, since, until }, { access: "1", gaps });
  };
  return (
    <div class="report-page column">
      <div class="page-tools actions">
        <h1 class="grow">Report</h1>
        <SelectionControls />
        {events.report !== undefined && <SaveButton selected={selected} shown={events.report} />}
        <QuietButton onClick={() => copy(command(), "Command")}>Copy command</QuietButton>
      </div>
      <Problem text={error} />
      <Caveats {...events.caveats} />
      {isRunning && html === undefined && (
        <p class="page-empty" role="status">
          <b>Building the report.</b>{" "}
          {doneBytes < totalBytes || totalBytes === 0 ? (
            <ProgressText {...{ doneBytes, totalBytes, elapsedMs }} />
          ) : (
            "The logs have been read, and are being analyzed…"
          )}
        </p>
      )}
      {html !== undefined && <Frame key={html} html={html} onLines={openLines} />}
    </div>
  );
}

interface SaveProps {
  readonly selected: Selection;
  readonly shown: Extract<ReportEvent, { readonly type: "report" }>;
}

/** A saved report is shared, so it is built again with the default mask. Throws like `request`. */
async function saveReport({ selected, shown }: SaveProps): Promise<void> {
  const write = (html: string): Promise<void> => save("report.html", new Blob([html]));
  if (!shown.showsSecrets) return await write(shown.html);
  for await (const event of stream<ReportEvent>("report", { ...selected, since: shown.since, until: shown.until })) {
    if (event.type !== "report") continue;
    await write(event.html);
    toast("Secrets are masked in the saved report.");
  }
}

function SaveButton(props: SaveProps): JSX.Element {
  const [isSaving, setSaving] = useState(false);
  const start = (): void => {
    if (isSaving) return;
    setSaving(true);
    void saveReport(props)
      .catch((error: unknown) => toast(messageOf(error)))
      .finally(() => setSaving(false));
  };
  return <QuietButton onClick={start}>{isSaving ? "Saving…" : "Save"}</QuietButton>;
}

function Frame({ html, onLines }: { readonly html: string; onLines(sql: string): void }): JSX.Element {
  const element = useRef<HTMLIFrameElement>(null);
  const [filters] = useState(params.peek().get("filters") ?? "");
  const onMessage = ({ source, data }: MessageEvent<ReportMessage>): void => {
    if (source !== element.current?.contentWindow) return;
    if (data.kind === "lines") onLines(String(data.sql));
    else setParams({ filters: String(data.filters) }, { replace: true });
  };
  useWindowEvent("message", onMessage, [onLines]);
  const send = ({ currentTarget: frame }: TargetedEvent<HTMLIFrameElement>): void => {
    // The console has its own logo, and follows the system's theme.
    const embedded = html.replace("<html", "<html data-embedded");
    // Writing the report causes a second load event.
    if (frame.dataset["sent"] === undefined) frame.contentWindow?.postMessage(embedded, "*");
    frame.dataset["sent"] = "";
  };
  return (
    <iframe title="Report" ref={element} src={`report-frame#${filters}`} allow="clipboard-write *" onLoad={send} />
  );
}
