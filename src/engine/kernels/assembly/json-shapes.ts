/**
 * Speculative JSON parsing by shape. Log lines usually have the same keys in the same order, so the text between their
 * values is identical. A shape is the list of those texts, recorded by the general parser in json.ts.
 *
 * A batch is matched against a shape one column at a time: first the text before the nth value of every line, then the
 * value. A line that matches to its end yields the same tokens as the general parser, which would make the same
 * decisions between the same texts. Other lines try the next shape, and finally fall back to the general parser.
 */

import { areConsecutive, takeRun } from "./json-runs";
import {
  CLOSE,
  END,
  MAX_TEXT,
  NO_QUOTE,
  OPEN,
  QUOTE,
  SHORT_WINDOW,
  Step,
  STEP_BYTES,
  textOf,
  VALUE,
} from "./json-step";
import { BLOCK_LINES, ShapeTable, takeMarks, takeValues } from "./json-steps";
import { NONE, RecordProgram } from "./records";

const MAX_STEPS: u32 = 64;
const SHAPES: u32 = 8;
/** Maximum number of shapes recorded per batch. */
const MAX_LEARNED: u32 = 4;
/** Number of batches for which a shape, or recording, is suspended after it did not pay off. */
const PAUSE: u32 = 16;
/** Approximate cost of a step in the general parser, relative to a shape step. */
const WALK_COST: u32 = 3;

@unmanaged
export class Shape {
  /** 0 marks an unused shape. */
  stepCount: u32;
  /** Number of lines that matched on the last attempt. */
  matched: u32;
  pause: u32;
  unused: u32;
  // MAX_STEPS steps follow.
}
const SHAPE_BYTES: usize = 16 + usize(MAX_STEPS) * STEP_BYTES;

@inline
function shapeAt(table: ShapeTable, index: u32): Shape {
  return changetype<Shape>(changetype<usize>(table) + offsetof<ShapeTable>() + usize(index) * SHAPE_BYTES);
}

@inline
function stepAt(shape: Shape, index: u32): Step {
  return changetype<Step>(changetype<usize>(shape) + 16 + usize(index) * STEP_BYTES);
}

/** The shape being recorded, or 0. */
let recording: Shape = changetype<Shape>(0);
/** Address after the input consumed by the last recorded step. */
let recordedTo: usize = 0;

/** Starts recording the parse of the line at `lineStart`. */
export function beginShape(shape: Shape, lineStart: usize): void {
  shape.stepCount = 0;
  recording = shape;
  recordedTo = lineStart;
}

/** Records a value step. Its text ends at `textEnd`, and its value ends at `stepEnd`. */
@inline
export function recordValue(slot: u32, textEnd: usize, stepEnd: usize): void {
  if (changetype<usize>(recording) != 0) record(VALUE, slot, textEnd, stepEnd);
}

@inline
export function recordOpening(slot: u32, at: usize): void {
  if (changetype<usize>(recording) != 0 && slot != NONE) record(OPEN, slot, at, at);
}

@inline
export function recordClosing(slot: u32, end: usize): void {
  if (changetype<usize>(recording) != 0 && slot != NONE) record(CLOSE, slot, end, end);
}

function record(kind: u32, slot: u32, textEnd: usize, stepEnd: usize): void {
  const shape = recording;
  const length = u32(textEnd - recordedTo);
  if (length > MAX_TEXT || shape.stepCount == MAX_STEPS) {
    shape.stepCount = 0;
    recording = changetype<Shape>(0);
    return;
  }
  const step = stepAt(shape, shape.stepCount);
  step.kind = u16(kind);
  step.window = SHORT_WINDOW;
  step.slot = slot;
  step.textLength = length;
  step.first = load<u8>(textEnd) == QUOTE ? QUOTE : NO_QUOTE;
  memory.copy(textOf(step), recordedTo, length);
  shape.stepCount++;
  recordedTo = stepEnd;
}

/** Stops recording. Returns whether a usable shape was recorded. */
export function endShape(isRow: bool, lineEnd: usize): bool {
  if (changetype<usize>(recording) == 0) return false;
  if (isRow) record(END, NONE, lineEnd, lineEnd);
  const shape = recording;
  recording = changetype<Shape>(0);
  if (changetype<usize>(shape) == 0) return false;
  if (!isRow) shape.stepCount = 0;
  return isRow;
}

