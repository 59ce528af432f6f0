/** Computes the panels that read the same inputs. For the dashboard's own sources, adds the variables' values and the markers. */

import { expandPanelSql } from "../../analysis/dashboards/panel-sql.js";
import { groupBy } from "../../base/group-by.js";
import { readableSqlName, sqlBucket, sqlName } from "../../base/sql-text.js";
import { DAY_MS, msOf } from "../../base/time-units.js";
import { chartTable } from "../../charts/chart-shape.js";
import { COMPLETE, combinedStatus } from "../../client/combined-status.js";
import type { Snapshot } from "../../client/query-client.js";
import { parseSearch, type Search, withTerm } from "../../engine/front/search.js";
import { withCondition } from "../../engine/front/sql.js";
import type { Dashboard, Panel } from "../../job/dashboard.js";
import type { Emit } from "../../service/route.js";
import { coverageOf } from "../explore/lines.js";
import type { Interval } from "../explore/model.js";
import type { PanelsEvent } from "./model.js";
import { panelErrorEvent, tooManyRows } from "./panel-event.js";
import { PanelFilter, type Selection } from "./panel-filter.js";
import { panelShape } from "./panel-shape.js";
import { type Answer, MAX_ROWS, type Outcome, type ScanQuery, SharedScan } from "./shared-scan.js";
import { frameInZone, type TimeFrame } from "./time-frame.js";

export interface NumberedPanel {
  readonly index: number;
  readonly panel: Panel;
  /** Empty for a SQL panel. */
  readonly search: Search;
}

export interface SourceRequest extends Pick<Dashboard, "variables" | "markers"> {
  readonly panels: readonly NumberedPanel[];
  readonly selection: Selection;
  readonly compareMs: number | undefined;
}

const MAX_VALUES = 200;
const MAX_MARKERS = 50;
/** A value that occurs within this many buckets before the range is not new. */
const MARKER_LOOKBACK_BUCKETS = 24;

/** Returns how much earlier the second range of a panel is, or undefined if it has none. */
const shiftOf = ({ chart }: Panel, compareMs: number | undefined): number | undefined =>
  compareMs ?? (chart === "stat" ? DAY_MS : undefined);

/** Returns the times that the queries of a request may scan. */
export function scannedBy({ panels, compareMs, markers }: SourceRequest, { held, read, stepMs }: TimeFrame): Interval {
  const { sinceMs, untilMs } = held ?? read;
  const lookbackMs = markers === undefined ? 0 : MARKER_LOOKBACK_BUCKETS * stepMs;
  const earlierMs = Math.max(lookbackMs, ...panels.map(({ panel }) => shiftOf(panel, compareMs) ?? 0));
  return { sinceMs: sinceMs - earlierMs, untilMs };
}

/** Emits one event per panel. Throws if the snapshot has become unusable. */
export async function emitSourcePanels(
  snapshot: Snapshot,
  frame: TimeFrame,
  request: SourceRequest,
  emit: Emit<PanelsEvent>,
): Promise<void> {
  const { panels, selection, variables = [], markers } = request;
  const searches = panels.map(({ search }) => search);
  const filter = await PanelFilter.of(snapshot, selection, searches, [...variables, markers ?? []].flat());
  // A scan has one time zone.
  const byZone = groupBy(panels, ({ panel }) => frameInZone(frame, panel.tz).timeZone);
  for (const zone of new Set([frame.timeZone, ...byZone.keys()])) {
    const [own = [], isViewers] = [byZone.get(zone), zone === frame.timeZone];
    const zoned = isViewers ? frame : frameInZone(frame, zone ?? "UTC");
    const source = new SourcePanels({ snapshot, frame: zoned, filter, compareMs: request.compareMs, emit });
    const scan = new SharedScan(snapshot, zoned, filter.compiler);
    await scan.run([
      // The searches of the panels' links depend on the values.
      ...(isViewers ? variables.map((name) => source.valuesQuery(name)) : []),
      ...own.flatMap((panel) => source.panelQueries(panel, "logs")),
      ...(isViewers && markers !== undefined ? [source.markersQuery(markers)] : []),
    ]);
    await scan.run(source.recounted.flatMap((panel) => source.panelQueries(panel, "records()")));
  }
}

interface Context extends Pick<SourceRequest, "compareMs"> {
  readonly snapshot: Snapshot;
  readonly frame: TimeFrame;
  readonly filter: PanelFilter;
  readonly emit: Emit<PanelsEvent>;
}

