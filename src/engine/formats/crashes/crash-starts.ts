/** Combines the crashes in a stream with its format's own rule for the start of a record. See `startsWithRole` in the kernels. */

import { COMMON_SHAPES, hasShape, RULES, startsRecord } from "../lines/record-shapes.js";
import type { CrashRole } from "./find-crashes.js";
import { kindOf, type LineKind, PROBLEM, startOfLine } from "./line-kinds.js";

/** `open` is the first line of the record that the line would continue, if there is one. */
export function startsWithRole(
  line: Uint8Array,
  shapes: readonly string[],
  role: CrashRole,
  open: Uint8Array | undefined,
): boolean {
  if (role === undefined) return shapes.includes(RULES.lines) || startsRecord(line, shapes);
  if (shapes.includes(RULES.crashStarts)) return role === "first";
  if (role === "inside") return hasShape(line, shapes) || hasShape(line, COMMON_SHAPES);
  return open === undefined || endsRecord(line, open, shapes) || startsRecord(line, shapes);
}

/**
 * A text record takes the stack traces that follow it, unlike a structured record and another crash. Only one that reports a problem
 * takes what a dying program prints. Python's loggers print a traceback in the same words.
 */
function endsRecord(line: Uint8Array, open: Uint8Array, shapes: readonly string[]): boolean {
  if ((line[0] ?? 0) <= 0x20) return false;
  const before = kindOf(open, shapes);
  if (before === "structured" || before === "exception" || isDeath(before)) return true;
  const isUncaught = isDeath(kindOf(line, shapes)) && !startOfLine(line).startsWith("Traceback ");
  return isUncaught && !PROBLEM.test(startOfLine(open));
}

/** Whether a runtime prints such a line when a program dies. */
export const isDeath = (kind: LineKind): boolean => kind === "opener" || kind === "raised" || kind === "fatal";
