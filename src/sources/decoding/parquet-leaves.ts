/** Describes the flat columns of Parquet that the kernels decode, and which of their statistics can be trusted. */

import type { ColumnMetaData, SchemaElement, SchemaTree } from "hyparquet";
import type { ColumnBounds, TypedColumn } from "../../engine/front/bytes.js";
import { annotationOf, encoderOf, FRACTION_DIGITS } from "./parquet-schema.js";
import { TIME_PARSERS, timestampFormatter } from "./parquet-values.js";

export interface Leaf extends TypedColumn {
  readonly storedType: string;
  /** The size of a plain value, or 0 for a byte array. */
  readonly bits: number;
  readonly isOptional: boolean;
  /** Prints the cell at an address. */
  jsonOf(memory: Buffer, cell: number): string;
}

/** `read` returns a cell as the library would. */
type CellType = Pick<TypedColumn, "type"> & { readonly digits?: number; read(memory: Buffer, cell: number): unknown };

const BITS: Readonly<Record<string, number>> = {
  BOOLEAN: 1,
  INT32: 32,
  FLOAT: 32,
  INT64: 64,
  DOUBLE: 64,
  BYTE_ARRAY: 0,
};

const integerAt = (memory: Buffer, cell: number): bigint => memory.readBigInt64LE(cell);
const bytesAt = (memory: Buffer, cell: number): Buffer =>
  memory.subarray(memory.readUInt32LE(cell), memory.readUInt32LE(cell) + memory.readUInt32LE(cell + 4));

function integerTypeOf(element: SchemaElement): CellType | undefined {
  const { type, logical_type: logical } = element;
  const annotation = annotationOf(element);
  const unit = logical?.type === "TIMESTAMP" ? logical.unit : undefined;
  if (type === "INT64" && annotation.startsWith("TIMESTAMP")) {
    const digits =
      FRACTION_DIGITS[
        annotation === "TIMESTAMP" && unit ? unit : annotation === "TIMESTAMP_MILLIS" ? "MILLIS" : "MICROS"
      ];
    const format = timestampFormatter(digits);
    return { type: "timestamp", digits, read: (memory, cell) => format(integerAt(memory, cell)) };
  }
  if (unit !== undefined) return undefined;
  if (type === "INT32" && annotation === "DATE")
    return { type: undefined, read: (memory, cell) => TIME_PARSERS.dateFromDays?.(memory.readInt32LE(cell)) };
  if (/^(?:DECIMAL|TIME|TIME_\w+)$/.test(annotation)) return { type: undefined, read: integerAt };
  if (type === "INT32" && annotation === "UINT_32")
    return { type: undefined, read: (memory, cell) => memory.readUInt32LE(cell) };
  if (type === "INT64" && annotation === "UINT_64")
    return { type: undefined, read: (memory, cell) => memory.readBigUInt64LE(cell) };
  const fits = logical === undefined || (logical.type === "INTEGER" && (logical.isSigned || logical.bitWidth < 32));
  return fits && /^(?:|INTEGER|INT_\d+|UINT_8|UINT_16)$/.test(annotation)
    ? { type: "i64", read: integerAt }
    : undefined;
}

function cellTypeOf(element: SchemaElement): CellType | undefined {
  const { type, logical_type: logical } = element;
  const annotation = annotationOf(element);
  if (type === "INT32" || type === "INT64") return integerTypeOf(element);
  if (type === "BYTE_ARRAY") {
    if (annotation === "STRING" || (annotation === "UTF8" && logical?.type !== "UUID"))
      return { type: "string", read: (memory, cell) => bytesAt(memory, cell).toString() };
    return annotation === "" || annotation === "ENUM" ? { type: "string", read: bytesAt } : undefined;
  }
  if (annotation !== "") return undefined;
  if (type === "DOUBLE") return { type: "f64", read: (memory, cell) => memory.readDoubleLE(cell) };
  if (type === "FLOAT") return { type: undefined, read: (memory, cell) => memory.readFloatLE(cell) };
  return type === "BOOLEAN" ? { type: "bool", read: (memory, cell) => memory[cell] === 1 } : undefined;
}

/** Returns undefined if only the library can decode a top-level field. */
export function leafOf(field: SchemaTree): Leaf | undefined {
  const { name, type = "", repetition_type: repetition } = field.element;
  const [cellType, bits] = [cellTypeOf(field.element), BITS[type]];
  if (cellType === undefined || bits === undefined || field.children.length > 0) return undefined;
  if (repetition !== "OPTIONAL" && repetition !== "REQUIRED") return undefined;
  const encode = encoderOf(field);
  const jsonOf: Leaf["jsonOf"] = (memory, cell) => encode(cellType.read(memory, cell));
  return {
    name,
    storedType: type,
    type: cellType.type,
    digits: cellType.digits ?? 0,
    bits,
    isOptional: repetition === "OPTIONAL",
    jsonOf,
  };
}

const isInteger = (value: unknown): value is bigint | number => typeof value === "bigint" || Number.isInteger(value);
const isAscii = (value: unknown): value is string => typeof value === "string" && /^[ -~]*$/.test(value);

/** The deprecated `min` and `max` are ignored: writers computed them in the wrong order (PARQUET-686), or from reused buffers (PARQUET-251). */
export function boundsOf({ type, isOptional }: Leaf, statistics: ColumnMetaData["statistics"]): ColumnBounds {
  const { min_value: min, max_value: max, null_count: nulls } = statistics ?? {};
  const mayHaveNulls = isOptional && nulls !== 0n;
  if (min === undefined || max === undefined || !(min <= max)) return { mayHaveNulls };
  if ((type === "i64" || type === "timestamp") && isInteger(min) && isInteger(max))
    return { min: BigInt(min), max: BigInt(max), mayHaveNulls };
  if (type === "f64" && typeof min === "number" && typeof max === "number") return { min, max, mayHaveNulls };
  return type === "string" && isAscii(min) && isAscii(max) ? { min, max, mayHaveNulls } : { mayHaveNulls };
}
