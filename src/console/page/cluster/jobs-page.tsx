/** The running and finished jobs of the cluster. */

import { Fragment, type JSX } from "preact";
import { useState } from "preact/hooks";
import { coverageText } from "../../../job/coverage-text.js";
import { isEndUnknown, type JobSelection, type JobStatus, phaseText } from "../../../job/status.js";
import type { JobResultEvent } from "../../routes/jobs.js";
import { messageOf, request, stream } from "../api.js";
import { Button, QuietButton } from "../controls.js";
import { useAbortable } from "../effects.js";
import { bytes, count, duration, listed } from "../format.js";
import { href } from "../location.js";
import { Card, Caveats, CommandBox, Meter, Problem, ProgressText, WrappingGrid } from "../parts.js";
import type { Polled } from "../requests.js";
import { ResultTable } from "../result-table.js";
import { clusterCommand, status } from "../status.js";
import { clock } from "../times.js";
import { toast } from "../toast.js";
import { usePolled } from "../use-polled.js";
import { cancelText, mayCancel } from "./canceling.js";

const POLL_MS = 1_500;
const JOBS_PER_PAGE = 20;
const PREVIEW_ROWS = 10;

export const useJobs = (): Polled<readonly JobStatus[]> => usePolled("jobs", POLL_MS);

const elapsedMsOf = ({ submitted, ended }: JobStatus): number =>
  submitted === null ? 0 : Math.max(0, (ended === null ? Date.now() : Date.parse(ended)) - Date.parse(submitted));

/** A node is among the `absentHolders` once per source. */
const absentNodesOf = ({ absentHolders }: JobStatus): string => listed([...new Set(absentHolders)]);

const isWaiting = ({ typedNotes }: JobStatus): boolean => typedNotes.some(({ code }) => code === "waiting-for-nodes");

/** A bound outside the range of a `Date` is open. */
const timeOf = (ms = Number.NaN): string | undefined => new Date(ms).toJSON() ?? undefined;

const rangeOf = ({ sinceMs, untilMs }: JobSelection): Readonly<Record<"since" | "until", string | undefined>> => ({
  since: timeOf(sinceMs),
  until: timeOf(untilMs),
});

/** Returns the link that runs a job again and allows gaps, or undefined if the Query page would compute something else. */
function rerunLink({ sql, selection, title, format }: JobStatus): string | undefined {
  if (selection === undefined || title !== null || format !== status.value.format) return undefined;
  const { inputs, timeZone: zone = "UTC" } = selection;
  return href("query", { sql, in: inputs, ...rangeOf(selection), zone, gaps: "1" });
}

/** Returns the arguments that a job had besides its SQL, such as `web: app: --since 2026-03-02T10:00:00.000Z`. */
function argumentsOf({ selection = {}, format }: JobStatus): string {
  const options = Object.entries({ ...rangeOf(selection), tz: selection.timeZone, format });
  const flags = options.flatMap(([name, value]) => (value ? `--${name} ${value}` : []));
  return [...(selection.inputs ?? []), ...flags].join(" ");
}

export function JobsPage(): JSX.Element {
  const jobs = useJobs();
  return (
    <div class="page stack">
      <h1>Jobs</h1>
      <RunningJobs {...jobs} />
      <FinishedJobs jobs={jobs.value?.filter(({ state }) => state !== "RUNNING") ?? []} />
    </div>
  );
}

export function RunningJobs({ value, error }: Polled<readonly JobStatus[]>): JSX.Element {
  const running = (value ?? [])
    .filter(({ state }) => state === "RUNNING")
    .sort((left, right) => Number(isWaiting(right)) - Number(isWaiting(left)));
  return (
    <Card title="Running jobs" note={running.length > 1 && count(running.length)}>
      <Problem text={error} />
      {value !== undefined && error === undefined && running.length === 0 && (
        <p class="page-empty">No job is running.</p>
      )}
      {running.map((job) => (
        <RunningJob key={job.id} job={job} />
      ))}
    </Card>
  );
}

function RunningJob({ job }: { readonly job: JobStatus }): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const [isConfirming, setConfirming] = useState(false);
  const { id, sql, title, bytesDone, bytesTotal } = job;
  const absentNodes = absentNodesOf(job);
  const rerun = isWaiting(job) ? rerunLink(job) : undefined;
  const cancel = (): void => {
    if (isConfirming)
      request("jobs/cancel", { id }).then(
        async (response) => toast(cancelText(await response.json())),
        (e) => toast(messageOf(e)),
      );
    setConfirming(!isConfirming);
  };
  return (
    <div class="job stack">
      <p class="mono job-sql clip">{title ?? sql}</p>
      <Meter share={bytesDone / (bytesTotal || 1)} isStalled={isWaiting(job)} />
      <div class="job-line actions">
        {isWaiting(job) ? (
          <span>
            <b class="warn">Waiting for {absentNodes}.</b> {bytes(bytesDone)} of {bytes(bytesTotal)} read.
          </span>
        ) : (
          <ProgressText doneBytes={bytesDone} totalBytes={bytesTotal} elapsedMs={elapsedMsOf(job)} />
        )}
        {!isWaiting(job) && <span class="muted">{job.slowestNode && phaseText(job)}</span>}
        {!isWaiting(job) && absentNodes !== "" && <b class="warn">Without {absentNodes}</b>}
        {rerun !== undefined && (
          <a class="btn" href={rerun}>
            New query without {absentNodes}
          </a>
        )}
        <QuietButton aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          Preview
        </QuietButton>
        {mayCancel(status.value.user, job) && (
          <Button kind={isConfirming ? "" : "quiet"} onClick={cancel}>
            {isConfirming ? "Yes, cancel it" : "Cancel"}
          </Button>
        )}
        {isConfirming && <QuietButton onClick={() => setConfirming(false)}>Keep running</QuietButton>}
      </div>
      {isOpen && <JobDetails job={job} />}
    </div>
  );
}

