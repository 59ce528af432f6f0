/** Classifies a line by its first 256 bytes, to find crashes. The reference implementation of assembly/crashes/line-kinds.ts. */

import {
  COMMON_SHAPES,
  hasShape,
  headerOf,
  isException,
  isTrace,
  LINK_SHAPES,
  OPENER_SHAPES,
  RECORD_START_BYTES,
  TRAILER_SHAPES,
} from "../lines/record-shapes.js";
import { cleanText } from "../model/cleanup.js";

/**
 * The lines that prove a stack trace, by runtime:
 * - `at`: `\tat com.shop.Cart.total(Cart.java:3)`, on the JVM, in .NET and in Node.js;
 * - `python`: `  File "cart.py", line 2, in total`;
 * - `numbered`: `#0 /app/cart.php(3): total()`, also in Dart and in native code;
 * - `goroutine`: `goroutine 1 [running]:`;
 * - `fatal`: `thread 'main' panicked at src/main.rs:2:5:`, or another report of a runtime that may have no frames;
 * - `source`: `\t/app/cart.go:3 +0x1b` or `\tfrom cart.rb:3:in 'total'`. Loggers also print such a line as the origin of a record,
 *   so it needs a head that reports a problem. The same holds for the last line of Node.js, and for the list of causes in Rust.
 *
 * Each needs the exact syntax of its runtime, since addresses, settings and rankings look similar.
 */
export type FrameKind = "at" | "python" | "numbered" | "goroutine" | "fatal" | "source";

/**
 * - `structured`: a JSON or logfmt record, which nothing continues.
 * - `header`: the first line of a text record.
 * - `opener`: what a runtime prints first when a program dies.
 * - `raised`: the same in Ruby, which starts each cause in the same way.
 * - `exception`: the name of an exception, with or without its message.
 * - `link`: announces a cause or a wrapper.
 * - `trailer`: what a runtime prints last.
 * - `trace`: any other line that is indented or occurs in stack traces.
 */
export type LineKind =
  | FrameKind
  | "structured"
  | "header"
  | "opener"
  | "raised"
  | "exception"
  | "link"
  | "trailer"
  | "trace"
  | "blank"
  | "text";

/** These also look like the start of a record. */
const FALSE_STARTS = ["panic: ", "fatal error: ", "Fatal error: ", "PC=0x"];

const FRAME_KINDS: ReadonlySet<LineKind> = new Set(["at", "python", "numbered", "goroutine", "fatal", "source"]);

export const isFrame = (kind: LineKind): kind is FrameKind => FRAME_KINDS.has(kind);

/** No crash continues through such a line, although a header can be its first one. */
export const isBoundary = (kind: LineKind): boolean => kind === "structured" || kind === "header";

/** The words of a line that may introduce a stack trace. */
export const PROBLEM = /error|exception|fail|fatal|critical|panic/i;

/** rsyslog writes a tab as `#011`. */
const INDENT = /^(?:[ \t]|#011)*/;
const OBJECT = /^[ \t]*\{ *"/;
const PAIR = /^[A-Za-z_@][\w.@-]*=/;
/** As in `/app/cart.js:12` and `node:events:496`, which precede a line of source code. */
const SCRIPT_POSITION = /^(?:\/|file:|node:|[A-Z]:\\)[^ ]*:\d+$/;
const FATAL_REPORT =
  /^(?:thread '.* (?:panicked at |has overflowed )|Exception in thread "|PHP Fatal error: |terminate called |\*\* \([^)]*\) )/s;
/** A frame of Ruby without a message, as `backtrace.join("\n")` prints it. */
const RUBY_POSITION = /\d:in [`'][^']*'$/;
/** A time of day that no label or quote precedes. */
const CLOCK = /^(?:(?!: )[^"']){0,40}?\d:\d\d:\d\d/s;

/** Returns the part of a line that determines its kind, as Latin-1 and without color codes. */
export const startOfLine = (line: Uint8Array): string => headerOf(uncolored(line));

function uncolored(line: Uint8Array): Uint8Array {
  const start = line.subarray(0, RECORD_START_BYTES);
  return start.includes(0x1b) ? cleanText(start, ["ansi"]) : start;
}

/** Returns the number of bytes by which the result of {@link startOfLine} is indented. */
export const indentOf = (start: string): number => INDENT.exec(start)?.[0].length ?? 0;

function frameKindOf(text: string, isIndented: boolean): FrameKind | undefined {
  if (/^at (?:[^ (.]*\.[^ (]*\(|.*[^\d ]:\d+:\d)/s.test(text)) return "at";
  if (/^(?:[|>] +)?File ".*", line \d+(?:$|,? in )/s.test(text)) return "python";
  if (/^#\d+ (?:\/.*\): |\{main\}|0x|\[internal f| {2}.*\.dart)/s.test(text)) return "numbered";
  if (isIndented && /^\d+: 0x/.test(text)) return "numbered";
  if (isIndented) return /^[^ \t]*\.go:\d+(?:$| \+0x| fp=)|\d:in /.test(text) ? "source" : undefined;
  if (/^[A-Za-z_./][^ ]*\d:in /.test(text) && RUBY_POSITION.test(text)) return "source";
  if (/^goroutine \d+ (?:\[|gp=)/.test(text)) return "goroutine";
  if (/^(?:Node\.js v\d[^ ]*$|Caused by:$|\/.*\.(?:go|s):\d+ \(0x)/s.test(text)) return "source";
  return FATAL_REPORT.test(text) ? "fatal" : undefined;
}

/** `shapes` are the format's own starts of records. */
export function kindOf(line: Uint8Array, shapes: readonly string[]): LineKind {
  const bytes = uncolored(line);
  const start = headerOf(bytes);
  if (!FALSE_STARTS.some((text) => start.startsWith(text))) {
    if (OBJECT.test(start) || PAIR.test(start)) return "structured";
    if (bytes[0] === 0 || hasShape(bytes, shapes) || hasShape(bytes, COMMON_SHAPES)) return "header";
  }
  const indent = indentOf(start);
  if (indent === start.length) return "blank";
  const frame = frameKindOf(start.slice(indent), indent > 0);
  if (frame !== undefined) return frame;
  if (hasShape(bytes, OPENER_SHAPES) || SCRIPT_POSITION.test(start)) return "opener";
  if (hasShape(bytes.subarray(indent), LINK_SHAPES)) return "link";
  if (hasShape(bytes, TRAILER_SHAPES)) return "trailer";
  if (isException(bytes)) return "exception";
  if (CLOCK.test(start)) return "header";
  if (indent === 0 && /\d:in /.test(start)) return RUBY_POSITION.test(start) ? "trace" : "raised";
  return indent > 0 || isTrace(bytes) ? "trace" : "text";
}
