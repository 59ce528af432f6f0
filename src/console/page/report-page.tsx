/** Shows the page that `logmr report` writes, in a sandboxed frame. */

import type { JSX, TargetedEvent } from "preact";
import type { ReportEvent } from "../routes/report.js";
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
import { useEvents } from "./requests.js";
import { save } from "./save.js";
import { commandLine, status } from "./status.js";
import { copy } from "./toast.js";

export function ReportPage(): JSX.Element {
  const selected = selection();
  const { events, isRunning, elapsedMs, error } = useEvents<ReportEvent>("report", selected);
  const html = events.report?.html;
  const inputs = selected.inputs.length > 0 ? selected.inputs : status.value.inputs;
  const command = (): string =>
    commandLine(["report", ...selectionWords({ ...selected, since: events.report?.since ?? selected.since })], inputs);
  return (
    <div class="report-page">
      <div class="page-tools">
        <h1 class="grow">Report</h1>
        <SelectionControls />
        {html !== undefined && <Button onClick={() => save("report.html", new Blob([html]))}>Save</Button>}
        <Button onClick={() => copy(command(), "Command")}>Copy command</Button>
      </div>
      <Problem text={withGapsHint(error)} />
      <Caveats {...events.caveats} />
      {isRunning && html === undefined && (
        <p class="page-empty">
          <ProgressText doneBytes={0} totalBytes={0} {...events.progress} elapsedMs={elapsedMs} />
        </p>
      )}
      {html !== undefined && <Frame key={html} html={html} />}
    </div>
  );
}

function Frame({ html }: { readonly html: string }): JSX.Element {
  const send = ({ currentTarget: frame }: TargetedEvent<HTMLIFrameElement>): void => {
    // Writing the report causes a second load event.
    if (frame.dataset["sent"] === undefined) frame.contentWindow?.postMessage(html, "*");
    frame.dataset["sent"] = "";
  };
  return <iframe title="Report" src="report-frame" allow="clipboard-write *" onLoad={send} />;
}
