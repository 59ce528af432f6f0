/** Limits how often one restricted node can make a query start over. It could otherwise widen one more column with each scan. */

import { BoundedMap } from "../../../../base/bounded-map.js";
import { digestOf } from "../../../../base/digest.js";
import type { Digest } from "../../../../base/ids.js";
import type { Finding } from "../../../../job/findings.js";

/** A scan reports all misfits at once, so each subquery needs only one or two more. */
const MAX_RESCANS = 32;
const MAX_QUERIES = 4_096;

export class Rescans {
  /** Only queries with findings have an entry. */
  readonly #reports = new BoundedMap<string, Set<Digest>>(MAX_QUERIES);
  /** The spans of one scan count once. */
  readonly #counted = new WeakMap<object, Set<string>>();

  /** `key` identifies the query and the node, and `scan` is the plan of one scan. Returns false beyond the limit. */
  allows(key: string, scan: object, findings: readonly Finding[]): boolean {
    const counted = this.#counted.get(scan) ?? new Set();
    if (findings.length === 0 || counted.has(key)) return true;
    const reports = this.#reports.get(key) ?? new Set();
    const report = digestOf(JSON.stringify(findings.map(({ field, tokenClass }) => [field, tokenClass])));
    // Types only become wider, so repeated findings soon change nothing.
    if (reports.has(report)) return true;
    if (reports.size >= MAX_RESCANS) return false;
    this.#reports.set(key, reports.add(report));
    this.#counted.set(scan, counted.add(key));
    return true;
  }
}
