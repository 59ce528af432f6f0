/** The `logmr.v1.Jobs` service: validates requests and maps refusals to gRPC status codes. */

import { randomUUID } from "node:crypto";
import { type Deadline, type ServerUnaryCall, type ServerWritableStream, status } from "@grpc/grpc-js";
import type { JobId } from "../../../../base/ids.js";
import { Lifetime } from "../../../../base/lifetime.js";
import type { WaitLimits } from "../../../../cluster/job/job-events.js";
import {
  type JobsServer,
  type WatchStatusResponse,
  JobStatus as WireStatus,
} from "../../../../generated/logmr/v1/jobs.js";
import type { AbsentMember } from "../../../../job/absent-member.js";
import { type JobRequest, MAX_CODE_BYTES } from "../../../../job/request.js";
import { isTerminal, type JobStatus } from "../../../../job/status.js";
import { fitInMessage } from "../../../../transport/grpc/fit-in-message.js";
import { guarded } from "../../../../transport/grpc/guarded-server.js";
import { type Refusal, refusal } from "../../../../wire/error-details.js";
import { respondWith } from "../../../../wire/frames.js";
import { resultMessagesOf } from "../../../../wire/result-pages.js";
import { waitingMetadata } from "../../../../wire/waiting-metadata.js";
import { requestFromWire, statusToWire } from "../../../../wire/wire-jobs.js";
import type { FinishedJob, JobCallback, NodeService, SubmitRefusal, Submitted } from "../../../node-service.js";
import type { JobAdmission } from "../../../small/small-service.js";
import { type Gate, jobRefusal } from "./gate.js";
import { invalid, isJobId, noResult, notFound, sqlRefusal, submitRefusal } from "./job-refusals.js";

const MAX_CLIENT_KEY_BYTES = 256;
/** Maximum number of additional queries that share a job's scan. */
const MAX_EXTRA_QUERIES = 100;
const MAX_TITLE_BYTES = 256;

const REFUSE_AHEAD_MS = 1_000;

/** `query-call.ts` has the remaining method. */
type JobCalls = Pick<JobsServer, "submit" | "getStatus" | "watchStatus" | "getResult" | "cancel" | "list">;
type JobCall = ServerUnaryCall<{ readonly jobId: string }, unknown>;

export function jobsService(node: NodeService, admission: JobAdmission, gate: Gate): JobCalls {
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
          slot.end();
          if (!hasSentMetadata) call.sendMetadata(waitingMetadata(members));
          hasSentMetadata = true;
        },
      };
      const slot = new Lifetime();
      call.on("cancelled", () => {
        slot.end();
        disconnected.abort();
      });
      const answer = (outcome: Submitted | SubmitRefusal): void => {
        slot.end();
        if ("code" in outcome) callback(submitRefusal(outcome));
        else callback(null, { jobId: outcome.jobId, copies: outcome.copies, zones: outcome.zones });
      };
      const request = submitter === undefined ? checked : { ...checked, submitter };
      const clientKey = call.request.clientKey || randomUUID();
      const submit = (refused?: SubmitRefusal): void =>
        refused === undefined ? node.submit(clientKey, request, guarded(call, answer), terms) : answer(refused);
      slot.own(admission.admitJob(clientKey, request, guarded(call, submit)));
    },
    getStatus: (call, callback) =>
      askAbout(call, { node, gate, refuse: callback, ask: node.status.bind(node) }, (found) =>
        callback(null, { status: statusToWire(found) }),
      ),
    watchStatus: (call) => {
      const [watch, refuse] = [new StatusStream(call), (refused: Refusal): unknown => call.emit("error", refused)];
      askAbout(call, { node, gate, refuse, ask: node.watch.bind(node) }, (found) => watch.show(found));
    },
    getResult: (call) => {
      const refuse = (refused: Refusal): unknown => call.emit("error", refused);
      const ask = call.request.preview ? node.preview.bind(node) : node.result.bind(node);
      askAbout(call, { node, gate, refuse, ask }, (job) => {
        if (job.table === undefined) refuse(noResult(job.status));
        else respondWith(call, resultMessagesOf(job.status, job.table, call.request.also));
      });
    },
    cancel: (call, callback) =>
      askAbout(call, { node, gate, refuse: callback, ask: node.cancel.bind(node) }, (found: JobStatus) =>
        callback(null, { status: statusToWire(found) }),
      ),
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

interface JobQuestion<Answer> {
  readonly node: NodeService;
  readonly gate: Gate;
  /** May return a function that withdraws the question. */
  readonly ask: (id: JobId, onAnswer: JobCallback<Answer>) => unknown;
  readonly refuse: (refused: Refusal) => void;
}

/** Asks the node about the job of a request, and passes the answers that the caller may see to `show` until the call ends. */
function askAbout<Answer extends JobStatus | FinishedJob>(
  call: JobCall,
  { node, gate, ask, refuse }: JobQuestion<Answer>,
  show: (answer: Answer) => void,
): void {
  const [id, permit] = [call.request.jobId, gate.permit(call)];
  const onAnswer: JobCallback<Answer> = (answer, silent) => {
    if (answer === undefined) return refuse(notFound(id, silent, node.view()));
    const refused = jobRefusal(permit, "status" in answer ? answer.status : answer);
    return refused === undefined ? show(answer) : refuse(refused);
  };
  if (!isJobId(id)) refuse(notFound(id));
  else if (!call.cancelled) {
    const withdraw = ask(id, guarded(call, onAnswer));
    if (typeof withdraw === "function") call.on("cancelled", () => withdraw());
  }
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
