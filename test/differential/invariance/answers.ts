/** Runs a check through the client that the commands use, in this process. */

import { setTimeout } from "node:timers/promises";
import { openClient } from "../../../src/client/open-client.js";
import type { ClientOptions, QueryResult, Snapshot } from "../../../src/client/query-client.js";
import { listAlerts } from "../../../src/client/remote/alerts.js";
import { withNode } from "../../../src/client/remote/connect.js";
import { searchLogs } from "../../../src/client/search/search-logs.js";
import { type LogRecord, parseSearch } from "../../../src/engine/front/search.js";
import { extentOf } from "../../../src/job/extent.js";
import { eventually } from "../../support/polling.js";
import type { Cell } from "../generated-log.js";
import type { Check, Range } from "./checks.js";

export type Rows = readonly (readonly Cell[])[];

export interface Target {
  readonly client: ClientOptions;
  /** The name of the source, and of its rule. */
  readonly name: string;
  /** When the logs or the cluster last changed, in Unix milliseconds. */
  readonly changedMs: number;
  /** If set, it runs the queries. */
  readonly snapshot?: Snapshot | undefined;
  /** Whether a query runs in a snapshot that has started small, and has continued as a job. */
  readonly switchesToJob?: boolean;
}

export interface Answer {
  readonly rows: Rows;
  /** The time range that the rows are for. */
  readonly range: Range;
  /** The codes of a query's notes. */
  readonly notes?: readonly string[];
}

const RULE_POLL_MS = 500;

/** Its text is too long for the request of a small query. */
const TOO_LONG = {
  sql: "SELECT count(*) FROM logs",
  also: Array<string>(5).fill(`SELECT count(*) FROM logs -- ${"-".repeat(60_000)}`),
};

/** Returns the entries of a rules file. The threshold of a search is never reached, because only the value matters. */
export const rulesOf = (name: string, checks: readonly Check[]): readonly object[] =>
  checks.flatMap((check) => {
    if (check.command !== "rule") return [];
    const condition = check.language === "sql" ? { sql: check.ours } : { search: check.ours, above: 1e6 };
    return { name, sources: [name], every: "5s", window: `${check.windowMs / 1000}s`, ...condition };
  });

async function ruleAnswer({ client, name, changedMs }: Target, windowMs: number): Promise<Answer> {
  const rule = await eventually(async () => {
    const seen = (await listAlerts(client.node)).find((listed) => listed.name === name);
    if (seen !== undefined && Date.parse(seen.evaluatedAt ?? "") > changedMs) return { found: seen, seen };
    await setTimeout(RULE_POLL_MS);
    return { seen: seen?.reason };
  });
  const [latest] = rule.recent.slice(-1);
  if (latest?.value == null) throw new Error(`the rule is ${rule.state}: ${rule.reason}`);
  const untilMs = Date.parse(latest.time);
  return { rows: [[latest.value]], range: { sinceMs: untilMs - windowMs, untilMs } };
}

async function forgotten({ node, inputs }: ClientOptions, search: string, range: Range): Promise<Rows> {
  const [sinceMs, untilMs] = [range.sinceMs, range.untilMs].map((ms) => (ms === undefined ? undefined : BigInt(ms)));
  const query = { search, inputs: [...inputs], sinceMs, untilMs, dryRun: true };
  const { logs, failures } = await withNode(node, (client) => client.forget(query));
  if (failures.length > 0) throw new Error(failures.map(({ reason }) => reason).join("; "));
  return [[logs.reduce((sum, { records }) => sum + records, 0n)]];
}

/** Throws what the command would report. */
export async function answerOf(check: Check, target: Target): Promise<Answer> {
  if (check.command === "rule") return await ruleAnswer(target, check.windowMs);
  const { ours, range } = check;
  if (check.command === "search") {
    const found: LogRecord[] = [];
    const request = { search: parseSearch(ours), limit: check.limit, ...range };
    await searchLogs(target.client, request, { onRecords: (records) => void found.push(...records) });
    return { range, rows: found.map(({ time, level, raw }) => [time, level, /u\d+u/.exec(raw)?.[0] ?? null]) };
  }
  if (check.command === "forget") return { range, rows: await forgotten(target.client, ours, range) };
  const answer = ({ table, notes }: QueryResult): Answer => ({
    range,
    rows: [...table.rows],
    notes: notes.map(({ code }) => code),
  });
  if (target.snapshot !== undefined) return answer(await target.snapshot.query({ sql: ours, ...range }));
  const client = await openClient(target.client);
  if (target.switchesToJob === true) {
    const use = async ({ query }: Snapshot): Promise<Answer> => {
      await query(TOO_LONG);
      return answer(await query({ sql: ours, ...range }));
    };
    return await client.snapshot(target.name, use, extentOf(range));
  }
  return await client.query({ sql: ours, ...range }, async (result) => answer(result));
}
