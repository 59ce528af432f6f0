/** The kinds of errors in some logs. A kind is one identity in one service; see series/identity.ts. */

import { getOrCreate } from "../../base/get-or-create.js";
import { groupsOf } from "../../base/group-by.js";
import { sqlString } from "../../base/sql-text.js";
import { msOf } from "../../base/time-units.js";
import { typeOfSignature } from "../../job/exception-columns.js";
import type { Value } from "../../job/result.js";
import { errorLabel } from "../patterns/pattern-text.js";
import { messageTermsOf, type ThrownError, thrownErrorsOf } from "../patterns/thrown-messages.js";
import type { ScanScope } from "../run-named.js";
import type { LogSpan } from "../series/buckets.js";
import type { FieldValue } from "../series/dimensions.js";
import { IDENTITY_SQL, SIGNATURE, UNTRACED_PATTERN } from "../series/identity.js";
import { totalCount } from "../series/statistics.js";
import { THROWN_TEMPLATE_SQL } from "../series/thrown-key.js";
import { hullOf } from "../series/time-windows.js";
import { MAX_KINDS, type Timeline, textOf } from "../series/timeline.js";
import type { Services, Writer } from "./services.js";

/** The writer is that of the first error. */
export interface ErrorKind extends Writer, LogSpan {
  /** The identity: the signature of an exception, or else the pattern of the message. */
  readonly pattern: string;
  /** The type of the root cause, if the errors have a stack trace. */
  readonly exception: string | undefined;
  /** The start of the first message, and that of its exception. */
  readonly message: string;
  readonly count: number;
  /** Set if the kind has only one of the messages of a signature. `pattern` then names both. */
  readonly error?: ThrownError;
}

export const kindKey = ({ service, pattern }: Pick<ErrorKind, "service" | "pattern">): string =>
  `${service}\n${pattern}`;

/** The pattern of a request has only its method and status. */
export const isRequestPattern = (pattern: string): boolean => pattern.includes("<path>");

/** SQL text cannot express invalid UTF-8, which a result shows as U+FFFD. */
export const isExpressible = (pattern: string): boolean => !/[\0\uFFFD]/.test(pattern);

export const patternsSql = (patterns: Iterable<string>, { sql } = { sql: IDENTITY_SQL }): string =>
  `${sql} IN (${[...patterns].filter(isExpressible).map(sqlString).join(", ") || "''"})`;

/** Returns the value that selects the errors of a kind, in every service. */
export function valueOfKind({ pattern, exception, error }: ErrorKind): FieldValue {
  if (error === undefined) return { dimension: exception === undefined ? UNTRACED_PATTERN : SIGNATURE, value: pattern };
  const dimension = {
    field: UNTRACED_PATTERN.field,
    sql: `(${SIGNATURE.sql} || ': ' || ${THROWN_TEMPLATE_SQL})`,
    search: () => [SIGNATURE.search(error.signature), ...messageTermsOf(error)].join(" "),
  };
  return { dimension, value: pattern };
}

/** Returns the kinds in the order in which they appeared. */
export const errorKindsOf = ({ kinds = [] }: Timeline, services: Services): readonly ErrorKind[] =>
  combined(kinds.map((row) => kindOfRow(row, services)));

/** Returns a kind for each message that a signature gained after its first. Messages that differ only in a name are omitted. */
export function laterMessagesOf({ kinds = [] }: Timeline, services: Services): readonly ErrorKind[] {
  const errors = thrownErrorsOf(kinds.flatMap((row) => textOf(row[9]) ?? []));
  const firstErrors = new Map<string, ThrownError>();
  const parts = kinds.flatMap((row): ErrorKind | [] => {
    const error = errors.get(textOf(row[9]) ?? "");
    if (error === undefined) return [];
    const kind = kindOfRow(row, services);
    const isFirst = getOrCreate(firstErrors, kindKey(kind), () => error) === error;
    if (isFirst || !error.template || error.keys.length > 1) return [];
    return { ...kind, pattern: errorLabel(error.signature, error.template), error };
  });
  return combined(parts);
}

/** Returns the files and the period that have the errors of a kind, in every service. Returns undefined if the kinds are incomplete. */
export function scopeOfKind({ pattern, error }: ErrorKind, { kinds = [] }: Timeline): ScanScope | undefined {
  const rows = kinds.filter((row) => row[3] === (error?.signature ?? pattern));
  if (rows.length === 0 || kinds.length >= MAX_KINDS) return undefined;
  const spans = rows.map((row) => ({ fromMs: Math.floor(msOf(row[5])), untilMs: Math.floor(msOf(row[6])) + 1 }));
  return { ...hullOf(spans), files: [...new Set(rows.map(([file]) => String(file)))] };
}

function kindOfRow(row: readonly Value[], services: Services): ErrorKind {
  const [identity, count, first, last, text, thrown] = row.slice(3);
  const pattern = String(identity);
  const exception = textOf(thrown) === null ? undefined : typeOfSignature(pattern);
  const message = [text, thrown].filter(Boolean).join(": ");
  const times = { firstMs: msOf(first), lastMs: msOf(last) };
  return { ...services.writerOf(row), pattern, exception, message, count: Number(count), ...times };
}

function combined(parts: readonly ErrorKind[]): readonly ErrorKind[] {
  return groupsOf(parts, kindKey).map((own) => ({
    ...own[0],
    count: totalCount(own),
    lastMs: Math.max(...own.map(({ lastMs }) => lastMs)),
  }));
}
