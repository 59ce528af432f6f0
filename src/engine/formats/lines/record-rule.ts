/** Stores a format's record shapes in kernel memory. */

import { assert } from "../../../base/assert.js";
import type { Batch } from "../../batches/batch.js";
import type { Address } from "../../kernels/kernel-exports.js";
import type { Kernels } from "../../kernels/kernels.js";
import { RECORD_SHAPES } from "../../kernels/layout.js";
import {
  COMMON_SHAPES,
  CRASH_REACH_BYTES,
  classAt,
  crashWindowOf,
  isRule,
  LINK_SHAPES,
  OPENER_SHAPES,
  RULES,
  SHAPE_CHARACTERS,
  TRACE_SHAPES,
  TRAILER_SHAPES,
} from "./record-shapes.js";

/** The rule for joining lines into multiline records. */
export interface RecordRule {
  /** The `RecordShapes` (assembly/record-shapes.ts) of lines that start a record. */
  readonly shapes: Address;
  /** Maximum distance from the start of a record to the start of one of its lines. */
  readonly reachBytes: number;
  /** Set if the lines of a crash are never divided. */
  readonly crashes?: CrashRule;
}

export interface CrashRule {
  /** Whether every line outside a crash is a record, so that text without one takes the fast path. */
  readonly isLinewise: boolean;
  /** How much text after a line, and how much before it, determines its place in a crash. */
  readonly windowBytes: number;
  readonly contextBytes: number;
}

/** Keep in sync with assembly/record-shapes.ts. */
const CRASH_LISTS = [OPENER_SHAPES, LINK_SHAPES, TRAILER_SHAPES];

/** Sorted by their first byte, the shapes that a line can have are close together. */
const byFirstByte = (shapes: readonly string[]): readonly string[] =>
  shapes.toSorted((one, other) => classAt(one, 0).lowest - classAt(other, 0).lowest);

function writeShapes({ bytes, view }: Kernels["memory"], address: Address, shapes: readonly string[]): void {
  let at = address;
  for (const shape of shapes) {
    assert(shape.length > 0 && shape.length <= SHAPE_CHARACTERS, "a shape has 1 to 16 characters");
    for (let index = 0; index < SHAPE_CHARACTERS; index += 1) {
      const { lowest, width } = classAt(shape, index);
      bytes[at + index] = lowest;
      bytes[at + SHAPE_CHARACTERS + index] = width;
    }
    view.setUint32(at + 2 * SHAPE_CHARACTERS, shape.length, true);
    at += RECORD_SHAPES.shapeBytes;
  }
}

/** Writes for each byte the range of the shapes that allow it at the start of a line. */
function writeRanges({ bytes }: Kernels["memory"], address: Address, shapes: readonly string[]): void {
  const ranges = new Uint16Array(bytes.buffer, address, 2 * 256).fill(0);
  for (const [index, shape] of shapes.entries()) {
    const { lowest, width } = classAt(shape, 0);
    for (let byte = lowest; byte <= lowest + width; byte += 1) {
      if (ranges[2 * byte + 1] === 0) ranges[2 * byte] = index;
      ranges[2 * byte + 1] = index + 1;
    }
  }
}

export function recordRule({ memory }: Kernels, own: readonly string[], reachBytes: number): RecordRule {
  const isOnly = own.includes(RULES.only);
  const starts = byFirstByte([...own.filter((shape) => !isRule(shape)), ...(isOnly ? [] : COMMON_SHAPES)]);
  const traces = isOnly ? [] : byFirstByte(TRACE_SHAPES);
  const lists = [traces, ...(isOnly ? CRASH_LISTS.map(() => []) : CRASH_LISTS)];
  const shapes = [...starts, ...lists.flat()];
  const rules = Object.values(RULES).reduce((flags, rule, bit) => flags | (Number(own.includes(rule)) << bit), 0);
  const { address } = memory.allocate(RECORD_SHAPES.first + shapes.length * RECORD_SHAPES.shapeBytes);
  memory.view.setUint32(address, starts.length, true);
  memory.view.setUint32(address + 4, reachBytes, true);
  memory.bytes.set(
    lists.map(({ length }) => length),
    address + 8,
  );
  memory.view.setUint32(address + 12, rules, true);
  writeRanges(memory, address + RECORD_SHAPES.startRanges, starts);
  writeRanges(memory, address + RECORD_SHAPES.traceRanges, traces);
  writeShapes(memory, address + RECORD_SHAPES.first, shapes);
  if (!own.includes(RULES.crashes)) return { shapes: address, reachBytes };
  const windowBytes = crashWindowOf(reachBytes);
  const contextBytes = Math.min(reachBytes, CRASH_REACH_BYTES) + 2 * windowBytes;
  return { shapes: address, reachBytes, crashes: { isLinewise: own.includes(RULES.lines), windowBytes, contextBytes } };
}

/** Returns the address of exactly these shapes, for `chooseShaped`. They are stored once per batch. */
export const storeShapes = (batch: Batch, shapes: readonly string[]): Address =>
  batch.shared(`only ${shapes.join("\n")}`, () => recordRule(batch.kernels, [...shapes, RULES.only], 0).shapes);
