/**
 * Fuses consecutive operations of a field program into single kernel calls, because a pass over the lines costs about
 * as much as a typical operation. Fusion changes neither the results nor the failure counts.
 */

import type { FieldOperation } from "../model/format.js";
import type { Operation } from "./field-context.js";

/** Up to four fields that end at the same character. The last may have a two-character delimiter. */
export interface FusedDelimited {
  readonly kind: "delimited";
  readonly fields: readonly (string | null)[];
  readonly first: string;
  /** The second character of the last field's delimiter, or an empty string. */
  readonly second: string;
}

/** An operation followed by a literal of up to 8 characters. */
export interface Suffixed {
  readonly kind: "suffixed";
  readonly operation: Operation<"quoted" | "clf-time">;
  readonly suffix: string;
}

/** The required part of an access log line: three space-delimited fields, then `[time] "request" status bytes`. */
export interface AccessLine {
  readonly kind: "access-line";
  /** The field for an optional virtual host among the leading fields, if the format allows one. */
  readonly host?: string;
  readonly fields: readonly (string | null)[];
  readonly time: string;
  readonly request: string | null;
  readonly status: string;
  readonly bytes: string;
}

export type FusedOperation =
  | Exclude<FieldOperation, { kind: "quoted" | "clf-time" }>
  | FusedDelimited
  | Suffixed
  | AccessLine;

/** Maximum number of fields that `takeDelimited` handles in one call. */
export const MAX_FUSED_FIELDS = 4;

export function fuseOperations(operations: readonly FieldOperation[], areOptional: boolean): readonly FusedOperation[] {
  const fused: FusedOperation[] = [];
  for (const operation of operations) {
    const last = fused.at(-1);
    const extended = areOptional ? undefined : extendDelimited(last, operation);
    if (extended !== undefined) {
      fused[fused.length - 1] = extended;
    } else if (last?.kind === "suffixed" && last.suffix === "" && operation.kind === "literal") {
      fused[fused.length - 1] = { ...last, suffix: operation.text };
    } else {
      fused.push(startOf(operation, areOptional));
    }
  }
  return areOptional ? fused : fuseAccessLine(fused);
}

const ACCESS_FIELDS = 3;
const ACCESS_OPERATIONS = 5;

function fuseAccessLine(operations: readonly FusedOperation[]): readonly FusedOperation[] {
  for (const index of operations.keys()) {
    const lines = accessLineOf(operations.slice(index, index + ACCESS_OPERATIONS));
    if (lines !== undefined) return operations.toSpliced(index, ACCESS_OPERATIONS, ...lines);
  }
  return operations;
}

/** Fuses an access log line. Extra leading fields remain a separate operation before it. */
function accessLineOf([fields, time, request, status, bytes]: readonly FusedOperation[]):
  | readonly FusedOperation[]
  | undefined {
  if (fields?.kind !== "access-head" && !isLineStart(fields)) return undefined;
  if (time?.kind !== "suffixed" || time.operation.kind !== "clf-time" || time.suffix !== "] ") return undefined;
  if (request?.kind !== "suffixed" || request.operation.kind !== "quoted" || request.suffix !== " ") return undefined;
  if (status?.kind !== "integer" || status.delimiter !== " " || status.mayEnd) return undefined;
  if (bytes?.kind !== "integer" || bytes.delimiter !== " " || !bytes.mayEnd) return undefined;
  const common = {
    kind: "access-line",
    time: time.operation.field,
    request: request.operation.field,
    status: status.field,
    bytes: bytes.field,
  } as const;
  if (fields.kind === "access-head") {
    return [{ ...common, host: fields.host, fields: [fields.client, null, fields.user] }];
  }
  const before = fields.fields.slice(0, -ACCESS_FIELDS);
  const line: AccessLine = { ...common, fields: fields.fields.slice(-ACCESS_FIELDS) };
  return before.length === 0 ? [line] : [{ ...fields, fields: before, second: "" }, line];
}

const isLineStart = (operation: FusedOperation | undefined): operation is FusedDelimited =>
  operation?.kind === "delimited" &&
  operation.first === " " &&
  operation.second === "[" &&
  operation.fields.length >= ACCESS_FIELDS;

function startOf(operation: FieldOperation, isOptional: boolean): FusedOperation {
  if (operation.kind === "quoted" || operation.kind === "clf-time") return { kind: "suffixed", operation, suffix: "" };
  if (operation.kind !== "until" || isOptional || !isShort(operation)) return operation;
  const [first = "", second = ""] = operation.delimiter;
  return { kind: "delimited", fields: [operation.field], first, second };
}

function extendDelimited(last: FusedOperation | undefined, operation: FieldOperation): FusedDelimited | undefined {
  if (last?.kind !== "delimited" || last.second !== "" || last.fields.length === MAX_FUSED_FIELDS) return undefined;
  if (operation.kind !== "until" || !isShort(operation) || operation.delimiter[0] !== last.first) return undefined;
  return { ...last, fields: [...last.fields, operation.field], second: operation.delimiter[1] ?? "" };
}

const isShort = ({ delimiter, mayEnd }: Operation<"until">): boolean => mayEnd !== true && delimiter.length <= 2;
