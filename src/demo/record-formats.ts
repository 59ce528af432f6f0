/** Writes the events of the shop in several log formats. */

import { MONTH_ABBREVIATIONS } from "../base/time-units.js";
import { spanIds, spanLines } from "./checkout-spans.js";
import type { LogEvent } from "./log-event.js";

export interface RecordFormat {
  readonly file: string;
  /** Returns undefined if this log does not record the event. */
  line(event: LogEvent): string | undefined;
}

const iso = (timeMs: number): string => new Date(timeMs).toISOString();

function fieldsOf({ version, request }: LogEvent): Record<string, string | number> {
  if (request === undefined) return { version };
  const { attributes, id, status, durationMs } = request;
  const { path, region, plan, tenant } = attributes;
  return { version, request_id: id, path, status, duration_ms: durationMs, region, plan, tenant };
}

const pairsOf = (event: LogEvent): string =>
  Object.entries(fieldsOf(event))
    .map(([key, value]) => `${key}=${value}`)
    .join(" ");

const applicationLog = (line: (event: LogEvent) => string): RecordFormat => ({
  file: "app.log",
  line: (event) => (event.program === undefined ? line(event) : undefined),
});

function accessLine({ timeMs, request }: LogEvent): string | undefined {
  if (request === undefined) return undefined;
  const { client, url, status, durationMs, attributes } = request;
  const time = iso(timeMs);
  const date = `${time.slice(8, 10)}/${MONTH_ABBREVIATIONS[Number(time.slice(5, 7)) - 1]}/${time.slice(0, 4)}:${time.slice(11, 19)} +0000`;
  const bytes = status < 500 ? 300 + ((durationMs * 37) % 9000) : 157;
  return `${client} - - [${date}] "GET ${url} HTTP/1.1" ${status} ${bytes} "-" "${attributes.user_agent}" rt=${(durationMs / 1000).toFixed(3)}`;
}

const jsonLine = (event: LogEvent, ids?: object): string =>
  JSON.stringify({ time: iso(event.timeMs), level: event.level, message: event.message, ...fieldsOf(event), ...ids });

export const RECORD_FORMATS = {
  access: { file: "access.log", line: accessLine },
  json: applicationLog(jsonLine),
  traced: applicationLog((event) => jsonLine(event, spanIds(event.request))),
  spans: { file: "spans.log", line: spanLines },
  logfmt: applicationLog(
    (event) => `time=${iso(event.timeMs)} level=${event.level} msg="${event.message}" ${pairsOf(event)}`,
  ),
  text: applicationLog((event) => {
    const time = iso(event.timeMs).replace("T", " ").replace(".", ",").slice(0, -1);
    return `${time} ${event.level.toUpperCase().padEnd(5)} [main] com.example.Shop - ${event.message} ${pairsOf(event)}`;
  }),
  syslog: {
    file: "syslog",
    line: ({ timeMs, node, program, message }) =>
      program && `${iso(timeMs).replace("Z", "+00:00")} ${node} ${program}: ${message}`,
  },
} as const satisfies Record<string, RecordFormat>;

export type FormatName = keyof typeof RECORD_FORMATS;
