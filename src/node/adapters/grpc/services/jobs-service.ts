/** The `logmr.v1.Jobs` service: validates requests and maps refusals to gRPC status codes. */

import { randomUUID } from "node:crypto";
import {
  type Deadline,
  type ServerUnaryCall,
  type ServerWritableStream,
  type sendUnaryData,
  status,
} from "@grpc/grpc-js";
import type { JobId, NodeId } from "../../../../base/ids.js";
import type { WaitLimits } from "../../../../cluster/job/job-events.js";
import {
  type GetResultResponse,
  type JobsServer,
  type WatchStatusResponse,
  JobStatus as WireStatus,
} from "../../../../generated/logmr/v1/jobs.js";
import type { AbsentMember } from "../../../../job/absent-member.js";
import { type JobRequest, MAX_CODE_BYTES } from "../../../../job/request.js";
import type { LazyResultTable } from "../../../../job/result.js";
import { isTerminal, type JobStatus } from "../../../../job/status.js";
import type { Cancel } from "../../../../ports/clock.js";
import { fitInMessage } from "../../../../transport/grpc/fit-in-message.js";
import { guarded } from "../../../../transport/grpc/guarded-server.js";
import { type Refusal, refusal } from "../../../../wire/error-details.js";
import { writeAll } from "../../../../wire/frames.js";
import { resultMessagesOf } from "../../../../wire/result-pages.js";
import { waitingMetadata } from "../../../../wire/waiting-metadata.js";
import { requestFromWire, statusToWire } from "../../../../wire/wire-jobs.js";
import type { JobCallback, NodeService, SubmitRefusal, Submitted } from "../../../node-service.js";
import type { Gate } from "./gate.js";
import { invalid, isJobId, noResult, notFound, sqlRefusal, submitRefusal } from "./job-refusals.js";

const MAX_CLIENT_KEY_BYTES = 256;
/** Maximum number of additional queries that share a job's scan. */
const MAX_EXTRA_QUERIES = 100;
const MAX_TITLE_BYTES = 256;

const REFUSE_AHEAD_MS = 1_000;

/** `query-call.ts` has the remaining method. */
type JobCalls = Pick<JobsServer, "submit" | "getStatus" | "watchStatus" | "getResult" | "cancel" | "list">;
type JobCall = ServerUnaryCall<{ readonly jobId: string }, unknown>;

export function jobsService(node: NodeService, gate: Gate): JobCalls {
  return {
    submit: (call, callback) => {
      const checked = checkSubmit(call.request.request, call.request.clientKey);
      if ("details" in checked) {
        callback(checked);
        return;
      }
      const { submitter, maxJobs } = gate.permit(call);
      let hasSentMetadata = false;
      const disconnected = new AbortController();
      const terms = {
        ...(maxJobs === undefined ? {} : { maxJobs }),
        gone: disconnected.signal,
        waitLimits: waitLimitsOf(call.request.waitMs, call.getDeadline()),
        onWaiting: (members: readonly AbsentMember[]) => {
          if (!hasSentMetadata) call.sendMetadata(waitingMetadata(members));
          hasSentMetadata = true;
        },
      };
      const answer = (outcome: Submitted | SubmitRefusal): void => {
        if ("code" in outcome) callback(submitRefusal(outcome));
        else callback(null, { jobId: outcome.jobId, copies: outcome.copies, zones: outcome.zones });
      };
      call.on("cancelled", () => disconnected.abort());
      const request = submitter === undefined ? checked : { ...checked, submitter };
      node.submit(call.request.clientKey || randomUUID(), request, guarded(call, answer), terms);
    },
    getStatus: (call, callback) =>
      withJob(call, callback, (id) => {
        whileOpen(call, node.status.bind(node, id), (found, silent) => answerStatus(id, found, silent, callback));
      }),
    watchStatus: (call) => {
      const refuse = (refused: Refusal): unknown => call.emit("error", refused);
      withJob(call, refuse, (id) => {
        const watch = new StatusStream(call);
        whileOpen(call, node.watch.bind(node, id), (found, silent) => {
          if (found === undefined) refuse(notFound(id, silent));
          else watch.show(found);
        });
      });
    },
    getResult: (call) => {
      const refuse = (refused: Refusal): unknown => call.emit("error", refused);
      withJob(call, refuse, (id) => {
        const { preview, also } = call.request;
        const fetchResult = preview ? node.preview.bind(node, id) : node.result.bind(node, id);
        whileOpen(call, fetchResult, (job, silent) => {
          if (job === undefined) refuse(notFound(id, silent));
          else if (job.table === undefined) refuse(noResult(job.status));
          else writeResult(call, job.status, job.table, also);
        });
      });
    },
    cancel: (call, callback) =>
      withJob(call, callback, (id) => {
        node.cancel(
          id,
          guarded(call, (found, silent) => answerStatus(id, found, silent, callback)),
        );
      }),
    list: (call, callback) => {
      const permit = gate.permit(call);
      const reply = (): void => {
        const seen = node.jobs().filter((job) => permit.allowsJob(job));
        const jobs = fitInMessage(seen.map(statusToWire), (job) => WireStatus.encode(job).finish().length);
        callback(null, { jobs });
      };
      node.fetchRunningJobs(guarded(call, reply));
    },
  };
}

