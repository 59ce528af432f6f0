/** Draws searches, jobs and dashboard refreshes, and converts their results for the ledger. */

import type { QueryResult } from "../../../src/client/query-client.js";
import { withNode } from "../../../src/client/remote/connect.js";
import { runJob } from "../../../src/client/remote/jobs.js";
import type { PanelsEvent, PanelsRequest } from "../../../src/console/dashboards/model.js";
import type { RunningConsole } from "../../../test/support/console-process.js";
import type { RandomStream } from "../../../test/support/random-stream.js";
import type { Client } from "./children/client.js";
import { type Answer, type Ledger, QUERY_REACH, type Selection } from "./ledger.js";
import {
  type Check,
  EXCEPTION,
  hasException,
  isError,
  type Line,
  LOSSLESS_LOG,
  nameOf,
  SOURCES,
  traceOf,
} from "./model.js";
import type { Plan } from "./plan.js";
import { skippedNodes } from "./skipped-nodes.js";

const STEP_MS = 5_000;
const LIMIT = 200;
/** A result lists only its latest 100 gaps, and each `copytruncate` adds one per node. */
const MAX_ROTATIONS = 12;

export interface Reply {
  /** One for each table of the result. */
  readonly parts: readonly (readonly [Selection, Answer])[];
  readonly isComplete: boolean;
  /** Set if another process has timed the request. */
  readonly elapsedMs?: number;
  /** What the product reported apart from the rows. */
  readonly evidence: unknown;
}

export interface Request {
  readonly text: string;
  /** Each row of the reply counts toward this check. */
  readonly check?: Check;
  send(): Promise<Reply>;
}

export interface RequestContext {
  readonly plan: Plan;
  readonly ledger: Ledger;
  readonly client: Client;
  readonly random: RandomStream;
  /** The value of `--node`. */
  readonly node: string;
  /** When the first line was written. */
  readonly firstMs: number;
  readonly settledMs: number;
}

const isErrorLine = ({ n }: Line): boolean => isError(n);

/** Half of the ranges are open-ended. The others are anywhere in the past, including segments that are expiring. */
function drawSelection({ plan, random, firstMs, settledMs }: RequestContext, maxWidthMs: number): Selection {
  const reachMs = Math.min(QUERY_REACH * plan.retentionMs, settledMs - firstMs);
  const widthMs = random.integer(2_000, Math.min(maxWidthMs, reachMs));
  const isOpen = random.chance(0.5);
  const sinceMs = settledMs - (isOpen ? widthMs : random.integer(widthMs, reachMs));
  const untilMs = isOpen ? Number.POSITIVE_INFINITY : sinceMs + widthMs;
  const source = random.pick(SOURCES);
  return { source, sinceMs, untilMs, settledMs, matches: () => true };
}

const rangeOf = ({ sinceMs, untilMs }: Selection): { sinceMs: number; untilMs?: number } =>
  Number.isFinite(untilMs) ? { sinceMs, untilMs } : { sinceMs };

const argumentsOf = ({ source, sinceMs, untilMs }: Selection, node: string): string =>
  `${source}: --since ${sinceMs / 1000}${Number.isFinite(untilMs) ? ` --until ${untilMs / 1000}` : ""} --node ${node}`;

