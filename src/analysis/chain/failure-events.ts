/** Turns the rows of one failure into an event, with its exception and the call that it reports. */

import { rootCauseOf } from "../../engine/front/traces.js";
import { addressesIn, failedCallIn, failedCallOfRequest } from "../calls/failed-calls.js";
import { isProxyName } from "../calls/servers.js";
import type { Topology } from "../calls/topology.js";
import { isRequestPattern } from "../failures/error-kinds.js";
import { DETAIL, MAX_MESSAGE_LENGTH, TITLE } from "../failures/fold-lines.js";
import type { FailureEvent, Step } from "./chain-model.js";
import { hasWordsOf } from "./quotations.js";

/** A root cause is near the start or the end of a long stack trace. */
const MAX_END_LENGTH = 8000;
/** A longer heading would push the exception out of a summary. */
const MAX_HEADED_LENGTH = 140;
/** A framework's heading for every exception. */
const HEADING =
  /^(?:Exception on |Internal Server Error|Servlet\.service\(\)|Error handling request|Unhandled (?:error|exception))/;
/** The messages of structured access logs. */
const REQUEST =
  /^(?:handled request|request (?:completed|errored|finished)|completed 5\d\d|method=|HTTP \S+ \S+ responded )/i;
const REQUEST_LINE = /\b[A-Z]{3,7} (?:\/|https?:)|\bHTTP\/\d/;
/** The error of a structured record, in JSON or logfmt. */
const ERROR_KEY =
  /[\s,{]"?(?:err|error|exception|cause)(?:\.message)?"?[:=] ?(?:\{[^{}]*?"message": ?)?"((?:[^"\\]|\\[^n])+)/;
/** The error of a request log that has only seen the status. */
const STATUS_ONLY = /failed with status code/;

/** A row of a log. `message` is the first line. */
export interface Row extends Step {
  readonly pattern: string;
  readonly raw: string;
}

/** Returns SQL for both ends of a record. */
export const endsSql = (raw: string): string =>
  `CASE WHEN length(${raw}) <= ${2 * MAX_END_LENGTH} THEN ${raw}
    ELSE concat(left(${raw}, ${MAX_END_LENGTH}), chr(10), right(${raw}, ${MAX_END_LENGTH})) END`;

export const firstLine = (text: string): string => text.split("\n", 1)[0]?.trim() ?? "";

/** A proxy's error may have the method and status of its request in other keys, which give it the pattern of a request. */
const isProxyError = (headline: string, record: string): boolean =>
  !REQUEST_LINE.test(headline) &&
  !record.startsWith(headline) &&
  failedCallIn(headline) !== undefined &&
  failedCallIn(record)?.isUpstream === true;

/** `counted` is the row that gives the event its place, usually the first. */
export function eventOf(rows: readonly [Row, ...Row[]], counted: Row = rows[0]): FailureEvent {
  const [{ message: headline, raw }, ...others] = rows;
  const text = [raw, ...others.map((row) => row.message)].join("\n");
  const thrown = rootCauseOf(text) ?? rootCauseOf(rows.map((row) => row.message).join("\n"));
  const error = thrown ? [thrown.type, thrown.message].filter(Boolean).join(": ") : ERROR_KEY.exec(raw)?.[1];
  const cause = error === undefined || STATUS_ONLY.test(error) ? undefined : error.replaceAll('\\"', '"');
  const details = others.flatMap(({ message }) => (DETAIL.test(message) ? message.replace(/ +/, " ") : []));
  const isLong = thrown !== undefined && `${headline}${cause}`.length > MAX_HEADED_LENGTH;
  // Sinatra writes `KeyError - key not found:` for `KeyError: key not found`.
  const isRepeated = thrown !== undefined && cause !== undefined && hasWordsOf(cause, headline);
  const isReplaced = cause !== undefined && (isLong || isRepeated || TITLE.test(headline) || HEADING.test(headline));
  const parts = isReplaced
    ? [cause]
    : [headline, ...(cause === undefined || hasWordsOf(headline, cause.replace(/^SIG\w+: /, "")) ? [] : [cause])];
  const isRequest = isRequestPattern(counted.pattern)
    ? !isProxyError(headline, text)
    : cause === undefined && REQUEST.test(headline);
  const { raw: _, ...place } = counted;
  return {
    ...place,
    headline,
    message: [...parts, ...details].join("; ").slice(0, MAX_MESSAGE_LENGTH),
    exception: isRequest ? undefined : thrown?.type,
    isRequest,
    call: isRequest ? failedCallOfRequest(raw) : failedCallIn(text),
    mentioned: isRequest ? [] : addressesIn(text),
    trace: rows.find(({ trace }) => trace)?.trace,
  };
}

/** An error with the address of another service is a failed call to that service, whatever its wording. */
export function withCallee(event: FailureEvent, topology: Topology): FailureEvent {
  const { call = { outcome: "failed", isUpstream: isProxyName(event.service) }, mentioned = [], service } = event;
  if ((call.address ?? call.server) !== undefined) return event;
  const address = mentioned.find((one) => {
    const callee = topology.calleeOf(service, { ...call, address: one });
    // An application mentions its proxy in the URL of its own request.
    return callee !== undefined && !isProxyName(callee.service);
  });
  return address === undefined ? event : { ...event, call: { ...call, address } };
}