/** Calls `proceed` unless the ID is malformed. The gate has already checked that the caller may access the job. */
function withJob(
  { request: { jobId } }: JobCall,
  refuse: (refused: Refusal) => void,
  proceed: (id: JobId) => void,
): void {
  if (isJobId(jobId)) proceed(jobId);
  else refuse(notFound(jobId));
}

/** Passes the node's answers to `onAnswer`, and withdraws the request when the call ends. */
function whileOpen<Answer>(
  call: JobCall,
  request: (onAnswer: JobCallback<Answer>) => Cancel,
  onAnswer: JobCallback<Answer>,
): void {
  if (!call.cancelled) call.on("cancelled", request(guarded(call, onAnswer)));
}

function writeResult(
  call: ServerWritableStream<unknown, GetResultResponse>,
  jobStatus: JobStatus,
  table: LazyResultTable,
  includesExtra: boolean,
): void {
  writeAll(
    call,
    resultMessagesOf(jobStatus, table, includesExtra),
    (message: GetResultResponse) => message,
    () => !call.cancelled,
    () => call.end(),
  );
}

/** Stops waiting shortly before the call's deadline, so that the caller receives the reason rather than a timeout. */
function waitLimitsOf(waitMs: bigint | undefined, deadline: Deadline): WaitLimits {
  const leftMs = Number(deadline) - Date.now() - REFUSE_AHEAD_MS;
  return {
    ...(waitMs === undefined ? {} : { waitMs: Number(waitMs) }),
    ...(Number.isFinite(leftMs) ? { timeoutMs: Math.max(0, leftMs) } : {}),
  };
}

/** Validates a request and applies the defaults. */
export function checkSubmit(
  wire: Parameters<typeof requestFromWire>[0] | undefined,
  clientKey: string,
): JobRequest | Refusal {
  const sql = wire?.code?.rows ?? wire?.sql ?? "";
  if (wire?.code !== undefined) {
    if (wire.sql !== "" || wire.also.length > 0 || sql.trim() === "") {
      return invalid("with request.code, the only query must be request.code.rows");
    }
    const codeBytes = Buffer.byteLength(wire.code.bundle);
    if (codeBytes > MAX_CODE_BYTES) return invalid(`the code has ${codeBytes} bytes; the maximum is ${MAX_CODE_BYTES}`);
  }
  if (wire === undefined || sql.trim() === "") {
    return invalid("request.sql is empty; expected one SELECT statement");
  }
  if (wire.also.some((sql) => sql.trim() === "")) return invalid("request.also has an empty query");
  const tooLong = sqlRefusal([sql, ...wire.also]);
  if (tooLong !== undefined) return tooLong;
  if (wire.also.length > MAX_EXTRA_QUERIES) {
    return invalid(`request.also has ${wire.also.length} queries; the maximum is ${MAX_EXTRA_QUERIES}`);
  }
  for (const [name, id] of Object.entries({ continues: wire.continues, series: wire.series })) {
    if (id !== undefined && !isJobId(id))
      return invalid(`request.${name} is ${JSON.stringify(id.slice(0, 40))}, which is not a valid job id`);
  }
  const titleBytes = Buffer.byteLength(wire.title ?? "");
  if (titleBytes > MAX_TITLE_BYTES) {
    return invalid(`request.title has ${titleBytes} bytes; the maximum is ${MAX_TITLE_BYTES}`);
  }
  const keyBytes = Buffer.byteLength(clientKey);
  if (keyBytes > MAX_CLIENT_KEY_BYTES) {
    return invalid(`client_key has ${keyBytes} bytes; the maximum is ${MAX_CLIENT_KEY_BYTES}`);
  }
  try {
    return requestFromWire(wire);
  } catch (error) {
    if (error instanceof RangeError) {
      return refusal(status.OUT_OF_RANGE, error.message, { reason: "INVALID_ARGUMENT" });
    }
    throw error;
  }
}

function answerStatus(
  id: JobId,
  found: JobStatus | undefined,
  silent: readonly NodeId[] | undefined,
  callback: sendUnaryData<{ status: ReturnType<typeof statusToWire> | undefined }>,
): void {
  if (found === undefined) callback(notFound(id, silent));
  else callback(null, { status: statusToWire(found) });
}

/** Streams statuses to a client. A slow client skips intermediate statuses and receives the latest one. */
class StatusStream {
  readonly #call: ServerWritableStream<unknown, WatchStatusResponse>;
  #waiting: JobStatus | undefined;
  #full = false;

  constructor(call: ServerWritableStream<unknown, WatchStatusResponse>) {
    this.#call = call;
  }

  show(latest: JobStatus): void {
    if (this.#call.cancelled) return;
    if (this.#full) {
      this.#waiting = latest;
      return;
    }
    this.#full = !this.#call.write({ status: statusToWire(latest) });
    if (isTerminal(latest.state)) this.#call.end();
    else if (this.#full) this.#call.once("drain", () => this.#drained());
  }

  #drained(): void {
    this.#full = false;
    const latest = this.#waiting;
    this.#waiting = undefined;
    if (latest !== undefined) this.show(latest);
  }
}
