/** Finds the files that have secrets or personal data, for `logmr secrets`. No query returns a value. */

import { compare } from "../base/compare.js";
import { sqlName, sqlString } from "../base/sql-text.js";
import { columnTestOf, keyOfColumn } from "../engine/front/masking.js";
import { EXCEPTION_COLUMNS } from "../job/exception-columns.js";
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

const SECRETS = { layers: ["secrets"] };

/** A mask turns the digits of a number into ones. */
const textOf = (column: string): string => `regexp_replace(CAST(${sqlName(column)} AS VARCHAR), '^-?[1.,]+$', '')`;

/** The text of a CSV record lacks the names of its columns, so those that may hold a secret are appended as pairs. */
function sqlFor(fields: ReadonlySet<string>): string {
  const names = [...fields];
  const pairs = names.flatMap((name, at) => {
    // The signature of an exception is named like a secret, but is derived from the text.
    if (name === EXCEPTION_COLUMNS.signature || columnTestOf([name], SECRETS) === undefined) return [];
    const isIndirect = name.toLowerCase() === "value";
    const key = isIndirect ? `CAST(${sqlName(names[at - 1] ?? name)} AS VARCHAR)` : sqlString(keyOfColumn(name));
    return `chr(10) || ${key} || '=' || ${textOf(name)}`;
  });
  const text = pairs.length === 0 ? "_raw" : `concat(_raw, ${pairs.join(", ")})`;
  return `SELECT _file, _node, sensitive_kinds(${text}), count(*), min(_offset) FROM records() GROUP BY 1, 2, 3`;
}

const rankOf = ({ kind }: SensitiveFinding): number => (MASK_KINDS as readonly string[]).indexOf(kind);

/** Returns the findings ordered by kind, file and node. Throws what a query throws. */
export const findSensitive = (
  options: ClientOptions,
  times: TimeRange,
): Promise<Analyzed<readonly SensitiveFinding[]>> =>
  analyzeLogs(options, { title: "secrets", seeks: false }, async (run, { snapshot }) => {
    const findings = new Map<string, SensitiveFinding>();
    for (const [path, node, kinds, count, offset] of (await run({ ...times, sql: sqlFor(snapshot.fields) })).table
      .rows) {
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
