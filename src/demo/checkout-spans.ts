/** Traces the shop's checkouts. The application's own record is the root span, and each record marks the end of its span. */

import type { LogEvent, Request } from "./log-event.js";

/** The services that a checkout calls in turn, with their shares of its working time. */
const CALLS = [
  ["cart", "load cart", 0.15],
  ["inventory", "reserve items", 0.25],
  ["db-pool", "acquire connection", 0.05],
  ["payments", "charge card", 0.45],
] as const;

/** Returns the IDs of a request's span, or undefined if the request is not traced. The root has the index 0. */
export const spanIds = (request: Request | undefined, index = 0) =>
  request?.attributes.path === "/api/checkout"
    ? { trace_id: request.id.repeat(4), span_id: request.id + String(index).padStart(8, "0") }
    : undefined;

/** Returns the child spans of a checkout as JSON lines. One that waited in vain for a connection ends there. */
export function spanLines({ timeMs, version, request }: LogEvent): string | undefined {
  const root = spanIds(request);
  if (request === undefined || root === undefined) return undefined;
  const { durationMs, waitedMs } = request;
  const lines: string[] = [];
  let endMs = timeMs - durationMs;
  for (const [service, message, share] of CALLS) {
    const hasFailed = service === "db-pool" && waitedMs > 0;
    const ms = share * (durationMs - waitedMs) + (hasFailed ? waitedMs : 0);
    endMs += ms;
    const outcome = hasFailed ? { level: "error", message: "all 2 connections are busy" } : { level: "info", message };
    const span = { duration_us: Math.round(1000 * ms), ...spanIds(request, lines.length + 1), parent_id: root.span_id };
    lines.push(JSON.stringify({ time: new Date(endMs), ...outcome, service, version, ...span }));
    if (hasFailed) break;
  }
  return lines.join("\n");
}
