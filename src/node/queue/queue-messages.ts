/** The requests and results of the job queue, which `docs/api.md#the-nats-queue` describes. */

import { definedOnly } from "../../base/defined-only.js";
import { durationMs } from "../../base/duration.js";
import { messageOf } from "../../base/message-of.js";
import { exactMsOf } from "../../base/unix-time.js";
import { jsonLabels, jsonObject, suggestion } from "../../engine/front/display.js";
import { parseInZone } from "../../engine/front/time.js";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES, type JobRequest } from "../../job/request.js";
import type { LazyResultTable } from "../../job/result.js";
import type { JobSelection, JobStatus } from "../../job/status.js";
import { boundsOf } from "../../job/time-bounds.js";
import type { QueueMessage } from "../../transport/nats/broker.js";

/** Becomes the `error` of a result. */
export class QueueError extends Error {
  readonly code: string;
  readonly job: string | null;

  constructor(code: string, message: string, job: string | null = null) {
    super(message);
    this.code = code;
    this.job = job;
  }
}

const KEYS = ["sql", "inputs", "since", "until", "format", "allowIncomplete"];
const MAX_BODY_BYTES = 128 * 1024;
/** Leaves room for the number of an attempt in a client key. */
const MAX_ID_BYTES = 200;

/** A message that is repeated within this time is a retry. This is JetStream's default duplicate window. */
const RETRY_WINDOW_MS = 120_000;

const malformed = (problem: string): QueueError => new QueueError("malformed-message", problem);

/** The last part of a result's subject. Characters that NATS reserves are percent-encoded. */
export function subjectToken({ id, serial }: Pick<QueueMessage, "id" | "serial">): string {
  if (id === undefined || Buffer.byteLength(id) > MAX_ID_BYTES) return serial;
  return id.replace(/[^\w:@+=,/-]+/g, (text) => Buffer.from(text).toString("hex").toUpperCase().replace(/../g, "%$&"));
}

/** Returns the same request in every delivery. Throws a {@link QueueError}. */
export function requestOf({
  id = "",
  body,
  publishedMs,
}: Pick<QueueMessage, "id" | "body" | "publishedMs">): JobRequest {
  if (Buffer.byteLength(id) > MAX_ID_BYTES) throw malformed(`Nats-Msg-Id is longer than ${MAX_ID_BYTES} bytes`);
  if (Buffer.byteLength(body) > MAX_BODY_BYTES) throw malformed(`the message is larger than ${MAX_BODY_BYTES} bytes`);
  const fields = fieldsOf(body.trim());
  const unknown = Object.keys(fields).find((key) => !KEYS.includes(key));
  if (unknown !== undefined) {
    throw malformed(
      `unknown key "${unknown.slice(0, 100)}"${suggestion(unknown, KEYS) || `; the keys are ${KEYS.join(", ")}`}`,
    );
  }
  const { sql, inputs = [], format, allowIncomplete = false } = fields;
  if (typeof sql !== "string" || sql.trim() === "") throw malformed('"sql" must be a query');
  if (!Array.isArray(inputs) || !inputs.every((input) => typeof input === "string")) {
    throw malformed('"inputs" must be a list of sources, such as ["web:access.log"]');
  }
  if (format !== undefined && typeof format !== "string") throw malformed('"format" must be a string');
  if (typeof allowIncomplete !== "boolean") throw malformed('"allowIncomplete" must be true or false');
  const [sinceMs, untilMs] = ["since", "until"].map((key) => timeOf(key, fields[key], publishedMs));
  return {
    sql,
    allowIncomplete,
    deadlineMs: DEFAULT_DEADLINE_MS,
    maxResultBytes: DEFAULT_MAX_RESULT_BYTES,
    ...definedOnly({ format, inputs: inputs.length === 0 ? undefined : inputs }),
    ...boundsOf({ sinceMs, untilMs }),
  };
}

/** Returns the request with its ages counted as in `original`, or undefined if the message cannot be a retry of it. */
export function requestOfRetry(message: QueueMessage, original: JobSelection): JobRequest | undefined {
  const request = requestOf(message);
  const shiftsMs = (["sinceMs", "untilMs"] as const).map((key) => Number(request[key]) - Number(original[key]));
  const shiftMs = shiftsMs.find((ms) => ms !== 0 && Math.abs(ms) <= RETRY_WINDOW_MS);
  return shiftMs === undefined ? undefined : requestOf({ ...message, publishedMs: message.publishedMs - shiftMs });
}

function fieldsOf(body: string): Readonly<Record<string, unknown>> {
  if (!body.startsWith("{")) return { sql: body };
  try {
    return JSON.parse(body);
  } catch (error) {
    throw malformed(`the message is not valid JSON: ${messageOf(error)}`);
  }
}

/** An age counts back from the time at which the message was published. */
function timeOf(key: string, value: unknown, publishedMs: number): number | undefined {
  if (value === undefined) return undefined;
  const text = typeof value === "string" ? value : "";
  const [ageMs, micros] = [durationMs(text), parseInZone(text, undefined)];
  if (micros !== undefined) return exactMsOf(micros);
  if (ageMs !== undefined && ageMs <= publishedMs) return publishedMs - ageMs;
  throw malformed(`"${key}" must be a time such as "2026-01-31T12:00:00Z", or an age such as "1h"`);
}

/** Rows have the form of `logmr query --output json`. Throws a {@link QueueError} if the result exceeds `maxBytes`. */
export function resultText(
  id: string,
  status: JobStatus,
  { columns, rows }: LazyResultTable,
  maxBytes: number,
): string {
  const { id: job, state, coverage, missing, unparsed, notes } = status;
  const head = JSON.stringify({ id, job, state, coverage, missing, unparsed, notes, columns });
  const labels = jsonLabels(columns);
  const objects: string[] = [];
  let bytes = Buffer.byteLength(head);
  for (const row of rows) {
    const object = jsonObject(columns, labels, row);
    objects.push(object);
    bytes += Buffer.byteLength(object) + 1;
    if (bytes <= maxBytes) continue;
    const problem = `the result is larger than the ${maxBytes} bytes that fit in a message`;
    throw new QueueError("result-too-large", `${problem}; add a LIMIT, or run: logmr result ${job}`, job);
  }
  return `${head.slice(0, -1)},"rows":[${objects.join(",")}]}`;
}

export const errorText = (id: string, { code, message, job }: QueueError): string =>
  JSON.stringify({ id, job, state: "FAILED", error: { code, message } });