/** Lists the lines that have not failed, saves their start addresses, and returns their count. */
export function listLines(table: ShapeTable, lines: usize, rows: u32): u32 {
  let count: u32 = 0;
  for (let row: u32 = 0; row < rows; row++) {
    const start = load<u32>(lines + (usize(row) << 3));
    store<u32>(table.starts + (usize(row) << 2), start);
    store<u32>(table.active + (usize(count) << 2), row);
    count += u32(start != NONE);
  }
  return count;
}

/** Tries each shape on the active lines. Leaves the unmatched lines active, and returns their count. */
export function tryShapes(table: ShapeTable, lines: usize, count: u32, program: RecordProgram): u32 {
  let left = count;
  for (let index: u32 = 0; index < SHAPES && left > 0; index++) {
    const shape = shapeAt(table, index);
    if (shape.stepCount == 0) continue;
    if (shape.pause > 0) {
      shape.pause--;
      continue;
    }
    left = tryShape(table, shape, lines, left, program);
    if (index > 0) promote(table, index);
  }
  return left;
}

/** Swaps a shape with its predecessor if it matched more lines, so that common shapes are tried first. */
function promote(table: ShapeTable, index: u32): void {
  const shape = shapeAt(table, index);
  const before = shapeAt(table, index - 1);
  if (before.stepCount != 0 && before.matched >= shape.matched) return;
  const from = changetype<usize>(shape);
  const to = changetype<usize>(before);
  for (let offset: usize = 0; offset < SHAPE_BYTES; offset += 16) {
    const swapped = v128.load(from + offset);
    v128.store(from + offset, v128.load(to + offset));
    v128.store(to + offset, swapped);
  }
}

/** Returns the initial count of recorded shapes for a batch: 0, or MAX_LEARNED while recording is suspended. */
export function beginLearning(table: ShapeTable): u32 {
  if (table.learningPause == 0) return 0;
  table.learningPause--;
  return MAX_LEARNED;
}

/**
 * Returns the shape to overwrite next: an unused one, or else the one with the fewest matches. Returns 0 once the
 * batch's limit is reached.
 */
export function shapeToRecord(table: ShapeTable, learned: u32): usize {
  if (learned == MAX_LEARNED) return 0;
  let weakest = shapeAt(table, 0);
  for (let index: u32 = 0; index < SHAPES; index++) {
    const shape = shapeAt(table, index);
    if (shape.stepCount == 0) return changetype<usize>(shape);
    if (shape.matched < weakest.matched) weakest = shape;
  }
  return changetype<usize>(weakest);
}

/** Tries a newly recorded shape, and returns the number of unmatched lines. */
export function tryNewShape(table: ShapeTable, shape: usize, lines: usize, count: u32, program: RecordProgram): u32 {
  const learned = changetype<Shape>(shape);
  if (count == 0) {
    learned.matched = 1;
    learned.pause = 0;
    return 0;
  }
  const left = tryShape(table, learned, lines, count, program);
  if (learned.pause > 0) table.learningPause = PAUSE;
  return left;
}

/** Matches the active lines against a shape. Unmatched lines are rewound and stay active. Returns their count. */
function tryShape(table: ShapeTable, shape: Shape, lines: usize, count: u32, program: RecordProgram): u32 {
  let matched: u32 = 0;
  let left: u32 = 0;
  let work: u32 = 0;
  for (let from: u32 = 0; from < count; from += BLOCK_LINES) {
    const active = table.active + (usize(from) << 2);
    let matching = min(count - from, BLOCK_LINES);
    let isRun = areConsecutive(active, matching);
    for (let index: u32 = 0; index < shape.stepCount && matching > 0; index++) {
      const step = stepAt(shape, index);
      work += matching;
      const taken = isRun ? takeRun(step, lines, load<u32>(active), matching, program) : 0;
      if (taken == matching) continue;
      const remaining =
        step.kind == VALUE
          ? takeValues(table, step, lines, active, matching, taken, left, program)
          : takeMarks(table, step, lines, active, matching, taken, left, program);
      left += matching - remaining;
      matching = remaining;
      isRun = areConsecutive(active, matching);
    }
    matched += matching;
  }
  const swapped = table.active;
  table.active = table.left;
  table.left = swapped;
  shape.matched = matched;
  shape.pause = matched * shape.stepCount * WALK_COST <= work ? PAUSE : 0;
  return left;
}