/** Shows the first rows of a job, and refreshes them while it runs. */
export function JobRows({ id }: { readonly id: string }): JSX.Element {
  const [{ value, error }, setResult] = useState<Polled<JobResultEvent>>({});
  const watch = (signal: AbortSignal): void => {
    const follow = async (): Promise<void> => {
      for await (const event of stream<JobResultEvent>("jobs/result", { id }, signal)) {
        setResult({ value: event });
        if (event.status.state === "RUNNING") setTimeout(() => signal.aborted || follow().catch(fail), POLL_MS);
      }
    };
    const fail = (cause: unknown): void => setResult({ error: messageOf(cause) });
    follow().catch(fail);
  };
  useAbortable(watch, [id]);
  if (value === undefined) return <p class="page-empty">{error ?? "Loading…"}</p>;
  const { state, missing } = value.status;
  return (
    <div class="stack">
      {state === "RUNNING" && <p class="page-empty">Preview: {coverageText(value.status)}. Counts will grow.</p>}
      <Caveats missing={state === "INCOMPLETE" ? listed(missing) : undefined} noteLines={value.noteLines} />
      <ResultTable table={{ ...value, rows: value.rows.slice(0, PREVIEW_ROWS) }} />
    </div>
  );
}

function JobDetails({ job }: { readonly job: JobStatus }): JSX.Element {
  const { id, state, submitter, nodeProgress, error } = job;
  return (
    <div class="job-details">
      {state === "FAILED" || state === "CANCELLED" ? <p>{error ?? "There is no result."}</p> : <JobRows id={id} />}
      <div class="stack">
        {nodeProgress.map(({ node, bytesDone, bytesTotal }) => (
          <div key={node} class="job-node">
            {node} <Meter share={bytesDone / (bytesTotal || 1)} />
          </div>
        ))}
        <p class="muted">
          Job {id}
          {submitter !== null && `, submitted by ${submitter}`}
        </p>
        <pre class="code">{job.sql}</pre>
        <p class="mono muted">{argumentsOf(job)}</p>
        <CommandBox
          command={state === "RUNNING" ? clusterCommand("status", id, "--follow") : clusterCommand("result", id)}
        />
      </div>
    </div>
  );
}

function Outcome({ job }: { readonly job: JobStatus }): JSX.Element {
  const { state, absentHolders } = job;
  if (state === "COMPLETED") return <b>Complete</b>;
  if (state !== "INCOMPLETE") return state === "FAILED" ? <b class="bad">Failed</b> : <b>Canceled</b>;
  const lacks = absentHolders.length > 0 ? `without ${absentNodesOf(job)}` : coverageText(job);
  return (
    <>
      <b class="warn">Incomplete</b> <span class="muted">{lacks}</span>
    </>
  );
}

function FinishedJobs({ jobs }: { readonly jobs: readonly JobStatus[] }): JSX.Element {
  const [openId, setOpenId] = useState<string>();
  const [limit, setLimit] = useState(JOBS_PER_PAGE);
  const newest = jobs.toSorted((left, right) => (right.submitted ?? "").localeCompare(left.submitted ?? ""));
  if (jobs.length === 0) return <Card title="Finished jobs" note="none" />;
  return (
    <Card title="Finished jobs" note={count(jobs.length)}>
      <WrappingGrid label="Finished jobs" names={["Query", "Result", ">Size", ">Took", ">Submitted"]}>
        <tbody>
          {newest.map((job, index) => {
            const isOpen = job.id === openId;
            if (index >= limit && !isOpen) return null;
            return (
              <Fragment key={job.id}>
                <tr>
                  <td class="wide">
                    <button
                      type="button"
                      class="mono job-sql clip"
                      aria-expanded={isOpen}
                      onClick={() => setOpenId(isOpen ? "" : job.id)}
                    >
                      {job.title ?? job.sql}
                    </button>
                  </td>
                  <td>
                    <Outcome job={job} />
                  </td>
                  <td class="right">{bytes(job.bytesTotal)}</td>
                  <td class="right">{isEndUnknown(job) ? "" : duration(elapsedMsOf(job))}</td>
                  <td class="right">{job.submitted !== null && clock(job.submitted)}</td>
                </tr>
                {isOpen && (
                  <tr>
                    <td colSpan={5} class="grid-details">
                      <JobDetails job={job} />
                    </td>
                  </tr>
                )}
              </Fragment>
            );
          })}
        </tbody>
      </WrappingGrid>
      {jobs.length > limit && (
        <p class="page-tools actions">
          <QuietButton onClick={() => setLimit(limit * 4)}>Show older jobs</QuietButton>
        </p>
      )}
    </Card>
  );
}
