/** Maps the refusals of queries and of calls about jobs to gRPC statuses. */

import { ServerInterceptingCall, type ServerInterceptingCallInterface, status } from "@grpc/grpc-js";
import type { JobId, NodeId } from "../../../../base/ids.js";
import type { View } from "../../../../cluster/member.js";
import { workViewOf } from "../../../../cluster/work-view.js";
import type { JobStatus } from "../../../../job/status.js";
import { type Refusal, refusal } from "../../../../wire/error-details.js";
import { queryErrorToMetadata } from "../../../../wire/wire-query-error.js";
import type { SubmitRefusal } from "../../../node-service.js";

const MAX_SQL_BYTES = 64 * 1024;
/** Within this time, an unresponsive member either recovers or becomes a suspect. */
const RETRY_MS = 1_000;
/** Maximum number of members listed in an error, which must fit in a header. */
const MAX_LISTED = 8;

/** The format produced by `jobIdOf`. Other ids are rejected without asking any peer. */
const JOB_ID = /^[0-9a-f]{20}$/;

const CODES = {
  "invalid-query": status.INVALID_ARGUMENT,
  "invalid-argument": status.INVALID_ARGUMENT,
  "source-unknown": status.NOT_FOUND,
  "no-files": status.NOT_FOUND,
  "holders-missing": status.FAILED_PRECONDITION,
  "key-conflict": status.ALREADY_EXISTS,
  "not-joined": status.UNAVAILABLE,
  leaving: status.UNAVAILABLE,
  full: status.RESOURCE_EXHAUSTED,
  "too-many-jobs": status.RESOURCE_EXHAUSTED,
  "result-cap": status.OUT_OF_RANGE,
  "too-few-copies": status.UNAVAILABLE,
  forbidden: status.PERMISSION_DENIED,
} as const satisfies Record<SubmitRefusal["code"], status>;

export const isJobId = (id: string): id is JobId => JOB_ID.test(id);

export const invalid = (details: string): Refusal =>
  refusal(status.INVALID_ARGUMENT, details, { reason: "INVALID_ARGUMENT" });

/** Refuses a query that is too long to parse. */
export function sqlRefusal(queries: readonly string[]): Refusal | undefined {
  const sqlBytes = queries.reduce((most, sql) => Math.max(most, Buffer.byteLength(sql)), 0);
  if (sqlBytes <= MAX_SQL_BYTES) return undefined;
  const details = `the query has ${sqlBytes} bytes; the maximum is ${MAX_SQL_BYTES}`;
  return refusal(status.RESOURCE_EXHAUSTED, details, { reason: "QUERY_TOO_LONG" });
}

export function submitRefusal(refused: SubmitRefusal): Refusal {
  const reason = refused.code.toUpperCase().replaceAll("-", "_");
  if (refused.code !== "too-few-copies") {
    const metadata = "queryError" in refused ? queryErrorToMetadata(refused.queryError) : {};
    return refusal(CODES[refused.code], refused.message, { reason, metadata });
  }
  const { jobId, copies } = refused;
  const metadata = { job_id: jobId, copies: String(copies) };
  return refusal(CODES[refused.code], `${refused.message} (job ${jobId})`, { reason, metadata });
}

export function noResult({ id, state, error, isQueryInvalid, queryError, hasInputChanged }: JobStatus): Refusal {
  const why = error === null ? "" : `: ${error}`;
  const cause = hasInputChanged === true && { cause: "INPUT_CHANGED" };
  const info = { reason: "NO_RESULT", metadata: { job_id: id, state, ...cause, ...queryErrorToMetadata(queryError) } };
  if (isQueryInvalid === true && error !== null) return refusal(status.INVALID_ARGUMENT, error, info);
  return refusal(status.FAILED_PRECONDITION, `job ${id} is ${state} and has no result${why}`, info);
}

function unknownJob(id: string): Refusal {
  const shown = id.slice(0, 40);
  const details = `job "${shown}" was not found on any reachable node; list the jobs with logmr jobs (Jobs.List)`;
  return refusal(status.NOT_FOUND, details, { reason: "JOB_UNKNOWN", metadata: { job_id: shown } });
}

/** Reports a job as unknown only if every member that might have it has responded. */
export function notFound(id: string, silent: readonly NodeId[] = [], view?: View): Refusal {
  if (silent.length === 0) return unknownJob(id);
  const otherVersions = view && workViewOf(view).otherVersions;
  const others = view?.members.filter((member) => silent.includes(member.id) && otherVersions?.has(member.id)) ?? [];
  const addresses = others.slice(0, MAX_LISTED).map(({ name, grpc }) => `${name} (${grpc})`);
  const reason =
    others.length === 0
      ? `${silent.length} members that might have it are not responding; retry in ${RETRY_MS} ms`
      : `it may be on the members with another version; send the request to one of them: ${addresses.join(", ")}`;
  const details = `job "${id}" was not found, but ${reason}`;
  const metadata = { job_id: id, silent: silent.slice(0, MAX_LISTED).join(","), retry_ms: String(RETRY_MS) };
  return refusal(status.UNAVAILABLE, details, { reason: "JOB_UNANSWERED", metadata });
}

export const denied = (problem: string): Refusal => refusal(status.PERMISSION_DENIED, problem, { reason: "FORBIDDEN" });

/** Ends a call as soon as its metadata arrives, so that its handler never runs. */
export const refusedCall = (call: ServerInterceptingCallInterface, refused: Refusal): ServerInterceptingCall =>
  new ServerInterceptingCall(call, { start: (next) => next({ onReceiveMetadata: () => call.sendStatus(refused) }) });
