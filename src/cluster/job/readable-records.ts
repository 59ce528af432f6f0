/**
 * Caches decoded records. Finished jobs are kept in encoded form, and clients tend to request the same one repeatedly.
 */

import type { JobRecord } from "./job-record.js";
import { unpacked } from "./record-codec.js";

/** Size limit of the cache. */
const MAX_READABLE = 16;

export class ReadableRecords {
  readonly #readable = new Map<JobRecord, JobRecord>();

  /** Returns the decoded form of a record. */
  read(kept: JobRecord): JobRecord {
    const known = this.#readable.get(kept);
    if (known !== undefined) return known;
    const record = unpacked(kept);
    if (record === kept) return record;
    if (this.#readable.size >= MAX_READABLE) this.#readable.clear();
    this.#readable.set(kept, record);
    return record;
  }
}
