/** Combines the crashes in a stream with its format's own rule for the start of a record. */

import { CRASH_STARTS, hasShape, LINES_BEGIN, RecordShapes, startsRecord } from "../record-shapes";
import { startsWith } from "../traces/text";
import { FIRST, INSIDE, OUTSIDE } from "./find-crashes";
import { EXCEPTION, kindOf, mentionsProblem, OPENER, FATAL, RAISED, STRUCTURED, textEnd, textStart } from "./line-kinds";

@inline
function isDeath(kind: u32): bool {
  return kind == OPENER || kind == RAISED || kind == FATAL;
}

/**
 * Whether a crash that starts with this line starts a record after another. `open` is {u32 start, u32 end} of the first line of that.
 * A text record takes the stack traces that follow it, unlike a structured record and another crash. Only one that reports a problem
 * takes what a dying program prints. Python's loggers print a traceback in the same words.
 */
export function endsRecord(start: usize, end: usize, open: u64, shapes: RecordShapes): bool {
  if (load<u8>(start) <= 0x20) return false;
  const before = kindOf(usize(u32(open)), usize(open >> 32), shapes);
  if (before == STRUCTURED || before == EXCEPTION || isDeath(before)) return true;
  // Most traces follow an error, which is faster to test.
  return !mentionsProblem() && isDeath(kindOf(start, end, shapes)) && !startsWith(textStart, textEnd, "Traceback ");
}

/** `open` is the first line of the record that the line would continue, or 0. */
export function startsWithRole(start: usize, end: usize, role: u32, open: u64, shapes: RecordShapes): bool {
  if (role == OUTSIDE) return (shapes.rules & LINES_BEGIN) != 0 || startsRecord(start, end, shapes);
  if ((shapes.rules & CRASH_STARTS) != 0) return role == FIRST;
  if (role == INSIDE) return hasShape(start, end, shapes);
  return open == 0 || endsRecord(start, end, open, shapes) || startsRecord(start, end, shapes);
}
