/** Some requests of each access log, from which the logs that repeat each other are found. */

import { getOrCreate } from "../../base/get-or-create.js";
import { unrotatedPath } from "../../base/rotated-names.js";
import { msOf } from "../../base/time-units.js";
import type { ResultTable, Value } from "../../job/result.js";

/** A file and its rotated files. */
export interface AccessLog {
  /** Null for local files. */
  readonly node: string | null;
  /** The value of `_file` before rotation. */
  readonly path: string;
}

export interface SampledRequest {
  readonly timeMs: number;
  readonly url: string;
  /** The address from which the server received the request. Empty if it is not logged. */
  readonly peer: string;
  readonly isHttp10: boolean;
  readonly bytes: Value;
  /** Empty if it is not logged. */
  readonly status: string;
}

/** To get the URL that a proxy has received, replace `removed` at the start of the backend's URL with `added`. */
export interface Rewrite {
  readonly removed: string;
  readonly added: string;
}

export interface SampledLog extends AccessLog {
  /** Set if it has been applied to `requests`. */
  readonly rewrite?: Rewrite;
  readonly requests: readonly SampledRequest[];
  readonly hasAgents: boolean;
}

const SAMPLE_BYTES = 4 * 2 ** 20;
const [MIN_FILE_BYTES, MAX_FILE_BYTES] = [2 ** 15, 2 ** 20];
/** More files would make the sample too large to be cheap. */
export const MAX_SAMPLED_FILES = 256;

/** Returns how much to read from the end of each file. */
export const sampledBytes = (files: number): number =>
  Math.min(MAX_FILE_BYTES, Math.max(MIN_FILE_BYTES, Math.floor(SAMPLE_BYTES / files)));

/** A compressed file has no end to seek to, and a burst may fill a window. */
const MAX_REQUESTS = 120_000;

/** `fields` are the columns of the logs. */
export function sampleSql(fields: ReadonlySet<string>, condition = "_time IS NOT NULL"): string {
  const text = (name: string): string => (fields.has(name) ? `CAST(${name} AS VARCHAR)` : "''");
  const details = `${text("remote_addr")}, ${text("protocol")}, ${text("bytes")}, ${text("user_agent")} <> ''`;
  return `SELECT _node, _file, _time, url, ${details}, ${text("status")}
    FROM logs WHERE url IS NOT NULL AND ${condition} LIMIT ${MAX_REQUESTS}`;
}

/** Takes the values of `_node` and `_file`. */
export const accessLogOf = (node: Value | undefined, file: Value | undefined): AccessLog => ({
  node: node ? String(node) : null,
  path: unrotatedPath(String(file)),
});

export const logKey = ({ node, path }: AccessLog): string => JSON.stringify([node, path]);

/** Takes the result of {@link sampleSql}. */
export function sampledLogsOf({ rows }: ResultTable): readonly SampledLog[] {
  type Collected = AccessLog & { readonly requests: SampledRequest[]; hasAgents: boolean };
  const [byLog, byFile] = [new Map<string, Collected>(), new Map<string, Collected>()];
  for (const [node, file, time, url, peer, protocol, bytes = null, hasAgent, status] of rows) {
    const log = getOrCreate(byFile, `${node}\n${file}`, () => {
      const named = accessLogOf(node, file);
      return getOrCreate(byLog, logKey(named), () => ({ ...named, requests: [], hasAgents: false }));
    });
    log.hasAgents ||= hasAgent === true;
    log.requests.push({
      timeMs: msOf(time),
      url: String(url),
      peer: String(peer ?? ""),
      isHttp10: protocol === "HTTP/1.0",
      bytes,
      status: String(status ?? ""),
    });
  }
  return [...byLog.values()];
}
