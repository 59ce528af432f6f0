/** Builds the dashboard of a source from its columns. It has only the panels whose fields exist. */

import { IS_ERROR } from "../../analysis/error-conditions.js";
import { machineOf } from "../../analysis/series/dimensions.js";
import { columnsOf, durationsOf } from "../../analysis/series/fields.js";
import { SIGNATURE } from "../../analysis/series/identity.js";
import { definedOnly } from "../../base/defined-only.js";
import { sqlName } from "../../base/sql-text.js";
import type { Snapshot } from "../../client/query-client.js";
import type { Dashboard, Panel } from "../../job/dashboard.js";
import { EXCEPTION_COLUMNS } from "../../job/exception-columns.js";
import type { ResultColumn } from "../../job/result.js";

/** These names need no quotes in a search. */
const STATUS = /^(?:http[_.]?)?(?:response[_.]?)?status(?:_?code)?$/i;
/** Unlike a path, these have few values. */
const ROUTE = /^(?:http[_.])?(?:route|endpoint|handler)$/i;
const PATHS = ["path", "uri", "url"];
const VERSION = /^(?:(?:app|service)[_.]?)?(?:version|release)$/i;
/** This much of the end of each file shows whether its lines have levels and stack traces. */
const SAMPLE_BYTES = 256 * 1024;
const IS_TRACED = `${EXCEPTION_COLUMNS.signature}:*`;
const UNITS: Readonly<Record<number, Panel["unit"]>> = { 1: "ms", 1000: "s" };

/** `source` is one of the console's inputs. Throws what a query throws. */
export async function automaticDashboard(snapshot: Snapshot, source: string): Promise<Dashboard> {
  const columns = await columnsOf(snapshot.query);
  const named = (pattern: RegExp, type: ResultColumn["type"]): string | undefined =>
    columns.find((column) => column.type === type && pattern.test(column.name))?.name;
  const [status, route, version] = [named(STATUS, "i64"), named(ROUTE, "string"), named(VERSION, "string")];
  const place = route ?? PATHS.find((name) => snapshot.fields.has(name));
  const sql = `SELECT count(_level), count(${SIGNATURE.sql}) FROM logs`;
  const [[levels, traces] = []] = (await snapshot.query({ sql, seek: { newestBytes: SAMPLE_BYTES } })).table.rows;
  const [hasLevels, hasExceptions] = [levels !== 0n, traces !== 0n];
  const errors = status === undefined ? (hasLevels ? "level:error" : undefined) : `${status}:>=500`;
  const node = snapshot.traits.hasNodes
    ? "_node"
    : machineOf(snapshot.paths.map((path) => ({ node: null, path })))?.sql;
  const latency = latencyOf(columns);
  const panels: readonly (Panel | false | undefined | "")[] = [
    ...countStats(status, hasLevels),
    latency && { title: "Response time, p95", ...latency.by(""), chart: "stat" },
    node && { title: "Nodes that write logs", sql: overTime(`count(DISTINCT ${node}) AS nodes`), chart: "stat" },
    hasLevels ? { title: "Lines by level", search: "", by: "level" } : { title: "Lines", search: "" },
    status && { title: `Errors by ${status}`, search: `${status}:>=500`, by: status },
    latency && {
      title: route === undefined ? "Response time" : `Response time by ${route}`,
      ...latency.by(route === undefined ? "" : `${sqlName(route)}, `),
    },
    node && { title: "Lines by node", search: "", by: "node" },
    hasExceptions && {
      title: "Top exceptions",
      search: IS_TRACED,
      by: EXCEPTION_COLUMNS.signature,
      chart: "table",
      width: 12,
    },
    {
      title: "Top patterns",
      search: hasExceptions ? `-${IS_TRACED}` : "",
      by: "pattern",
      chart: "table",
      width: place && errors ? 8 : 12,
    },
    place && errors && { title: `Errors by ${place}`, search: errors, by: place, chart: "bar", width: 4 },
  ];
  const title = source.replace(/:$/, "");
  return {
    name:
      title
        .replace(/[^\w.-]+/g, "-")
        .slice(-100)
        .replace(/^[^A-Za-z0-9]+|-$/g, "") || "logs",
    title,
    sources: [snapshot.traits.hasNodes ? title : source],
    since: "6h",
    ...definedOnly({ variables: route === undefined ? undefined : [route], markers: version }),
    panels: panels.flatMap((panel) => panel || []),
  };
}

const overTime = (columns: string): string => `SELECT $time, ${columns} GROUP BY ALL`;

function countStats(status: string | undefined, hasLevels: boolean): readonly Panel[] {
  if (status === undefined) {
    const errors: Panel = { title: "Errors", sql: overTime(`count_if(${IS_ERROR}) AS errors`), chart: "stat" };
    return [{ title: "Lines", search: "", chart: "stat" }, ...(hasLevels ? [errors] : [])];
  }
  const percent = `100.0 * count_if(${sqlName(status)} >= 500) / count(${sqlName(status)}) AS percent`;
  return [
    { title: "Requests", search: `${status}:>0`, chart: "stat" },
    { title: "Server errors", sql: overTime(percent), chart: "stat" },
  ];
}

function latencyOf(columns: readonly ResultColumn[]): { by(labels: string): Pick<Panel, "sql" | "unit"> } | undefined {
  const [duration] = durationsOf(columns);
  if (duration === undefined) return undefined;
  const unit = duration.isText ? undefined : UNITS[duration.msPerUnit];
  const value = unit === undefined ? duration.sql : sqlName(duration.name);
  return {
    by: (labels) => ({
      sql: `SELECT $time, ${labels}approx_quantile(${value}, 0.95) WHERE ${sqlName(duration.name)} IS NOT NULL GROUP BY ALL`,
      unit: unit ?? "ms",
    }),
  };
}
