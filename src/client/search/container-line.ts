/** Separates what a container wrote from what its runtime added, for display. */

import { orElse } from "../../base/or-else.js";
import type { LogRecord } from "../../engine/front/search.js";

/** The time, the stream, and `P` for a partial line or `F` for a full one. Further tags may follow after colons. */
export const CRI_PREFIX = /^\d{4}-\d\d-\d\dT\S+ std(?:out|err) ([PF])\S*(?: |$)/;
const DOCKER_START = '{"log":';

/** Returns the text of a line with its line ending, unless it is partial. Returns undefined if no runtime wrapped the line. */
function innerLine(line: string): string | undefined {
  const [prefix, tag] = CRI_PREFIX.exec(line) ?? [];
  if (prefix !== undefined) return line.slice(prefix.length) + (tag === "F" ? "\n" : "");
  if (!line.startsWith(DOCKER_START)) return undefined;
  const { log, stream, time } = orElse<Readonly<Record<string, unknown>>>(() => JSON.parse(line), {});
  return typeof log === "string" && stream !== undefined && time !== undefined ? log : undefined;
}

/** Returns a record of a CRI or Docker log as the container wrote it, with split lines rejoined. Other records are unchanged. */
export function unwrapped(raw: string): string {
  if (!CRI_PREFIX.test(raw) && !raw.startsWith(DOCKER_START)) return raw;
  const lines = raw.split("\n").map((line) => innerLine(line) ?? `${line}\n`);
  return lines.join("").replace(/\r?\n$/, "");
}

/** Returns the record with the {@link unwrapped} text in `raw`, and also in `message` if that was the whole record. */
export function unwrappedRecord(record: LogRecord): LogRecord {
  const raw = unwrapped(record.raw);
  return raw === record.raw
    ? record
    : { ...record, raw, message: record.message === record.raw ? raw : record.message };
}
