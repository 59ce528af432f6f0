/**
 * Observes a rule that is written in SQL. Each row of its result is one alert.
 *
 * The labels of a row are the columns that no aggregate computes. Going by type would take a status code for a
 * measurement.
 */

import { shortDuration } from "../../base/duration.js";
import { isNumeric, plainText } from "../../engine/front/display.js";
import {
  emptyGroupsSql,
  emptyGroupValue,
  measurementTest,
  windowedSql,
  withClockAt,
  withLimit,
} from "../../engine/front/sql.js";
import type { AlertRule, Labels, SqlCondition } from "../../job/alert-rule.js";
import { alertKeyOf, type Breach, type Observation } from "../../job/alert-status.js";
import type { ResultColumn, Value } from "../../job/result.js";
import { columnMaskOf } from "./column-masks.js";
import { runCounted } from "./counted-query.js";
import {
  type Caveats,
  caveatsOf,
  exceeds,
  gcd,
  labelValue,
  type Observer,
  type RunRuleQuery,
  type TickSpan,
} from "./rule-query.js";
import { sourcesOfRuleSql, withoutSource } from "./rule-sql.js";
import { type KnownGroups, knownGroups, MAX_KNOWN_GROUPS, SILENT_GROUP_MS } from "./silent-groups.js";

type Row = readonly Value[];

/** With more rows, an alert that is absent from the result may still be active, so none is resolved. */
const MAX_ROWS = 10_000;
/** A backtest that needs one query per tick skips ticks to stay within this number. */
export const MAX_QUERIES = 500;
const QUERIES_PER_SCAN = 60;

export async function observeSql(
  rule: AlertRule,
  condition: SqlCondition,
  span: TickSpan,
  run: RunRuleQuery,
): Promise<Observer> {
  const query = new SqlRule(rule, condition, run);
  await query.findGroups(span);
  return (span.lastMs > span.firstMs && (await query.allWindows(span))) || (await query.eachWindow(span));
}

/** Whether a rule is a plain aggregate query, which a job can compute together with others. */
export function mayShareScan({ condition }: AlertRule): boolean {
  try {
    return condition.kind === "sql" && windowedSql(withoutSource(condition.sql)) !== undefined;
  } catch {
    // The rule's own evaluation reports the error.
    return false;
  }
}

type PlacedColumn = ResultColumn & { readonly index: number };

class SqlRule {
  readonly #rule: AlertRule;
  readonly #condition: SqlCondition;
  readonly #run: RunRuleQuery;
  readonly #sql: string;
  readonly #inputs: readonly string[];
  readonly #isMeasurement: (column: string) => boolean;
  readonly #masked: ReturnType<typeof columnMaskOf>;
  /** Set if a group that disappears raises an alert. */
  #groups: KnownGroups | undefined;

  constructor(rule: AlertRule, condition: SqlCondition, run: RunRuleQuery) {
    this.#rule = rule;
    this.#condition = condition;
    this.#run = run;
    this.#sql = withoutSource(condition.sql);
    this.#inputs = sourcesOfRuleSql(this.#sql).length === 0 ? rule.sources : [];
    this.#isMeasurement = measurementTest(this.#sql);
    this.#masked = columnMaskOf(rule, this.#sql);
  }

