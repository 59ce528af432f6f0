/** Reads the records of a result in batches whose size in memory is bounded, however long the records are. */

import { type LogRecord, recordOf } from "../../engine/front/search.js";
import type { Value } from "../../job/result.js";

const OVERHEAD_BYTES = 256;
/** Records without a timestamp are placed in batches of this size. */
const TIMELESS_BATCH_BYTES = 6 * 1024 * 1024;

/** Estimates the size of a record in memory. */
export const bytesOf = ({ raw, message }: LogRecord): number => OVERHEAD_BYTES + raw.length + message.length;

/** A batch ends with the item that makes it reach `maxBytes`. */
export function* batchesOf<Item>(
  items: Iterable<Item>,
  recordIn: (item: Item) => LogRecord,
  maxBytes: number,
): Iterable<Item[]> {
  let [batch, bytes]: [Item[], number] = [[], 0];
  for (const item of items) {
    batch.push(item);
    bytes += bytesOf(recordIn(item));
    if (bytes < maxBytes) continue;
    yield batch;
    [batch, bytes] = [[], 0];
  }
  if (batch.length > 0) yield batch;
}

/** Reads rows in which the records without a timestamp come first. */
export class RecordReader {
  readonly #rows: Iterator<readonly Value[]>;
  /** The first record that has not been returned. */
  next: LogRecord | undefined;

  constructor(rows: Iterable<readonly Value[]>) {
    this.#rows = rows[Symbol.iterator]();
    this.#advance();
  }

  /** Consumes records for as long as they satisfy a condition. */
  *takeWhile(condition: (record: LogRecord) => boolean): Iterable<LogRecord> {
    for (let record = this.next; record !== undefined && condition(record); record = this.next) {
      this.#advance();
      yield record;
    }
  }

  /** Consumes the records without a timestamp. */
  timelessBatches(): Iterable<LogRecord[]> {
    const timeless = this.takeWhile(({ time }) => time === null);
    return batchesOf(timeless, (record) => record, TIMELESS_BATCH_BYTES);
  }

  #advance(): void {
    const row = this.#rows.next();
    this.next = row.done === true ? undefined : recordOf(row.value);
  }
}