/** Reads the names of missing input that are not files. */
const missingParts = (missing: readonly string[]): Pick<Answer, "inBucket"> => ({
  inBucket: missing.flatMap((name) => {
    const [, node, time = ""] = /:\(kept by (\S+) up to (\S+),/.exec(name) ?? [];
    return node === undefined ? [] : { node, untilMs: Date.parse(time) };
  }),
});

function replyOf(
  selection: Selection,
  found: Pick<Answer, "rows" | "cutOffMs">,
  { status, notes }: Pick<QueryResult, "status" | "notes">,
  jobs: readonly string[] = [],
): Reply {
  const isComplete = status.state === "COMPLETED";
  const absent = (isComplete ? [] : (status.absentHolders ?? [])).map((node) => {
    const time = notes.find(({ code, parameters }) => code === "kept-until" && parameters.node === node)?.parameters
      .time;
    return { node, keptUntilMs: time === undefined ? 0 : Date.parse(time) };
  });
  if (!isComplete) absent.push(...skippedNodes([...notes.map(({ text }) => text), ...(status.missing ?? [])]));
  const gaps = notes.flatMap((note) => note.gaps ?? []);
  const evicted = notes.flatMap(({ code, parameters: { since = "", until = "" } }) =>
    code === "evicted" ? { fromMs: Date.parse(since), toMs: Date.parse(until) } : [],
  );
  const answer = { ...found, absent, gaps, evicted, ...missingParts(isComplete ? [] : (status.missing ?? [])) };
  return { parts: [[selection, answer]], isComplete, evidence: { jobs, status, notes } };
}

/** Searches for all lines of a few seconds, for errors, for the newest lines, or for one ID. */
export function drawSearch(context: RequestContext): Request {
  const { plan, random, ledger, client, node } = context;
  const kind = random.pick(["all", "errors", "newest", "id"] as const);
  const drawn = drawSelection(
    context,
    kind === "all" ? 8_000 : kind === "errors" ? 90_000 : MAX_ROTATIONS * plan.rotateEveryMs,
  );
  const candidates = kind === "id" ? ledger.linesOf(drawn) : [];
  const wanted = candidates[Math.floor(random.next() * candidates.length)];
  const [text, matches] =
    wanted !== undefined
      ? [traceOf(wanted), (line: Line) => line === wanted]
      : kind === "errors"
        ? ["level:error", isErrorLine]
        : ["", drawn.matches];
  const limit = kind === "newest" ? LIMIT : undefined;
  return {
    text: `search '${text}' ${limit === undefined ? "" : `-n ${limit} `}${argumentsOf(drawn, node)}`,
    async send() {
      const order = { input: `${drawn.source}:`, node, text, limit, ...rangeOf(drawn) };
      const { records, elapsedMs, ...summary } = await client.call("search", order);
      const rows = records.map((record) => ({
        node: record.node ?? "",
        key: nameOf(record)?.n ?? -1,
        count: 1,
        file: record.file,
      }));
      const cutOffMs = records.length === limit ? Number(records[0]?.time) / 1000 : 0;
      return { ...replyOf({ ...drawn, matches }, { rows, cutOffMs }, summary), elapsedMs };
    },
  };
}

/** A condition in SQL, and the lines that meet it. */
interface Filter extends Pick<Selection, "matches"> {
  readonly sql: string;
}

const ERRORS: Filter = { sql: "_level = 'error'", matches: isErrorLine };
const EXCEPTIONS: Filter = {
  sql: `_exception_signature = '${EXCEPTION.signature}'`,
  matches: ({ n }) => hasException(n),
};

/** Counts all lines, or the errors, over time. */
export function drawJob(context: RequestContext): Request {
  const { plan, random } = context;
  const drawn = drawSelection(context, MAX_ROTATIONS * plan.rotateEveryMs);
  const [hasSum, hasFilter] = [random.chance(0.5), random.chance(0.5)];
  return countJob(context, drawn, hasSum, hasFilter ? ERRORS : undefined);
}

/** Counts the lines with a stack trace, including those that the previous release has kept. All nodes must be upgraded. */
export function drawExceptionJob(context: RequestContext): Request {
  const drawn: Selection = { ...drawSelection(context, MAX_ROTATIONS * context.plan.rotateEveryMs), source: "app" };
  return { ...countJob(context, drawn, true, EXCEPTIONS), check: "counts of exceptions judged" };
}

/** A count without a sum can come from stored columns. */
function countJob({ random, node }: RequestContext, drawn: Selection, hasSum: boolean, filter?: Filter): Request {
  const allowIncomplete = random.chance(0.5);
  const n = drawn.source === "web" ? "CAST(split_part(url, '/', 3) AS BIGINT)" : "n";
  const columns = `_node, time_bucket('${STEP_MS / 1000} seconds', _time), count(*)${hasSum ? `, sum(${n})` : ""}`;
  const sql = `SELECT ${columns} FROM logs ${filter === undefined ? "" : `WHERE ${filter.sql} `}GROUP BY ALL`;
  return {
    text: `query "${sql}" ${allowIncomplete ? "--allow-incomplete " : ""}${argumentsOf(drawn, node)}`,
    async send() {
      const jobs: string[] = [];
      const options = {
        inputs: [`${drawn.source}:`],
        allowIncomplete,
        waitMs: 90_000,
        observer: { onJob: (id: string) => jobs.push(id) },
      };
      const { table, status } = await withNode(node, (client) => runJob(client, options, { sql, ...rangeOf(drawn) }));
      const rows = table.rows.map(([name, micros, count, sum]) => ({
        node: String(name),
        key: Number(micros) / 1000,
        count: Number(count),
        ...(hasSum && { sum: Number(sum) }),
      }));
      const selection = { ...drawn, stepMs: STEP_MS, matches: (filter ?? drawn).matches };
      return replyOf(selection, { rows }, { status, notes: status.typedNotes }, jobs);
    },
  };
}

/** Panels report gaps only as text, so they read the logs whose rotated files outlast any fault. */
const PANELS = [
  { source: "web", glob: "", filter: "true", matches: () => true },
  { source: "web", glob: "", filter: "status >= 500", matches: isErrorLine },
  { source: "app", glob: "compress.log*", filter: "true", matches: ({ file }: Line) => file === LOSSLESS_LOG },
] as const;

/** Sends the request of an open dashboard to the console. */
export function refreshDashboard({ plan, settledMs }: RequestContext, ui: RunningConsole): Request {
  const panels = PANELS.map(({ source, glob, filter }, index) => ({
    title: `Panel ${index}`,
    sources: [`${source}:${glob}`],
    sql: `SELECT $time, _node, count(*) WHERE ${filter} GROUP BY ALL`,
  }));
  const request: PanelsRequest = { dashboard: { name: "soak", since: `${plan.retentionMs / 1000}s`, panels } };
  return {
    text: "dashboard",
    async send() {
      const body = await (await ui.call("dashboards/panels", request)).text();
      const events: readonly PanelsEvent[] = JSON.parse(`[${body.trim().replaceAll("\n", ",")}]`);
      const stepMs = events.find((event) => event.type === "range")?.stepMs;
      const results = events.filter((event) => event.type === "panel");
      const parts = PANELS.map(({ source, matches }, index): [Selection, Answer] => {
        const result = results.find((event) => event.index === index);
        if (result === undefined || stepMs === undefined)
          throw new Error(JSON.stringify(events.filter(({ type }) => type !== "panel" && type !== "range")));
        const { absentNodes, keptUntil = [] } = result.coverage;
        const rows = result.table.rows.map(([time, node, count]) => ({
          node: String(node),
          key: new Date(typeof time === "string" ? time : Number(time)).getTime(),
          count: Number(count),
        }));
        const absent = absentNodes.map((node) => ({
          node,
          keptUntilMs: keptUntil.find((kept) => kept.node === node)?.timeMs ?? 0,
        }));
        if (result.coverage.missing.length > 0) absent.push(...skippedNodes(result.coverage.notes));
        return [
          { source, matches, settledMs, stepMs, ...result.range },
          { rows, absent, gaps: [], ...missingParts(result.coverage.missing) },
        ];
      });
      const evidence = results.map(({ sql, range, coverage }) => ({ sql, range, coverage }));
      return {
        parts,
        isComplete: results.every(({ coverage }) => coverage.missing.length + coverage.absentNodes.length === 0),
        evidence,
      };
    },
  };
}
