/**
 * Shapes of the lines that start a multiline record. A shape has up to 16 characters, one per leading byte: `d` is a
 * digit, `^` is an uppercase letter, `?` is any byte, and anything else is literal. For example, `dddd-dd-dd?dd:dd`
 * matches a date and time.
 */

import { assert } from "../../base/assert.js";

export const SHAPE_CHARACTERS = 16;

/** A line that starts more than this many bytes after the start of a record is not part of it. */
export const RECORD_REACH_BYTES = 1024 * 1024;

/** The same limit for wrapped lines, where the records of several streams are interleaved. */
export const WRAPPED_REACH_BYTES = 64 * 1024;

/** The byte range from `lowest` through `lowest + width`. */
interface ByteClass {
  readonly lowest: number;
  readonly width: number;
}

const ANY: ByteClass = { lowest: 0, width: 255 };
const CLASSES: Readonly<Record<string, ByteClass>> = {
  d: { lowest: 0x30, width: 9 },
  "^": { lowest: 0x41, width: 25 },
  "?": ANY,
};

/** Returns a class for each of the first 16 bytes. */
export function classesOf(shape: string): readonly ByteClass[] {
  assert(shape.length > 0 && shape.length <= SHAPE_CHARACTERS, `the shape "${shape}" has 1 to 16 characters`);
  return Array.from({ length: SHAPE_CHARACTERS }, (_, index) => {
    const character = shape[index];
    if (character === undefined) return ANY;
    return CLASSES[character] ?? { lowest: character.charCodeAt(0), width: 0 };
  });
}

/** Cache of the classes of each shape. */
const knownClasses = new Map<string, readonly ByteClass[]>();

/** Tests whether a line starts a record. */
export function beginsRecord(line: Uint8Array, shapes: readonly string[]): boolean {
  if (line[0] === 0) return true;
  return shapes.some((shape) => {
    const classes = knownClasses.get(shape) ?? classesOf(shape).slice(0, shape.length);
    knownClasses.set(shape, classes);
    if (line.length < classes.length) return false;
    return classes.every(({ lowest, width }, index) => {
      const byte = line[index] ?? 0;
      return byte >= lowest && byte <= lowest + width;
    });
  });
}
