/** A request that passes a proxy is in two access logs. These functions count it once, or say that it counts twice. */

import { type ComparedLogs, compareLogs } from "../analysis/proxies/compare-logs.js";
import { findOmission, type OptionalColumn } from "../analysis/proxies/omit-backends.js";
import type { Repetition } from "../analysis/proxies/repeated-requests.js";
import { type AccessLog, MAX_SAMPLED_FILES } from "../analysis/proxies/sampled-requests.js";
import type { RunQuery } from "../analysis/run-query.js";
import { definedOnly } from "../base/defined-only.js";
import { rotatedFamilies } from "../base/log-names.js";
import { nameList } from "../base/name-list.js";
import { aggregatesRows, queryFactsOf } from "../engine/front/sql.js";
import { type Note, noteOf } from "../job/note.js";
import { isUrl } from "../sources/model/object-url.js";
import { openClient } from "./open-client.js";
import type { ClientOptions, Snapshot, TimeRange } from "./query-client.js";

export interface ProxiedRequests {
  /** A SQL condition that selects each request once. Undefined if no log is omitted. */
  readonly condition?: string;
  /** Set if the omitted logs have response times. `areOnly` says that the other logs mostly lack them. */
  readonly omittedTimes?: { readonly condition: string; readonly areOnly: boolean } | undefined;
  readonly notes: readonly Note[];
}

/** A query that uses one of these has probably chosen its logs, or tells them apart. */
const ORIGIN_COLUMNS = ["_file", "_node", "_pod", "_container", "_workload", "_namespace"];

const usesOrigin = (sql: string): boolean => ORIGIN_COLUMNS.some((name) => queryFactsOf(sql).columns.has(name));

/** Comparing more logs would take longer than most queries do. */
const MAX_QUERIED_LOGS = 64;
/** For the note on a query, logs of a larger stored size are compared only at their ends. */
const MAX_SCANNED_BYTES = 16 * 2 ** 20;

async function repetitionIn(
  snapshot: Snapshot,
  maxLogs: number,
  scans: ComparedLogs["scans"],
): Promise<Repetition | undefined> {
  const { traits, paths, fields } = snapshot;
  // Objects would be downloaded again.
  if (snapshot.names.some(isUrl)) return undefined;
  const logs = traits.hasNodes ? (snapshot.files ?? 2) : rotatedFamilies(paths).length;
  if (logs < 2 || logs > maxLogs || !traits.hasAccessLog || !fields.has("_time")) return undefined;
  return await compareLogs({ query: snapshot.query, fields, count: logs, isExact: !traits.hasNodes, scans });
}

/** `effect` ends the first sentence of the note. */
function noteOn({ nameOfFile }: Snapshot, { backends, proxies }: Repetition, effect: string): Note {
  const nameOf = ({ node, path }: AccessLog): string => nameOfFile(path) + (node === null ? "" : ` on ${node}`);
  const [back, front] = [backends.map(nameOf).sort(), proxies.map(nameOf).sort()];
  const text = `${nameList(back)} ${back.length === 1 ? "has" : "have"} the same requests as ${nameList(front)}, ${effect}`;
  return noteOf("proxied-requests", text, [...back, ...front]);
}

const COUNTED_TWICE = "so those requests are counted twice. To count them once, name only the logs of one side.";

const COLUMN_NAMES: Readonly<Record<OptionalColumn, string>> = {
  request_time: "response times",
  host: "virtual hosts",
  user_agent: "user agents",
  referer: "referrers",
  bytes: "sizes",
};

/** Returns the sentences that follow the first one of the note. */
function lossText(lost: readonly OptionalColumn[]): string {
  if (lost.length === 0) return "";
  const names = lost.map((column) => COLUMN_NAMES[column]).join(", ");
  const use = lost.includes("request_time") ? " The verdict takes the response times from the backend." : "";
  return ` The proxy's log lacks ${names}.${use} To see them in every panel, name only the backend's logs.`;
}

/** For a report on access logs, whose records must satisfy `where`. Throws what a query throws. */
export async function omitProxiedRequests(
  snapshot: Snapshot,
  range: TimeRange,
  where: string | undefined,
): Promise<ProxiedRequests> {
  if (where !== undefined && usesOrigin(`SELECT 1 WHERE (${where}\n)`)) return { notes: [] };
  const repetition = await repetitionIn(snapshot, MAX_SAMPLED_FILES, definedOnly({ seek: range.seek }));
  if (repetition === undefined) return { notes: [] };
  const run: RunQuery = (request) => snapshot.query({ ...request, ...range });
  const omission = await findOmission(run, repetition, where, snapshot.fields);
  if (omission.kind === "needless") return { notes: [] };
  if (omission.kind === "doubtful" || !repetition.isDirected)
    return { notes: [noteOn(snapshot, repetition, COUNTED_TWICE)] };
  const { condition, direct, lost, timed } = omission;
  const exception = direct === 0 ? "" : `, and the ${direct === 1 ? "1 request" : `${direct} requests`} that it lacks`;
  const effect = `so the report counts only the proxy's log${exception}.${lossText(lost)}`;
  const omittedTimes = timed === undefined ? undefined : { condition: timed, areOnly: lost.includes("request_time") };
  return { condition, omittedTimes, notes: [noteOn(snapshot, repetition, effect)] };
}

/** Returns a note if an aggregate query over `options.inputs` has counted requests twice. Throws what a query throws. */
export async function proxiedRequestNotes(options: ClientOptions, sql: string): Promise<readonly Note[]> {
  if (options.inputs.includes("-") || !aggregatesRows(sql) || usesOrigin(sql)) return [];
  const client = await openClient({ ...options, accessLogsOnly: true, clientKey: undefined, observer: undefined });
  return await client.snapshot("comparison", async (snapshot) => {
    const repetition = await repetitionIn(
      snapshot,
      MAX_QUERIED_LOGS,
      snapshot.bytes > MAX_SCANNED_BYTES ? undefined : {},
    );
    return repetition === undefined ? [] : [noteOn(snapshot, repetition, COUNTED_TWICE)];
  });
}