  #textOf({ name, index, type }: PlacedColumn, row: Row): string {
    return this.#masked({ name, type }, plainText(row[index] ?? null, type));
  }

  #labelsOf(labeled: readonly PlacedColumn[], row: Row): Labels {
    return Object.fromEntries(labeled.map((column) => [column.name, labelValue(this.#textOf(column, row))]));
  }

  /** Finds the groups to expect, if a group without records meets the condition. */
  async findGroups({ firstMs }: TickSpan): Promise<void> {
    const { below } = this.#condition;
    const emptied = emptyGroupsSql(this.#sql);
    if (below === undefined || emptied === undefined) return;
    const [windowed, value] = [windowedSql(emptied), emptyGroupValue(emptied)];
    if (windowed === undefined || !(value === undefined || value < below)) return;
    const groups = await knownGroups(this.#rule, windowed, { firstMs, inputs: this.#inputs }, this.#run);
    const { labeled, valueColumn } = this.#rolesOf(groups.result.table.columns.slice(0, -2));
    const hasTimeKey = labeled.some(({ type }) => type === "timestamp");
    if (hasTimeKey || valueColumn === undefined) return;
    const isBelow = (row: Row): boolean => Number(row[valueColumn.index] ?? Number.NaN) < below;
    this.#groups = { ...groups, before: (tickMs) => groups.before(tickMs).filter(isBelow) };
  }

  /** Runs one query per tick. */
  async eachWindow({ firstMs, lastMs, skips, countsFromMs }: TickSpan): Promise<Observer> {
    const { everyMs, windowMs } = this.#rule;
    const strideMs = everyMs * Math.ceil(((lastMs - firstMs) / everyMs + 1) / MAX_QUERIES);
    const observations: (Observation | undefined)[] = [];
    for (let tickMs = firstMs; tickMs <= lastMs; tickMs += strideMs) {
      if (skips?.(tickMs)) {
        observations.push(undefined);
        continue;
      }
      const sql = withLimit(withClockAt(this.#sql, tickMs), MAX_ROWS + 1);
      const since = this.#condition.ignoresWindow !== true && { sinceMs: tickMs - windowMs };
      const request = { sql, inputs: this.#inputs, ...since, untilMs: tickMs };
      const { result, ...counted } =
        countsFromMs === undefined
          ? { result: await this.#run(request) }
          : await runCounted({ rule: this.#rule, request, windowed: windowedSql(this.#sql), countsFromMs }, this.#run);
      observations.push({
        tickMs,
        ...counted,
        ...this.#observeAt(tickMs, result.table.columns, result.table.rows, caveatsOf(result, this.#sql)),
      });
    }
    const note = strideMs > everyMs && {
      note: `this query needs one scan per tick, so it was evaluated only every ${shortDuration(strideMs)}; test a shorter period to see every tick`,
    };
    return (tickMs) => ({
      value: null,
      breaches: [],
      ...observations[Math.floor((tickMs - firstMs) / strideMs)],
      ...note,
      tickMs,
    });
  }

  /**
   * Computes all windows in a few scans, or returns undefined if the query does not allow that. Windows that do not
   * overlap are the groups of one query, and the queries for the different alignments share a scan.
   */
  async allWindows({ firstMs, lastMs }: TickSpan): Promise<Observer | undefined> {
    const { everyMs, windowMs } = this.#rule;
    const windowed = windowedSql(this.#sql);
    const alignments = Math.min(windowMs / gcd(windowMs, everyMs), (lastMs - firstMs) / everyMs + 1);
    if (windowed === undefined || alignments > MAX_QUERIES) return undefined;
    const inputs = this.#inputs;
    if (!windowed.isGrouped) {
      // A window without records has no group, so the result for it must be empty.
      const { table } = await this.#run({ sql: this.#sql, inputs, sinceMs: 0, untilMs: 1 });
      if (this.#observe(table.columns, table.rows, {}).breaches.length > 0) return undefined;
    }
    const offsetsMs = Array.from({ length: alignments }, (_, index) => (firstMs + index * everyMs) % windowMs);
    const rowsByTick = new Map<number, Row[]>();
    let [columns, caveats]: [readonly ResultColumn[], Caveats] = [[], {}];
    while (offsetsMs.length > 0) {
      const batch = offsetsMs.splice(0, QUERIES_PER_SCAN);
      const [sql = "", ...also] = batch.map((offsetMs) =>
        windowed.keyedBy(`(epoch_ms(date_trunc('second', _time)) - ${offsetMs}) // ${windowMs}`),
      );
      const result = await this.#run({ sql, also, inputs, sinceMs: firstMs - windowMs, untilMs: lastMs });
      [columns, caveats] = [result.table.columns.slice(0, -1), { ...caveats, ...caveatsOf(result, this.#sql) }];
      for (const [index, { table }] of [result, ...result.also].entries()) {
        for (const row of table.rows) {
          const tickMs = (Number(row.at(-1)) + 1) * windowMs + (batch[index] ?? 0);
          const rows = rowsByTick.get(tickMs) ?? [];
          if (rows.length < (windowed.limit ?? MAX_ROWS + 1)) rows.push(row);
          rowsByTick.set(tickMs, rows);
        }
      }
    }
    return (tickMs) => ({ tickMs, ...this.#observeAt(tickMs, columns, rowsByTick.get(tickMs) ?? [], caveats) });
  }

  #rolesOf(columns: readonly ResultColumn[]) {
    const indexed = columns.map((column, index) => ({ ...column, index }));
    const measured = indexed.filter(({ name }) => this.#isMeasurement(name));
    const labeled = indexed.filter((column) => !measured.includes(column));
    const numeric = measured.filter(({ type }) => isNumeric(type));
    return { measured, labeled, valueColumn: numeric.find(({ name }) => name.toLowerCase() === "value") ?? numeric[0] };
  }

  /** Like `#observe`, with a row for each expected group that the window lacks. */
  #observeAt(
    tickMs: number,
    columns: readonly ResultColumn[],
    rows: readonly Row[],
    caveats: Caveats,
  ): Omit<Observation, "tickMs"> {
    const groups = this.#groups;
    if (groups === undefined || rows.length > MAX_ROWS) return this.#observe(columns, rows, caveats);
    const { labeled } = this.#rolesOf(columns);
    const keyOf = (row: Row): string =>
      JSON.stringify(labeled.map(({ index, type }) => plainText(row[index] ?? null, type)));
    const absent = new Map(groups.before(tickMs).map((row) => [keyOf(row), row]));
    for (const row of rows) absent.delete(keyOf(row));
    const empty = [...absent.values()].slice(0, MAX_ROWS - rows.length);
    const note = groups.result.table.rows.length >= MAX_KNOWN_GROUPS && {
      note: "the logs have too many groups to notice every group that disappears",
    };
    const observed = this.#observe(columns, [...rows, ...empty], {
      ...note,
      ...caveatsOf(groups.result, this.#sql),
      ...caveats,
    });
    const present = new Set(rows.map((row) => alertKeyOf({ labels: this.#labelsOf(labeled, row) })));
    const expiresMs = tickMs - this.#rule.windowMs + SILENT_GROUP_MS;
    const breaches = observed.breaches.map((breach) =>
      present.delete(alertKeyOf(breach)) ? breach : { ...breach, expiresMs },
    );
    return { ...observed, breaches, healthyKeys: [...present] };
  }

  #observe(columns: readonly ResultColumn[], rows: readonly Row[], caveats: Caveats): Omit<Observation, "tickMs"> {
    // Missing records could change any row.
    if (caveats.unknown !== undefined) return { value: null, breaches: [], ...caveats };
    const { measured, labeled, valueColumn } = this.#rolesOf(columns);
    const isBounded = (this.#condition.above ?? this.#condition.below) !== undefined;
    if (isBounded && valueColumn === undefined) {
      throw new Error('"above" and "below" need a numeric aggregate, or a numeric column named value');
    }
    const valueIn = (row: Row | undefined): number | null => {
      const cell = valueColumn && row?.[valueColumn.index];
      return cell !== null && Number.isFinite(Number(cell)) ? Number(cell) : null;
    };
    const breaches = rows.flatMap((row): Breach[] => {
      const value = valueIn(row);
      if (isBounded && (value === null || !exceeds(value, this.#condition))) return [];
      const labels = this.#labelsOf(labeled, row);
      const detail = labelValue(
        measured.map((column) => `${column.name}=${rounded(this.#textOf(column, row))}`).join(", "),
      );
      return [{ labels, value, ...(detail !== "" && { detail }) }];
    });
    return {
      value: labeled.length === 0 ? (breaches[0]?.value ?? valueIn(rows[0]) ?? breaches.length) : breaches.length,
      breaches,
      ...caveats,
      ...(rows.length > MAX_ROWS && { unknown: `the result has more than ${MAX_ROWS} rows; aggregate or filter them` }),
    };
  }
}

/** Keeps two decimals, or four significant digits of a number below 10. */
const rounded = (text: string): string =>
  /^-?\d+\.\d+(?:e-\d+)?$/.test(text)
    ? `${Number(Math.abs(+text) < 10 ? (+text).toPrecision(4) : (+text).toFixed(2))}`
    : text;
