/** Applies the operations of a field program to one line, one at a time, and reports where their tokens are. */

import { type Scratch, withText } from "../../batches/scratch.js";
import { FAILED_CURSOR, VECTOR } from "../../kernels/layout.js";
import type { FieldOperation } from "../model/format.js";
import { FieldContext } from "../steps/field-context.js";
import { fuseOperations } from "../steps/fused-operations.js";
import { operationSteps } from "../steps/operation-steps.js";

/** An operation that reads the line itself, and at most a few tokens of it. */
export type TokenOperation = Exclude<
  FieldOperation,
  { kind: "json" | "logfmt" | "csv" | "pattern" | "enter" | "joined" | "same-directive" }
>;

/** The offsets of a token in its line, without quotes or brackets. */
export interface TokenSpan {
  readonly start: number;
  readonly end: number;
  /** Set for `-`. */
  readonly isNull: boolean;
}

export interface Taken {
  /** The offset after the operation. */
  readonly next: number;
  /** The text that the operation has read, if any. An `access-head` has three: the host, the client and the user. */
  readonly tokens: readonly (TokenSpan | undefined)[];
}

/** Applies an operation at an offset. Returns undefined if it fails. */
export type TakeOperation = (operation: TokenOperation, cursor: number) => Taken | undefined;

const HEAD_NAMES = { host: "host", client: "client", user: "user" } as const;
const NO_KEYS = {
  operation: undefined,
  keys: new Set<string>(),
  spelled: new Set<string>(),
  isMixed: false,
  readsSingleQuotes: false,
};

/** Returns the step of an operation, and the string columns that it fills. */
function compile({ row }: Scratch, operation: TokenOperation) {
  const names = operation.kind === "access-head" ? Object.values(HEAD_NAMES) : ["token"];
  const named = { ...operation, ...HEAD_NAMES, field: "token" };
  const context = new FieldContext(row, new Set(names), 0, NO_KEYS);
  const steps = fuseOperations([named], false).map((one) => operationSteps(context, one, () => "string", false));
  const columns = names.flatMap((name) => context.columns.get(name) ?? []);
  return { take: steps[0]?.take, columns: columns.filter(({ type }) => type === "string") };
}

/** Calls `use` with a function that is valid until `use` returns. A string must be Latin-1. */
export function withOperations<Result>(line: Uint8Array | string, use: (take: TakeOperation) => Result): Result {
  return withText(line, 0, (scratch, origin, lineEnd) =>
    use((operation, cursor) => {
      const { take, columns } = scratch.cached(operation, "step", () => compile(scratch, operation));
      const { lines } = scratch.row;
      const word = (address: number): number => scratch.memory.view.getUint32(address, true);
      scratch.memory.view.setUint32(lines, origin + cursor, true);
      scratch.memory.view.setUint32(lines + 4, lineEnd, true);
      take?.(1);
      if (word(lines) === FAILED_CURSOR) return undefined;
      const tokens = columns.map(({ vector }) => {
        const span = word(vector + VECTOR.values);
        const [start, length] = [word(span) - origin, word(span + 4)];
        const isNull = scratch.memory.bytes[word(vector + VECTOR.nulls)] !== 0;
        return isNull && length === 0 ? undefined : { start, end: start + length, isNull };
      });
      return { next: word(lines) - origin, tokens };
    }),
  );
}
