/**
 * Finds the stack trace in the text of a record, and its root cause. This directory is the reference implementation of
 * `kernels/assembly/traces`, which has a file of the same name for each reader. docs/reference/parsing.md#exceptions summarizes the rules.
 */

import { AT_FRAMES } from "./at-frames.js";
import { crashReportIn } from "./crash-reports.js";
import { GIN_RECOVERY } from "./gin-recovery.js";
import { GO_PANIC } from "./go-panic.js";
import { exceptionObjectsIn } from "./json-exceptions.js";
import { LAMBDA_TRACEBACK } from "./lambda-traceback.js";
import { MONOLOG_OBJECTS, PHP_TRACE } from "./php-trace.js";
import { PYTHON_TRACEBACK } from "./python-traceback.js";
import { RUBY_BACKTRACE } from "./ruby-backtrace.js";
import { RUST_ERROR, RUST_PANIC } from "./rust-backtrace.js";
import { lineOf, type Thrown, type TraceReader } from "./trace-model.js";
import { mayHaveEscapedTrace, unescapeLines } from "./unescape-lines.js";

/** The type and the message are those of the innermost exception. The frame is the first one along the chain. */
export interface RootCause extends Thrown {
  /** The root cause first, and its outermost wrapper last. */
  readonly chain: readonly Thrown[];
}

const READERS = [
  AT_FRAMES,
  PYTHON_TRACEBACK,
  GO_PANIC,
  PHP_TRACE,
  RUBY_BACKTRACE,
  MONOLOG_OBJECTS,
  RUST_PANIC,
  RUST_ERROR,
  GIN_RECOVERY,
  LAMBDA_TRACEBACK,
];
/** A JSON record may be a string in another one. */
const MAX_ESCAPE_LEVELS = 2;

/** Each reader runs at most once, so the time is linear. */
function chainInLines(text: string): readonly Thrown[] {
  const lines = text.split("\n").map(lineOf);
  const untried = new Set<TraceReader>(READERS);
  for (const [at, line] of lines.entries()) {
    for (const reader of untried) {
      if (!reader.recognizes(line.text)) continue;
      const chain = reader.read(lines, at);
      if (chain.length > 0) return chain;
      untried.delete(reader);
    }
  }
  return [];
}

/** Printed frames are the best evidence, then JSON objects, and then a report without frames. */
function chainIn(record: string): readonly Thrown[] {
  const texts: string[] = [];
  for (let [text, level] = [record, 0]; ; [text, level] = [unescapeLines(text), level + 1]) {
    const chain = text.includes("\n") ? chainInLines(text) : [];
    if (chain.length > 0) return chain;
    texts.push(text);
    if (level === MAX_ESCAPE_LEVELS || !mayHaveEscapedTrace(text)) break;
  }
  const objects = texts.map(exceptionObjectsIn).find(({ length }) => length > 0);
  return objects ?? texts.flatMap((text) => crashReportIn(text) ?? []).slice(0, 1);
}

/** Monolog escapes the backslashes of a namespace even where it writes real line breaks. */
const singleBackslashes = (name: string): string => name.replaceAll("\\\\", "\\");

/** Compilers number lambdas and anonymous classes, as in `lambda$main$0`, `<Load>b__1_0` and `main.func2`. An edit nearby renumbers them. */
const withoutOrdinals = (frame: string): string =>
  frame.replace(/(?<=\$|__|\||\.func|__DisplayClass)\d+(?:[_.]\d+)*/g, "");

function causeOf(bytes: string, decode: (text: string) => string): RootCause | undefined {
  const chain = chainIn(bytes).map(({ type, message, frame }) => ({
    type: decode(singleBackslashes(type)),
    message: decode(message),
    frame: frame === null ? null : decode(withoutOrdinals(singleBackslashes(frame))),
  }));
  const [root] = chain;
  return root && { ...root, frame: chain.find(({ frame }) => frame !== null)?.frame ?? null, chain };
}

/** Like {@link rootCauseOf}, for strings with one character per byte of UTF-8. */
export const rootCauseOfBytes = (bytes: string): RootCause | undefined => causeOf(bytes, (text) => text);

/** `text` is a whole record in any format. Returns undefined if it has no stack trace. Of several traces, the first counts. */
export const rootCauseOf = (text: string): RootCause | undefined =>
  causeOf(Buffer.from(text).toString("latin1"), (bytes) => Buffer.from(bytes, "latin1").toString());
