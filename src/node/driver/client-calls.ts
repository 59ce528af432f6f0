/** Translates client calls into core inputs, and routes the replies back by caller ID. */

import { definedOnly } from "../../base/defined-only.js";
import type { JobId } from "../../base/ids.js";
import type { Caller, ClientAction } from "../../cluster/job/job-events.js";
import type { JobRecord } from "../../cluster/job/job-record.js";
import { decodeResult } from "../../cluster/job/result-codec.js";
import { computes } from "../../job/capable-members.js";
import { type Manifest, treeShapeOf } from "../../job/manifest.js";
import { plannedFraction } from "../../job/missing-input.js";
import { type JobRequest, jobIdOf } from "../../job/request.js";
import type { LazyResultTable } from "../../job/result.js";
import { isTerminal, type JobStatus } from "../../job/status.js";
import { rootOf } from "../../job/tree.js";
import type { Cancel } from "../../ports/clock.js";
import type { FinishedJob, JobCallback, NodeService, SubmitRefusal, SubmitTerms, Submitted } from "../node-service.js";
import type { DriverParts } from "./driver-parts.js";
import { LEAVING } from "./job-effects.js";
import type { Preview } from "./preview-effects.js";
import { TableResult } from "./reduction-effects.js";

export class ClientCalls implements Pick<NodeService, "submit" | "status" | "watch" | "result" | "preview" | "cancel"> {
  readonly #parts: DriverParts;

  constructor(parts: DriverParts) {
    this.#parts = parts;
  }

  submit(
    clientKey: string,
    request: JobRequest,
    done: (outcome: Submitted | SubmitRefusal) => void,
    { waitLimits, maxJobs, onWaiting, gone }: SubmitTerms = {},
  ): void {
    if (!this.#parts.isRunning()) {
      done(LEAVING);
      return;
    }
    const caller = this.#parts.nextNumber();
    this.#parts.jobEffects.callers.submits.set(caller, {
      done,
      onWaiting: (absent) => onWaiting?.(absent.map(this.#parts.absentMember)),
    });
    const jobId = jobIdOf(clientKey, request.submitter?.name);
    const smallQueries =
      request.submitter &&
      this.#parts
        .small()
        ?.queriesOf(request.submitter.name)
        .filter((id) => id !== jobId);
    this.#parts.inbox.job({
      kind: "submit",
      caller,
      jobId,
      clientKey,
      request,
      ...definedOnly({ waitLimits, maxJobs, smallQueries }),
    });
    gone?.addEventListener("abort", () => this.#hangUp(caller), { once: true });
  }

  status(id: JobId, done: JobCallback<JobStatus>): Cancel {
    return this.#askStatus("status", id, done, () => true);
  }

  watch(id: JobId, onStatus: JobCallback<JobStatus>): Cancel {
    return this.#askStatus("watch", id, onStatus, (status) => status === undefined || isTerminal(status.state));
  }

  result(id: JobId, done: JobCallback<FinishedJob>): Cancel {
    const caller = this.#parts.nextNumber();
    this.#parts.jobEffects.callers.ends.set(caller, (record, status, silent) =>
      done(record === undefined || status === undefined ? undefined : { status, ...tableOf(record) }, silent),
    );
    this.#parts.inbox.job({ kind: "ask", what: "result", caller, jobId: id });
    return () => this.#hangUp(caller);
  }

  preview(id: JobId, done: JobCallback<FinishedJob>): Cancel {
    let stopAnswer: Cancel | undefined;
    const stopStatus = this.status(id, (status) => {
      const manifest = status && this.#parts.jobs.manifestOf(status);
      if (status === undefined || isTerminal(status.state)) stopAnswer = this.result(id, done);
      else if (manifest === undefined) stopAnswer = this.preview(id, done);
      else if (computes(manifest)(this.#parts.config.self)) stopAnswer = this.#preview(manifest, status, done);
      else done({ status });
    });
    return () => (stopAnswer ?? stopStatus)();
  }

  #preview(manifest: Manifest, status: JobStatus, done: JobCallback<FinishedJob>): Cancel {
    const shown = (preview: Preview): void => {
      const { doneBytes: bytesDone } = preview;
      const share = status.bytesTotal === 0 ? 0 : bytesDone / status.bytesTotal;
      const covered = { ...status, bytesDone, coverage: share * plannedFraction(manifest) };
      if ("table" in preview) done({ status: covered, table: preview.table });
      else done({ status: { ...covered, error: preview.error } });
    };
    const vertex = rootOf(treeShapeOf(manifest));
    const withinMs = this.#parts.config.protocol.previewMs;
    return this.#parts.reductionEffects.previews.ask(
      this.#parts.nextNumber(),
      { kind: "client", done: shown },
      { manifest, vertex, root: status.root, withinMs },
    );
  }

  cancel(id: JobId, done: JobCallback<JobStatus>): void {
    this.#askStatus("cancel", id, done, () => true);
  }

  #askStatus(
    what: ClientAction,
    id: JobId,
    onStatus: JobCallback<JobStatus>,
    isLast: (status: JobStatus | undefined) => boolean,
  ): Cancel {
    const caller = this.#parts.nextNumber();
    const { statuses } = this.#parts.jobEffects.callers;
    statuses.set(caller, (status, silent) => {
      if (isLast(status)) statuses.delete(caller);
      onStatus(status, silent);
    });
    this.#parts.inbox.job({ kind: "ask", what, caller, jobId: id });
    return () => this.#hangUp(caller);
  }

  #hangUp(caller: Caller): void {
    const { submits, statuses, ends } = this.#parts.jobEffects.callers;
    if (!submits.delete(caller) && !statuses.delete(caller) && !ends.delete(caller)) return;
    this.#parts.inbox.job({ kind: "caller-gone", caller });
  }
}

function tableOf(record: JobRecord): { readonly table?: LazyResultTable } {
  const { result } = record;
  if (result === null) return {};
  return { table: result instanceof TableResult ? result.table : decodeResult(result.encoded()) };
}
