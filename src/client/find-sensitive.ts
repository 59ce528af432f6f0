/** Finds the files that have secrets or personal data, for `logmr secrets`. No query returns a value. */

import { compare } from "../base/compare.js";
import { kindsOfMask, MASK_KINDS } from "../job/masks.js";
import { type Analyzed, analyzeLogs } from "./analyze-logs.js";
import type { ClientOptions, TimeRange } from "./query-client.js";

export interface SensitiveFinding {
  readonly file: string;
  /** Null for local files and shared sources. */
  readonly node: string | null;
  /** The kind of mask that hides the values. */
  readonly kind: string;
  /** The number of records that have such a value. */
  readonly count: number;
  /** The `_offset` of the first of them. */
  readonly firstOffset: number;
}

const SQL = "SELECT _file, _node, sensitive_kinds(_raw), count(*), min(_offset) FROM records() GROUP BY 1, 2, 3";

const rankOf = ({ kind }: SensitiveFinding): number => (MASK_KINDS as readonly string[]).indexOf(kind);

/** Returns the findings ordered by kind, file and node. Throws what a query throws. */
export const findSensitive = (
  options: ClientOptions,
  times: TimeRange,
): Promise<Analyzed<readonly SensitiveFinding[]>> =>
  analyzeLogs(options, { title: "secrets", seeks: false }, async (run, { snapshot }) => {
    const findings = new Map<string, SensitiveFinding>();
    for (const [path, node, kinds, count, offset] of (await run({ ...times, sql: SQL })).table.rows) {
      for (const kind of kindsOfMask(String(kinds ?? ""))) {
        const key = JSON.stringify([path, node, kind]);
        const known = findings.get(key);
        findings.set(key, {
          file: snapshot.nameOfFile(String(path)),
          node: typeof node === "string" ? node : null,
          kind,
          count: (known?.count ?? 0) + Number(count),
          firstOffset: Math.min(known?.firstOffset ?? Number.POSITIVE_INFINITY, Number(offset)),
        });
      }
    }
    return [...findings.values()].sort(
      (left, right) =>
        rankOf(left) - rankOf(right) || compare(left.file, right.file) || compare(left.node ?? "", right.node ?? ""),
    );
  });
