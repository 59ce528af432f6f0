/** Decides from its statistics whether a row group can be skipped. That must change neither the result nor its findings. */

import type { Column } from "../batches/batch.js";
import { isSilent } from "../operators/conditions.js";
import type { BatchProgram } from "../pipeline/batch-program.js";
import type { Expression } from "../plan.js";
import { ANY_TIME, type TimeSpan } from "../plan-time.js";
import { type CellBinding, timeUnitsOf } from "./cell-bindings.js";
import type { ColumnBounds, RowGroupCells } from "./columnar-file.js";

type Bounds = Pick<ColumnBounds, "min" | "max">;

/** Returns the bounds of a field. Returns undefined if one of its values may fail to convert. */
function boundsOfField({ target, source, index, required }: CellBinding, group: RowGroupCells): Bounds | undefined {
  if (required.some((column) => group.boundsOf(column).mayHaveNulls)) return undefined;
  const bounds = group.boundsOf(index);
  const { min, max } = bounds;
  // Infinity widens the type. Writers disagree about NaN and signed zeros, so filters never use these bounds.
  if (target.type === "f64") return Number.isFinite(min) && Number.isFinite(max) ? {} : undefined;
  if (target.type !== "timestamp") return bounds;
  if (typeof min !== "bigint" || typeof max !== "bigint") return undefined;
  const unit = timeUnitsOf(source).find(({ least, limit }) => least <= min && max < limit);
  if (unit === undefined) return undefined;
  const nanosPerTick = 10n ** BigInt(unit.exponent + 3);
  return { min: (min * nanosPerTick) / 1000n, max: (max * nanosPerTick) / 1000n };
}

/** Returns limits on a timestamp field in a row group, in microseconds. */
export function timesOf(time: Column, bindings: readonly CellBinding[], group: RowGroupCells): TimeSpan {
  const binding = bindings.find(({ target }) => target === time);
  const { min, max } = (binding && boundsOfField(binding, group)) ?? {};
  return typeof min === "bigint" && typeof max === "bigint" ? { min, max } : ANY_TIME;
}

/** Whether a comparison with `literal` is false for all values within the bounds. */
function isNever(comparison: string, { min, max }: Bounds, literal: Expression): boolean {
  if (literal.kind !== "literal" || literal.value === null) return false;
  const isEquality = comparison === "eq" || comparison === "in";
  if (typeof min === "string" && typeof max === "string") {
    const text = String(literal.value);
    // Writers agree only on the order of ASCII. Binary values are read as hexadecimal.
    return isEquality && /^(?!0x)[ -~]*$/.test(text) && (text < min || text.slice(0, max.length) > max);
  }
  if (typeof min !== "bigint" || typeof max !== "bigint") return false;
  const value = BigInt(literal.value);
  if (isEquality) return value < min || value > max;
  return { lt: min >= value, le: min > value, gt: max <= value, ge: max < value }[comparison] === true;
}

const COMPARISONS: ReadonlySet<string> = new Set(["eq", "in", "lt", "le", "gt", "ge"]);

export function isExcluded(program: BatchProgram, bindings: readonly CellBinding[], group: RowGroupCells): boolean {
  const { plans, fields } = program.parts;
  const known = new Map<Column | undefined, Bounds | undefined>(
    bindings.map((one) => [one.target, boundsOfField(one, group)]),
  );
  if ([...known.values()].includes(undefined)) return false;
  const rejectsAll = (condition: Expression): boolean => {
    if (condition.kind !== "call") return false;
    if (condition.function === "and") return condition.arguments.some(rejectsAll);
    if (condition.function === "or") return condition.arguments.every(rejectsAll);
    const [field, ...operands] = condition.arguments;
    if (field?.kind !== "field" || !COMPARISONS.has(condition.function)) return false;
    const column = fields.find(field.name);
    const bounds = column?.type === field.type ? known.get(column) : undefined;
    return (
      bounds !== undefined &&
      operands.every((one) => one.type === field.type && isNever(condition.function, bounds, one))
    );
  };
  return plans.every(({ filter }) => filter !== null && isSilent(filter) && rejectsAll(filter));
}
