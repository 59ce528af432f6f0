/** The kinds of errors in some logs. A kind is one identity in one service; see series/identity.ts. */

import { groupBy } from "../../base/group-by.js";
import { sqlString } from "../../base/sql-text.js";
import { msOf } from "../../base/time-units.js";
import { typeOfSignature } from "../../job/exception-columns.js";
import type { LogSpan } from "../series/buckets.js";
import type { FieldValue } from "../series/dimensions.js";
import { type Identity, SIGNATURE } from "../series/identity.js";
import { sum } from "../series/statistics.js";
import { type Timeline, textOf } from "../series/timeline.js";
import type { Services, Writer } from "./services.js";

/** The writer and the message are those of the first error. */
export interface ErrorKind extends Writer, LogSpan {
  /** The identity: the signature of an exception, or else the pattern of the message. */
  readonly pattern: string;
  /** The type of the root cause, if the errors have a stack trace. */
  readonly exception: string | undefined;
  /** The root cause, as in `KeyError: 'currency'`, or else the first line of the record's message. */
  readonly message: string;
  readonly count: number;
}

export const kindKey = ({ service, pattern }: Pick<ErrorKind, "service" | "pattern">): string =>
  `${service}\n${pattern}`;

/** The pattern of a request has only its method and status. */
export const isRequestPattern = (pattern: string): boolean => pattern.includes("<path>");

/** SQL text cannot express invalid UTF-8, which a result shows as U+FFFD. */
export const isExpressible = (pattern: string): boolean => !/[\0\uFFFD]/.test(pattern);

export const patternsSql = (patterns: Iterable<string>, { sql }: Identity): string =>
  `${sql} IN (${[...patterns].filter(isExpressible).map(sqlString).join(", ") || "''"})`;

/** Returns the value that selects the errors of a kind, in every service. */
export const valueOfKind = ({ pattern, exception }: ErrorKind, { ofMessages }: Identity): FieldValue => ({
  dimension: exception === undefined ? ofMessages : SIGNATURE,
  value: pattern,
});

/** Returns the kinds in the order in which they appeared. */
export function errorKindsOf({ kinds }: Timeline, services: Services): readonly ErrorKind[] {
  const parts = (kinds ?? []).map((row): ErrorKind => {
    const [identity, count, first, last, text, thrownText] = row.slice(3);
    const [pattern, thrown] = [String(identity), textOf(thrownText)];
    const exception = thrown === null ? undefined : typeOfSignature(pattern);
    const [line = ""] = String(text).split("\n", 1);
    const message = exception === undefined ? line.trim() : [exception, thrown].filter(Boolean).join(": ");
    const times = { firstMs: msOf(first), lastMs: msOf(last) };
    return { ...services.writerOf(row), pattern, exception, message, count: Number(count), ...times };
  });
  return [...groupBy(parts, kindKey).values()].map((own) => ({
    ...own[0],
    count: sum(own.map(({ count }) => count)),
    lastMs: Math.max(...own.map(({ lastMs }) => lastMs)),
  }));
}
