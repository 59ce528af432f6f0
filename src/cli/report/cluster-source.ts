/** `logmr report --node`: the report of a cluster's source, whose logs stay on their machines. */

import { CommandError, EXIT } from "../../client/exit-codes.js";
import { bindSource } from "../../engine/sql/compile-query.js";
import type { QueryRunner } from "../../report/access-report.js";
import { type ClusterAnswer, type ClusterQuery, runOnCluster } from "../cluster/cluster-client.js";
import { type Peek, zoneOfLog } from "../options/log-zone.js";
import { noteIncomplete } from "../output/note-incomplete.js";
import { noteLeftOutOfCluster } from "../output/note-left-out.js";
import { isAccessLog } from "./access-logs.js";

interface ClusterReportFlags {
  readonly node: string;
  readonly format?: string;
  readonly allowIncomplete: boolean;
  readonly quiet: boolean;
  readonly strict: boolean;
}

type TimeRange = { readonly sinceMs?: number; readonly untilMs?: number };

/** Characters of a source in the title of its jobs, for which nodes take 256 bytes. */
const MAX_TITLE = 72;

interface ClusterSource {
  readonly run: QueryRunner;
  readonly peek: Peek;
  /** Whether the report is one of requests; otherwise it is one of messages. */
  readonly areAccessLogs: boolean;
  readonly fields: ReadonlySet<string>;
  readonly bytes: number;
}

/** What the source has, and a runner of queries over it. Throws a {@link CommandError}. */
export async function clusterSource(
  source: string,
  flags: ClusterReportFlags,
  range: TimeRange,
): Promise<ClusterSource> {
  const { node, allowIncomplete, quiet, format } = flags;
  const title = `report of ${source.length > MAX_TITLE ? `${source.slice(0, MAX_TITLE)}…` : source}`;
  const options = { node, title, allowIncomplete, quiet, ...(format === undefined ? {} : { format }) };
  /** All jobs of a report read the files as the first one found them. */
  let last: Pick<ClusterQuery, "continues"> = {};
  const ask = async ([sql = "", ...also]: readonly string[], isTimeless = false): Promise<ClusterAnswer> => {
    const queries = { sql: bindSource(sql, source), ...(also.length === 0 ? {} : { also }) };
    const answer = await runOnCluster({ ...options, ...(isTimeless ? {} : range), ...queries, ...last });
    last = { continues: answer.status.id };
    return answer;
  };
  const { table, status } = await ask(["SELECT * FROM logs LIMIT 1"]);
  const fields = new Set(table.columns.map(({ name }) => name));
  let isFirst = true;
  const run: QueryRunner = async (queries, isTimeless) => {
    const answer = await ask(queries, isTimeless);
    const tables = [answer.table, ...(answer.table.also ?? [])];
    if (tables.length !== queries.length) throw new CommandError(EXIT.failed, olderNode(node));
    if (isFirst) {
      noteIncomplete(answer.status);
      await noteLeftOutOfCluster(answer.table.counters, answer.status, node, flags);
    }
    isFirst = false;
    return tables.map((found) => ({ table: found, groups: found.groups ?? 0 }));
  };
  return {
    run,
    peek: (sql) => ask([sql], true),
    areAccessLogs: isAccessLog(fields),
    fields: new Set([...fields, "_node"]),
    bytes: status.bytesTotal,
  };
}

/** What `--tz log` stands for. Throws a {@link CommandError}. */
export function zoneOfSource(
  source: string,
  { node, allowIncomplete, quiet, format }: ClusterReportFlags,
): Promise<string> {
  const options = { node, allowIncomplete, quiet: true, ...(format === undefined ? {} : { format }) };
  return zoneOfLog((sql) => runOnCluster({ ...options, sql }), source, quiet);
}

const olderNode = (node: string): string =>
  `a node at ${node} is of an earlier version, which answers one query at a time: upgrade it for reports of a cluster`;
