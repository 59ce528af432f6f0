/** The commands that run on a scenario, each with the SQL from which DuckDB computes the right answer. */

import { RandomStream } from "../../support/random-stream.js";
import { nestedQuery } from "../generated-nesting.js";
import { atomsOf, type GeneratedQuery, generateQuery } from "../generated-query.js";
import { Grammar } from "../grammar.js";
import { randomAggregate } from "../grammar-aggregates.js";
import type { TermParts } from "../term.js";
import { drawArrayQuery } from "./array-queries.js";
import {
  AWKWARD_KEY,
  CLIENTS,
  EVENTS,
  LEVELS,
  NEW_KEY,
  QUERIED_TABLE,
  type Scenario,
  type Storage,
  USERS,
} from "./scenario.js";

export interface Range {
  readonly sinceMs?: number;
  readonly untilMs?: number;
}

/** `ours` is SQL or a search. */
export type Check = GeneratedQuery & { readonly number: number } & (
    | { readonly command: "query" | "forget"; readonly range: Range }
    | { readonly command: "search"; readonly range: Range; readonly limit: number | undefined }
    | { readonly command: "rule"; readonly language: "sql" | "search"; readonly windowMs: number }
  );

const NODE_COMMANDS = ["query", "query", "search", "rule", "forget"] as const;
/** A local comparison costs a fraction of one on nodes, so most of the variety of SQL is tested there. */
const COMMANDS = [...NODE_COMMANDS, ...Array<"query">(40).fill("query"), ...Array<"search">(5).fill("search")];

export const runsOnNodes = ({ number }: Check): boolean => number < NODE_COMMANDS.length;

/** The uses of a row's position that cannot decide anything: after the distinct times, after all columns, or as a column. */
const HARMLESS_POSITIONS = /time NULLS \w+, rownum|\d NULLS LAST, rownum(?= LIMIT|$)|time, rownum FROM|AS rownum/g;

/** Rows that ORDER BY leaves tied are in the order of their files (docs/sql.md#ordering-and-limit), which is what a scenario varies. */
function dependsOnLayout({ ours, theirs }: Pick<GeneratedQuery, "ours" | "theirs">): boolean {
  const numbersGroups = theirs.includes("AS rownum") && !/max_by|min_by|string_agg/.test(ours);
  return !numbersGroups && theirs.replace(HARMLESS_POSITIONS, "").includes("rownum");
}

function drawQuery(random: RandomStream, { hasArrays }: Storage, isOnNodes: boolean): GeneratedQuery {
  if (hasArrays && random.chance(isOnNodes ? 0.5 : 0.15)) return drawArrayQuery(random);
  for (;;) {
    const query = (random.chance(0.15) ? nestedQuery : generateQuery)(QUERIED_TABLE, random);
    if (!dependsOnLayout(query)) return query;
  }
}

const WIDE_AGGREGATES = 12;

/** Draws many aggregates of all records, so that one job on the nodes notices most changes to any record. */
function drawWideQuery(random: RandomStream): GeneratedQuery {
  const atoms = atomsOf(QUERIED_TABLE).filter(({ ours }) => ours !== NEW_KEY);
  const grammar = new Grammar(random, atoms);
  const aggregates = Array.from({ length: WIDE_AGGREGATES }, () => randomAggregate(grammar)).filter(
    ({ term }) => !dependsOnLayout(term),
  );
  const listed = (side: "ours" | "theirs"): string =>
    ["count(*)", ...atoms.map((atom) => `count(${atom[side]})`), ...aggregates.map(({ term }) => term[side])].join(
      ", ",
    );
  return {
    ours: `SELECT _level, ${listed("ours")} FROM logs GROUP BY 1`,
    theirs: `SELECT level, ${listed("theirs")} FROM logs GROUP BY 1 ORDER BY 1`,
    tolerances: [0, 0, ...atoms.map(() => 0), ...aggregates.map(({ tolerance }) => tolerance)],
  };
}

