/** Recognizes a log whose records start with a marker line and have their time in the next line, as ModSecurity's audit log does. */

import { mostCommon } from "../../../base/group-by.js";
import { hasShape, startsRecord } from "../lines/line-kinds.js";
import { literal, SHAPE_CHARACTERS } from "../lines/record-shapes.js";
import { latin1Of } from "../model/latin1.js";

interface MarkedRecords {
  /** The shape of the markers, and the length of the longest with its line ending. */
  readonly shape: string;
  readonly markerBytes: number;
  /** The line after each marker. */
  readonly headers: readonly Uint8Array[];
}

const PROBED_LINES = 500;
const MAX_MARKER_BYTES = 200;
const MARKER = /^[-=*~_+<>]{2}/;
const MARKS = Buffer.from("-=*~_+<>");
/** The ID or the number of a record. */
const ID = /[A-Za-z\d]{8,}|\d+/g;

const hasClock = (line: Uint8Array): boolean => /\d:\d\d:\d\d/.test(latin1Of(line.subarray(0, 64)));

/** A shape ends before a number, whose length varies. */
function shapeOf(marker: Uint8Array): string {
  const start = latin1Of(marker.subarray(0, 2 * SHAPE_CHARACTERS));
  const masked = start.replace(ID, (id) => (id.length < 8 ? "\n" : "?".repeat(id.length)));
  return literal(masked.split("\n", 1)[0] ?? "");
}

/** Returns undefined unless every marker precedes a time, and few other lines look like records. */
export function markedRecords(head: readonly Uint8Array[]): MarkedRecords | undefined {
  const lines = head.slice(0, PROBED_LINES);
  const starts = lines.flatMap((marker, index) => {
    const header = lines[index + 1];
    if (header === undefined || !MARKS.includes(marker[0] ?? 0) || marker.length > MAX_MARKER_BYTES) return [];
    return MARKER.test(latin1Of(marker)) && !hasClock(marker) && hasClock(header) ? { marker, header } : [];
  });
  const group = mostCommon(starts, ({ marker }) => shapeOf(marker));
  const [first] = group;
  if (first === undefined) return undefined;
  const shape = shapeOf(first.marker);
  const headers = group.map(({ header }) => header);
  // The sample may end with a marker.
  const markers = lines.slice(0, -1).filter((line) => hasShape(line, [shape]));
  const others = lines.filter((line) => !headers.includes(line) && hasClock(line) && startsRecord(line, []));
  // A single line of dashes is more likely a banner.
  const isRepeated = group.length > 1 || (first.marker === lines[0] && shape.includes("????????"));
  if (!isRepeated || markers.length !== group.length || others.length * 4 > group.length) return undefined;
  return { shape, markerBytes: Math.max(...markers.map(({ length }) => length + 2)), headers };
}
