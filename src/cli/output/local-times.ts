/** Shows times to people in their own zone. */

import { clockText } from "../../client/clock-text.js";
import { valuesOfBatch, withStrings } from "../../engine/front/output.js";
import { offsetsOf, timeZoneNamed, zonedText } from "../../engine/front/time.js";
import type { ColumnBatch, LazyResultTable, Value } from "../../job/result.js";
import type { OutputFormat } from "./print-table.js";

const offsetsIn = (zone: string | undefined) => offsetsOf((zone && timeZoneNamed(zone)?.rules) || "0:0");

/** Turns a time in ISO 8601 into `2026-03-02 10:15:30` in a zone. Undefined means UTC. */
export const localTimeText = (iso: string, zone: string | undefined): string =>
  clockText(BigInt(Date.parse(iso)) * 1000n, zone);

/** For the formats that people read, turns timestamps into text with the offset of a zone, as `--tz` does. */
export function withLocalTimes(
  table: LazyResultTable,
  format: OutputFormat,
  zone: string | undefined,
): LazyResultTable {
  const isTime = table.columns.map(({ type }) => type === "timestamp");
  if (zone === undefined || (format !== "table" && format !== "markdown") || !isTime.includes(true)) return table;
  const offsets = offsetsIn(zone);
  const shown = (value: Value, column: number): Value =>
    isTime[column] && typeof value === "bigint" ? zonedText(offsets, value) : value;
  const { rows } = table;
  function* shownBatches(): Iterable<ColumnBatch> {
    for (let batch of rows.batches?.() ?? []) {
      for (const [index, column] of batch.columns.entries()) {
        if (!isTime[index]) continue;
        const [times = []] = valuesOfBatch({ length: batch.length, columns: [column], texts: Buffer.alloc(0) });
        const texts = times.map((time) => (typeof time === "bigint" ? zonedText(offsets, time) : null));
        batch = withStrings(batch, index, texts);
      }
      yield batch;
    }
  }
  return {
    get counters() {
      return table.counters;
    },
    columns: table.columns.map((column, index) => (isTime[index] ? { ...column, type: "string" } : column)),
    rows: {
      get length() {
        return rows.length;
      },
      ...(rows.batches && { batches: shownBatches }),
      *[Symbol.iterator]() {
        for (const row of rows) yield row.map(shown);
      },
    },
  };
}