class SourcePanels {
  /**
   * A search also finds the lines that do not parse, but a query of `records()` cannot share a scan with one of `logs`. These
   * search panels must be counted again, because there were such lines.
   */
  readonly recounted: NumberedPanel[] = [];
  readonly #context: Context;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Returns the query for the range, and the one for the earlier range if there is one. */
  panelQueries(numbered: NumberedPanel, from: "logs" | "records()"): readonly ScanQuery[] {
    const { filter, compareMs, emit } = this.#context;
    const { panel, index } = numbered;
    const shifts = [0, shiftOf(panel, compareMs) ?? []].flat();
    const outcomes = new Map<number, Outcome>();
    const onOutcome = async (shiftMs: number, outcome: Outcome): Promise<void> => {
      if (outcomes.set(shiftMs, outcome).size < shifts.length) return;
      const all = shifts.flatMap((ms) => outcomes.get(ms) ?? []);
      const failed = all.find((each) => "error" in each);
      const [answer, earlier] = all.filter((each) => "table" in each);
      if (failed !== undefined || answer === undefined) return await emit(panelErrorEvent(index, failed?.error));
      if (panel.sql === undefined && from === "logs" && answer.result.table.counters.unparsed > 0) {
        this.recounted.push(numbered);
      } else await emit(this.#eventOf(numbered, answer, earlier));
    };
    const sql = (): string => withCondition(this.#sqlOf(numbered, from), filter.applied().condition);
    return shifts.map((shiftMs) => ({ sql, shiftMs, onOutcome: (outcome) => onOutcome(shiftMs, outcome) }));
  }

  valuesQuery(variable: string): ScanQuery {
    const { filter, emit } = this.#context;
    const value = `CAST(${filter.sqlOf(variable)} AS VARCHAR)`;
    const sql = `SELECT ${value} AS "_value", count(*) FROM logs WHERE ${value} IS NOT NULL GROUP BY 1`;
    const tail = `ORDER BY 2 DESC, 1 LIMIT ${MAX_VALUES + 1}`;
    return {
      sql: () =>
        filter.lacks(variable) ? undefined : withCondition(`${sql} ${tail}`, filter.applied(variable).condition),
      shiftMs: 0,
      async onOutcome(outcome) {
        const all = "table" in outcome ? outcome.table.rows.map(([text]) => String(text)) : [];
        if ("table" in outcome && all.length <= MAX_VALUES) filter.valuesOf.set(variable, all);
        await emit({ type: "values", variable, values: all.slice(0, MAX_VALUES), hasMore: all.length > MAX_VALUES });
      },
    };
  }

  /** The filter does not apply: a version is deployed at the same time for every tenant. */
  markersQuery(field: string): ScanQuery {
    const { filter, frame, emit } = this.#context;
    const { sinceMs, untilMs } = frame.held ?? frame.read;
    const value = `CAST(${filter.sqlOf(field)} AS VARCHAR)`;
    const sql = `SELECT ${value}, min(_time) FROM logs WHERE ${value} IS NOT NULL GROUP BY 1 ORDER BY 2 DESC, 1`;
    return {
      sql: () => (filter.lacks(field) ? undefined : `${sql} LIMIT ${MAX_MARKERS + 1}`),
      shiftMs: 0,
      span: { sinceMs: sinceMs - MARKER_LOOKBACK_BUCKETS * frame.stepMs, untilMs },
      async onOutcome(outcome) {
        // The oldest value replaces no other, even if the logs begin within the range.
        const rows = "table" in outcome ? outcome.table.rows.slice(0, -1).reverse() : [];
        const all = rows.map(([text, time]) => ({ timeMs: msOf(BigInt(time ?? 0)), value: String(text) }));
        const markers = all.filter(({ timeMs }) => timeMs >= frame.read.sinceMs && timeMs < frame.read.untilMs);
        await emit({ type: "markers", markers });
      },
    };
  }

  /** Has neither the filter nor the time range. */
  #sqlOf({ panel: { sql, by, chart }, search }: NumberedPanel, from: string): string {
    const { filter, frame } = this.#context;
    if (sql !== undefined) return expandPanelSql(sql, frame.stepMs);
    const isTotal = chart === "bar" || chart === "table";
    const label = by === undefined ? [] : [labelSql(filter.sqlOf(by), by)];
    const keys = [...(isTotal ? [] : [`${sqlBucket(frame.stepMs / 1000)} AS time`]), ...label];
    const order = isTotal && by !== undefined ? ` ORDER BY 2 DESC, 1 LIMIT ${MAX_ROWS}` : "";
    const counted = `SELECT ${[...keys, "count(*) AS lines"].join(", ")} FROM ${from} GROUP BY ALL${order}`;
    return withCondition(counted, filter.compiler.predicate(search));
  }

  #eventOf({ index, panel, search }: NumberedPanel, answer: Answer, earlier: Answer | undefined): PanelsEvent {
    const { snapshot, filter, frame, compareMs } = this.#context;
    if ([answer, earlier].some((each) => (each?.table.rows.length ?? 0) > MAX_ROWS)) return tooManyRows(index);
    const { terms, ignoredFields } = filter.applied();
    const { notes, stats, table } = answer.result;
    const status = combinedStatus(earlier?.result.status ?? COMPLETE, answer.result.status);
    const { skippedBytes } = stats;
    const allNotes = [...notes, ...filter.compiler.notes(search)];
    return {
      type: "panel",
      index,
      table: chartTable(answer.table),
      ...(earlier && { earlier: { shiftMs: shiftOf(panel, compareMs) ?? 0, table: chartTable(earlier.table) } }),
      shape: panelShape({ panel, search }, answer, frame.stepMs, filter.columnOf(panel.by ?? "")),
      sql: answer.sql,
      range: frame.read,
      inputs: snapshot.names,
      search: terms.reduce((text, term) => withTerm(parseSearch(text), term), search.text),
      skipsLines: panel.sql !== undefined && table.counters.unparsed > 0,
      dropsValues: table.counters.malformedFields > 0,
      ignoredFields,
      coverage: coverageOf({ status, notes: allNotes, skippedBytes, bytes: table.counters.bytes }),
    };
  }
}

const labelSql = (column: string, name: string): string =>
  column === sqlName(name) ? column : `${column} AS ${readableSqlName(name)}`;