function drawTerm(random: RandomStream): TermParts {
  const [event, user, level] = [random.pick(EVENTS), random.pick(USERS), random.pick(LEVELS)];
  const client = random.pick(CLIENTS);
  const [number, operator] = [random.integer(1, 900), random.pick(["<", ">="])];
  return random.pick<TermParts>([
    [event, `event = '${event}'`],
    [`"${event} was"`, `event = '${event}'`],
    [`/u\\d*${number % 10}u/`, `uid LIKE '%${number % 10}u'`],
    [`level:${level}`, `level = '${level}'`],
    ["level:>=warn", "level IN ('warn', 'error')"],
    [`who:${user}`, `who = '${user}'`],
    ["who:*d*", "who LIKE '%d%'"],
    [`n:${operator}${number}`, `n ${operator} ${number}`],
    [`took:[${number} TO 900]`, `took BETWEEN ${number} AND 900`],
    ["ok:true", "ok"],
    [`_client:${client}`, `client = '${client}'`],
    [`_user:${user}`, `actor = '${user}'`],
    ["ref:E_BUSY", "ref = 'E_BUSY'"],
    [`${NEW_KEY}:*`, `${NEW_KEY} IS NOT NULL`],
  ]);
}

function drawSearch(random: RandomStream, depth = 2): TermParts {
  if (depth === 0 || random.chance(0.5)) {
    const [ours, theirs] = drawTerm(random);
    return random.chance(0.25) ? [`-${ours}`, `(${theirs}) IS NOT TRUE`] : [ours, theirs];
  }
  const [left, right] = [drawSearch(random, depth - 1), drawSearch(random, depth - 1)];
  const operator = random.pick(["AND", "OR"]);
  return [`(${left[0]} ${operator} ${right[0]})`, `(${left[1]} ${operator} ${right[1]})`];
}

function drawRange(random: RandomStream, { records }: Scenario): Range {
  if (random.chance(0.5)) return {};
  const times = [random.pick(records).timeMs, random.pick(records).timeMs];
  const [sinceMs, untilMs] = [Math.min(...times), Math.max(...times) + 1];
  return random.pick([{ sinceMs }, { untilMs }, { sinceMs, untilMs }]);
}

function withAwkwardName(query: GeneratedQuery, { awkward }: Storage): GeneratedQuery {
  const name = `"${awkward.queried.replaceAll('"', '""')}"`;
  return { ...query, ours: query.ours.replaceAll(new RegExp(`"?\\b${AWKWARD_KEY}\\b"?`, "g"), () => name) };
}

export function drawChecks(seed: number, scenarioNumber: number, scenario: Scenario): readonly Check[] {
  const { storage } = scenario;
  const checks = COMMANDS.map((command, number): Check => {
    const random = new RandomStream(seed, `check ${scenarioNumber} ${number}`);
    const range = drawRange(random, scenario);
    if (command === "query") {
      const query = number === 0 ? drawWideQuery(random) : drawQuery(random, storage, number < NODE_COMMANDS.length);
      return { ...withAwkwardName(query, storage), number, command, range: number === 0 ? {} : range };
    }
    const [drawn, condition] = drawSearch(random);
    // A search also finds lines that are not rows, such as a header (docs/search.md#syntax). Only records have this word.
    const ours = storage.format === "csv" || storage.format === "xml" ? `handled ${drawn}` : drawn;
    const count = { number, ours, theirs: `SELECT count(*) FROM logs WHERE ${condition}`, tolerances: [] };
    if (command === "forget") return { ...count, command, range };
    if (command === "search") {
      const limit = random.chance(0.4) ? random.integer(1, 30) : undefined;
      const newest = `SELECT time, level, uid FROM logs WHERE ${condition} ORDER BY time DESC LIMIT ${limit ?? "ALL"}`;
      return { ...count, theirs: `FROM (${newest}) ORDER BY time`, command, range, limit };
    }
    const windowMs = random.pick([20, 60, 300]) * 60_000;
    if (random.chance(0.7)) return { ...count, command, language: "search", windowMs };
    const sql = `SELECT ${random.pick(["count(*)", "count(n)", "coalesce(sum(took), 0)", "count(DISTINCT ref)"])} AS value FROM logs`;
    return { ...count, ours: sql, theirs: sql, command, language: "sql", windowMs };
  });
  // Rules tick by the clock. With more of them, or with hundreds of files, a busy machine falls ever further behind.
  const hasRule = scenarioNumber % 4 === 0 && storage.logs < 100;
  return checks.filter(({ command }) => hasRule || command !== "rule");
}
