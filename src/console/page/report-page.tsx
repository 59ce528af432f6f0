/** Shows the page that `logmr report` writes, in a sandboxed frame. */

import type { JSX, TargetedEvent } from "preact";
import type { ReportEvent } from "../../service/operations/report.js";
import {
  Button,
  Caveats,
  Problem,
  ProgressText,
  SelectionControls,
  selection,
  selectionWords,
  withGapsHint,
} from "./parts.js";
import { save } from "./save.js";
import { commandLine, status } from "./status.js";
import { copy } from "./toast.js";
import { useEvents } from "./use-stream.js";

export function ReportPage(): JSX.Element {
  const selected = selection();
  const { events, isRunning, elapsedMs, error } = useEvents<ReportEvent>("report", selected);
  const html = events.report?.html;
  const { doneBytes = 0, totalBytes = 0 } = events.progress ?? {};
  const inputs = selected.inputs.length > 0 ? selected.inputs : status.value.inputs;
  const command = (): string =>
    commandLine(["report", ...selectionWords({ ...selected, since: events.report?.since ?? selected.since })], inputs);
  return (
    <div class="report-page">
      <div class="page-tools">
        <h1 class="grow">Report</h1>
        <SelectionControls />
        {html !== undefined && <Button onClick={() => void save("report.html", new Blob([html]))}>Save</Button>}
        <Button onClick={() => copy(command(), "Command")}>Copy command</Button>
      </div>
      <Problem text={withGapsHint(error)} />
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
      {html !== undefined && <Frame key={html} html={html} />}
    </div>
  );
}

function Frame({ html }: { readonly html: string }): JSX.Element {
  const send = ({ currentTarget: frame }: TargetedEvent<HTMLIFrameElement>): void => {
    // The console has its own logo, and follows the system's theme.
    const embedded = html.replace("<html", "<html data-embedded");
    // Writing the report causes a second load event.
    if (frame.dataset["sent"] === undefined) frame.contentWindow?.postMessage(embedded, "*");
    frame.dataset["sent"] = "";
  };
  return <iframe title="Report" src="report-frame" allow="clipboard-write *" onLoad={send} />;
}
