/** A cursor over the lines of a text. Past either end of the text, its line is empty and `exists` is false. */

import { byteAt } from "./text";

@unmanaged
export class TraceLine {
  textStart: usize;
  textEnd: usize;
  /** The whole line, without its line break. */
  first: usize;
  last: usize;
  /** The line without its margin and trailing white space. */
  start: usize;
  end: usize;
  exists: bool;

  @inline
  get indent(): i32 {
    return i32(this.start - this.first);
  }

  open(start: usize, end: usize): void {
    this.textStart = start;
    this.textEnd = end;
    this.seek(start);
  }

  copy(other: TraceLine): TraceLine {
    memory.copy(changetype<usize>(this), changetype<usize>(other), offsetof<TraceLine>());
    return this;
  }

  /** Moves to the line that starts at `first`. */
  seek(first: usize): void {
    const limit = this.textEnd;
    const newline = i8x16.splat(0x0a);
    let last = first;
    for (; last < limit; last += 16) {
      const bits = i8x16.bitmask(i8x16.eq(v128.load(last), newline));
      if (bits == 0) continue;
      last += usize(ctz(bits));
      break;
    }
    last = min(last, limit);
    let start = first;
    while (start < last && isMargin(byteAt(start))) start++;
    let end = last;
    while (end > start && byteAt(end - 1) <= 0x20) end--;
    this.first = first;
    this.last = last;
    this.start = start;
    this.end = end;
    this.exists = true;
  }

  next(): TraceLine {
    if (this.exists && this.last < this.textEnd) this.seek(this.last + 1);
    else this.leave();
    return this;
  }

  previous(): TraceLine {
    if (!this.exists || this.first == this.textStart) {
      this.leave();
      return this;
    }
    let first = this.first - 1;
    while (first > this.textStart && byteAt(first - 1) != 0x0a) first--;
    this.seek(first);
    return this;
  }

  leave(): void {
    this.exists = false;
    this.start = this.end;
  }
}

/** The margin includes the bars of Python's exception groups and the arrow of loguru. */
@inline
function isMargin(byte: u32): bool {
  return byte == 0x20 || byte == 0x09 || byte == 0x7c || byte == 0x3e;
}

/** The line that was recognized, a reader's own cursor, and one for the functions that a reader calls. */
export const RECOGNIZED = changetype<TraceLine>(memory.data(offsetof<TraceLine>()));
export const CURSOR = changetype<TraceLine>(memory.data(offsetof<TraceLine>()));
export const PEEK = changetype<TraceLine>(memory.data(offsetof<TraceLine>()));
