/**
 * Finds the text across lines that Docker or a CRI runtime split, which a query sees joined. An index does not depend on the
 * format that a query later uses, so this goes by the shape of each line.
 */

import { CONTAINER_WRAPPERS } from "../formats/definitions/known/container-logs.js";
import { WRAPPED_REACH_BYTES } from "../formats/lines/record-shapes.js";
import { wrapperReader } from "../formats/parsing/unwrap-line.js";

/** How much of a partial line is kept. It covers a needle in which every character has a color code. */
const TAIL_BYTES = 4096;
/** The shortest part of a line that Docker has split. Keep in sync with assembly/join-texts.ts. */
const DOCKER_PART_BYTES = 16 * 1024 - 4;
const NEWLINE = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const SPACE = 0x20;
const OPEN_BRACE = 0x7b;
/** The lengths of a CRI timestamp, from whole seconds in UTC to nanoseconds with an offset. */
const MIN_TIME_BYTES = 20;
const MAX_TIME_BYTES = 35;
/** The six bytes after the timestamp, as little-endian integers. */
const STREAMS = ["stdout", "stderr"].map((name) => Buffer.from(name).readUIntLE(0, 6));
const FULL = "F".charCodeAt(0);

type Shape = "docker" | "cri";

const READERS = new Map(
  CONTAINER_WRAPPERS.flatMap(({ name, operations, streams, part }) =>
    part === undefined ? [] : [[name, wrapperReader({ wrapper: operations, streams, part })] as const],
  ),
);

export class SplitLines {
  /** The end of the unfinished text of each stream, and the offset after its last line. */
  readonly #pending = new Map<string, { readonly tail: Uint8Array; readonly end: number }>();

  /** Whether the next line of some stream would continue an earlier one. */
  get isPending(): boolean {
    return this.#pending.size > 0;
  }

  /**
   * Passes `onJoined` the text of each line that continues another, after the end of that one. `lines` start at `offset` in
   * their text. Stops and returns false at a line that neither runtime writes.
   */
  add(lines: Buffer, offset: number, onJoined: (text: Uint8Array) => void): boolean {
    for (let start = 0; start < lines.length; ) {
      const newline = lines.indexOf(NEWLINE, start);
      const end = newline < 0 ? lines.length : newline;
      const isJson = lines[start] === OPEN_BRACE;
      const tag = isJson || start === end ? FULL : criTag(lines, start, end);
      if (tag === undefined) {
        this.#pending.clear();
        return false;
      }
      const isLong = isJson && end - start >= DOCKER_PART_BYTES;
      if (this.#pending.size > 0 || tag !== FULL || (isLong && lines.subarray(start, end).includes('"log"'))) {
        const line = lines.subarray(start, lines[end - 1] === CARRIAGE_RETURN ? end - 1 : end);
        this.#join(isJson ? "docker" : "cri", line, offset + end, onJoined);
      }
      start = end + 1;
    }
    return true;
  }

  #join(shape: Shape, line: Uint8Array, end: number, onJoined: (text: Uint8Array) => void): void {
    const row = READERS.get(shape)?.(line);
    if (row !== undefined) {
      const stream = `${shape} ${row.stream}`;
      const tail = this.#pending.get(stream)?.tail;
      const text = Buffer.concat(tail === undefined ? [row.text] : [tail, row.text]);
      if (tail !== undefined) onJoined(text);
      if (row.isPart) this.#pending.set(stream, { tail: text.subarray(-TAIL_BYTES), end });
      else this.#pending.delete(stream);
    }
    for (const [stream, pending] of this.#pending)
      if (end - pending.end > WRAPPED_REACH_BYTES) this.#pending.delete(stream);
  }
}

/** Returns the first byte of the tag, or undefined if the line does not start like those of a CRI runtime. */
function criTag(lines: Buffer, start: number, end: number): number | undefined {
  let space = start;
  while (space < end && space - start < MAX_TIME_BYTES && lines[space] !== SPACE) space += 1;
  const isCri =
    space - start >= MIN_TIME_BYTES &&
    space + 8 < end &&
    lines[space] === SPACE &&
    lines[space + 7] === SPACE &&
    STREAMS.includes(lines.readUIntLE(space + 1, 6));
  return isCri ? lines[space + 8] : undefined;
}
