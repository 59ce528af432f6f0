/** The values of a node's metrics from logs, within the limits on their cardinality. */

import { DAY_MS } from "../../base/time-units.js";
import { addTo, type MetricCounts, OVERFLOW } from "../../tail/metric-query.js";
import type { MetricDefinition } from "./metrics-file.js";

/** Per metric, apart from the overflow. */
const MAX_LABEL_SETS = 1_000;
/** Per node. */
const MAX_SERIES = 20_000;
const IDLE_MS = DAY_MS;

interface LabelSet {
  /** See `MetricCounts.series`. */
  readonly totals: number[];
  /** When it last counted a record, in Unix milliseconds. */
  usedMs: number;
}

export interface MetricValues extends Omit<MetricCounts, "series"> {
  readonly definition: MetricDefinition;
  readonly series: Map<string, LabelSet>;
}

/** Can be stored as JSON. */
export type SavedValues = Omit<MetricValues, "series"> & { readonly series: readonly [string, LabelSet][] };

/** Equal for the definitions that count the same. */
export const identityOf = ({ name, inputs, search, labels, value, buckets }: MetricDefinition): string =>
  JSON.stringify([name, inputs, search, labels, value, buckets]);

/** A histogram also has a sum, a count and an infinite bucket. */
const seriesPerSet = ({ buckets }: MetricDefinition): number => (buckets === undefined ? 1 : buckets.length + 3);

const labelSetsOf = ({ series }: MetricValues): number => series.size - Number(series.has(OVERFLOW));

export class SeriesTable {
  #byName: ReadonlyMap<string, MetricValues>;

  constructor(saved: readonly SavedValues[] = []) {
    this.#byName = new Map(saved.map((one) => [one.definition.name, { ...one, series: new Map(one.series) }]));
  }

  get metrics(): readonly MetricValues[] {
    return [...this.#byName.values()];
  }

  get saved(): readonly SavedValues[] {
    return this.metrics.map((one) => ({ ...one, series: [...one.series] }));
  }

  /** Replaces the definitions. A new or changed one starts at zero. */
  define(definitions: readonly MetricDefinition[]): void {
    const valuesOf = (definition: MetricDefinition): MetricValues => {
      const old = this.#byName.get(definition.name);
      if (old !== undefined && identityOf(old.definition) === identityOf(definition)) return { ...old, definition };
      // `rate` misses the event that creates a series.
      const series = new Map<string, LabelSet>(definition.labels.length === 0 ? [["", { totals: [], usedMs: 0 }]] : []);
      return { definition, series, skipped: 0, unparsed: 0, gaps: 0 };
    };
    this.#byName = new Map(definitions.map((definition) => [definition.name, valuesOf(definition)]));
  }

  /** `nowMs` is a Unix time. */
  add(name: string, { series, skipped = 0, unparsed = 0, gaps = 0 }: Partial<MetricCounts>, nowMs: number): void {
    const metric = this.#byName.get(name);
    if (metric === undefined) return;
    metric.skipped += skipped;
    metric.unparsed += unparsed;
    metric.gaps += gaps;
    // Each metric always has room for its overflow.
    const used = this.metrics.reduce((sum, one) => sum + (labelSetsOf(one) + 1) * seriesPerSet(one.definition), 0);
    const limit = Math.min(
      MAX_LABEL_SETS,
      labelSetsOf(metric) + Math.floor((MAX_SERIES - used) / seriesPerSet(metric.definition)),
    );
    for (const [labels, added] of series ?? []) {
      const key = metric.series.has(labels) || labelSetsOf(metric) < limit ? labels : OVERFLOW;
      const set = metric.series.get(key) ?? { totals: [], usedMs: nowMs };
      addTo(set.totals, added);
      set.usedMs = nowMs;
      metric.series.set(key, set);
    }
  }

  /** Removes the label sets that have been idle for a day. */
  expire(nowMs: number): void {
    for (const { series } of this.metrics.filter(({ definition }) => definition.labels.length > 0))
      for (const [key, { usedMs }] of series) if (nowMs - usedMs >= IDLE_MS) series.delete(key);
  }
}
