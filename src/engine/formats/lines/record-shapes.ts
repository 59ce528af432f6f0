/**
 * Shapes of the lines that start a multiline record. A shape has up to 16 characters, one per leading byte: `d` is a
 * digit, `^` is an uppercase letter, `%` is a lowercase letter, `!` is any byte above the space, `?` is any byte, and
 * anything else is literal. For example, `dddd-dd-dd?dd:dd`
 * matches a date and time.
 */

import type { Format } from "../model/format.js";
import { levelNames } from "../model/levels.js";

export const SHAPE_CHARACTERS = 16;

/** Returns the shape of lines that start with this text. Shapes have no escapes, so a character such as `d` becomes `?`. */
export const literal = (text: string): string => text.slice(0, SHAPE_CHARACTERS).replace(/[d^%!]|[^ -~]/g, "?");

/** With this shape, no line continues a record. */
export const ANY_LINE = "?";

/** Only this many bytes of a line determine whether it starts a record. */
export const RECORD_START_BYTES = 256;

/**
 * The starts of records in common formats. Such a line never continues a record of another format, where it would be
 * hidden in a message. It is counted as unparsed instead. The kernel adds two kinds without a fixed start: a JSON object with a key
 * that logs have, and a line with an access log's timestamp.
 */
export const COMMON_SHAPES: readonly string[] = [
  ...["dddd?dd?dd?dd:dd", "[dddd?dd?dd?dd:d", "dd/dd/dd dd:dd:d", "dd-^%%-dddd dd:d", "[dd-^%%-dddd dd:"],
  ...["^%% ?d dd:dd:dd", "[^%% ^%% ?d dd:d", "<d>", "<dd>", "<ddd>", "dd:dd:dd.ddd [", "[dd:dd:dd ^^^]"],
  ...["^dddd dd:dd:dd", "^dddddddd dd:dd:", "^, [dddd-dd-dd?d", "^^^^? [dddd-dd-d", "[GIN] dddd"],
  ...["dd:dd:dd.ddd ^^^", "[dd:dd:dd] ^^^^"],
  ...["time=", "ts=", "t=dddd", "level=", "INFO:%", "WARNING:%", "ERROR:%", "INFO:     ", "ERROR:    "],
  ...["dd?dd?dddd dd:dd", "[dd?dd?dddd dd:d", "[dd/^%%/dddd dd:", "dd ^%% dddd dd:d", "^%% ^%% ?d dd:dd"],
  ...["dd-dd dd:dd:dd", "^dddddd dd:dd:dd", "[dd:dd:dd] [", "^^^^[dddd"],
  // `INFO: ` and `Error: ` are absent: they continue a record of java.util.logging, or start a stack trace.
  ...levelNames("debug", "fatal", "warning", "critical").flatMap((level) => [`${level} `, `[${level}]`]),
  ...["Warning: ", "Notice: ", "Fatal error: ", "Trace: ", "panic: ", "fatal error: ", "FATAL: ", "CRITICAL:"],
  // The console logger of .NET.
  ...["trce: ^", "dbug: ^", "info: ^", "warn: ^", "fail: ^", "crit: ^"],
  ...["START RequestI", "END RequestI", "REPORT RequestI"],
];

/**
 * Rules that a format can list among its shapes. Their order is that of the flags in kernels/assembly/join-records.ts.
 * - `text`: an unindented line starts a record, unless it belongs to a stack trace or closes a bracket.
 * - `exceptions`: with `text`, the first line of a stack trace starts a record too.
 * - `only`: the starts of records in other formats do not count, because records have such lines after their marker.
 * - `clock`: an unindented line starts a record if its header has a time of day.
 *
 * Only a scan adds the others; see definitions/adaptive-formats.ts.
 * - `crashes`: the lines of a crash are never divided. See assembly/crashes/find-crashes.ts.
 * - `crashStarts`: with `crashes`, a crash starts a record even if another one is open.
 * - `lines`: with `crashStarts`, every line outside a crash is a record.
 * - `messages`: with `crashes`, the sentences that directly follow an exception's message continue it, since none can be a record.
 * - `padded`: an indented line starts a record if its first or second word starts a timestamp, as after a right-aligned name.
 */
export const RULES = {
  text: "<text>",
  exceptions: "<exceptions>",
  only: "<only>",
  crashes: "<crashes>",
  crashStarts: "<crash-starts>",
  lines: "<lines>",
  messages: "<messages>",
  padded: "<padded>",
  clock: "<clock>",
} as const;

const RULE_NAMES: ReadonlySet<string> = new Set(Object.values(RULES));

export const isRule = (shape: string): boolean => RULE_NAMES.has(shape);

export const hasCrashRule = ({ startShapes, joins }: Pick<Format, "startShapes" | "joins">): boolean =>
  (joins?.startShapes ?? startShapes)?.includes(RULES.crashes) === true;

/** The only function in a Go stack trace that has no package. */
const PANIC_FRAME = "panic(";

/** The starts of unindented lines in stack traces and in multiline values. */
export const TRACE_SHAPES: readonly string[] = [
  "#d",
  "goroutine d",
  PANIC_FRAME,
  "socket.%",
  ...[
    ...["}", "]", ")", "at ", 'File "', "... ", "created by ", "[signal ", "--- End of ", "** (", "Did you mean? "],
    ...["Caused by", "Caused By", "Caused: ", "Suppressed: ", "Wrapped by: ", "Also:   ", "Require stack:"],
    ...["Stacktrace:", "Backtrace:", "Stack trace:", "stack traceback:", "stack backtrace:", "[stacktrace]"],
    ...["During handling ", "The above exception", "KeyboardInterrupt", "SystemExit", "StopIteration"],
    // The end of a JSON string that holds a stack trace, and a cause in it, as Monolog writes them.
    ...['"}', "[previous exception]"],
  ].map(literal),
  // Rules, tables and trees, in ASCII or with the box-drawing characters of UTF-8.
  ...["----", "====", "| ", "+-", "\xe2\x94", "\xe2\x95"],
];

/** What a runtime prints first when a program dies. */
export const OPENER_SHAPES: readonly string[] = [
  ...[
    ...["Traceback (", "  + Exception Group", "Exception ignored", "Fatal Python error"],
    ...["panic: ", "fatal error: ", "runtime: ", "unexpected fault", "#<Thread:"],
    ...["Exception in thread", "Unhandled exception", "Unhandled Exception", "Uncaught "],
    ...["Fatal error: ", "Fatal error. ", "Stack overflow.", "Process terminated"],
  ].map(literal),
  ...["SIG^^^: ", "SIG^^^^: "],
  // A sanitizer, with the process ID.
  ...Array.from({ length: 7 }, (_, more) => `==d${"d".repeat(more)}==ERROR`),
];

/** These announce a cause or a wrapper. They may be indented. */
export const LINK_SHAPES: readonly string[] = [
  ...["Caused by", "Caused By", "Suppressed: ", "Wrapped by: ", "[cause]", "---> ", "Emitted '"],
  ...["During handling ", "The above exception"],
].map(literal);

/** What a runtime prints last. The last three are registers and native frames. */
export const TRAILER_SHAPES: readonly string[] = [
  ...["exit status d", "fatal runtime ", "note: ", "r????? 0x", "?s     0x", "dd: 0x"],
];

/** A line that starts more than this many bytes after the start of a record is not part of it. */
export const RECORD_REACH_BYTES = 1024 * 1024;

/** The same limit for wrapped lines, where the records of several streams are interleaved. */
export const WRAPPED_REACH_BYTES = 128 * 1024;

/** The limit for journal entries, which have about 1 KiB each. */
const ENTRY_REACH_BYTES = 384 * 1024;

/** Returns how many bytes after the start of a wrapped record its last line may start. */
export const wrappedReachOf = ({ entries }: { readonly entries?: unknown }): number =>
  entries === undefined ? WRAPPED_REACH_BYTES : ENTRY_REACH_BYTES;

/** The same limit for a crash. It must not exceed that of wrapped lines. */
export const CRASH_REACH_BYTES = 128 * 1024;

/** Returns the limit for a format without a wrapper. */
export const recordReachOf = (shapes: readonly string[]): number =>
  shapes.includes(RULES.lines) ? CRASH_REACH_BYTES : RECORD_REACH_BYTES;

/** Returns how far from a frame the other lines of its crash are searched. Keep in sync with assembly/crashes/crash-text.ts. */
export const crashWindowOf = (reachBytes: number): number => Math.floor(Math.min(reachBytes, CRASH_REACH_BYTES) / 8);

/**
 * Returns the maximum distance between consecutive entries of a record. Whether an entry starts a record depends on the previous
 * one, so the record itself gets only the rest of the reach.
 */
export const entryGapOf = (reachBytes: number): number => Math.floor(reachBytes / 6);

/** The byte range from `lowest` through `lowest + width`. */
interface ByteClass {
  readonly lowest: number;
  readonly width: number;
}

const ANY: ByteClass = { lowest: 0, width: 255 };
const CLASSES: Readonly<Record<string, ByteClass>> = {
  d: { lowest: 0x30, width: 9 },
  "^": { lowest: 0x41, width: 25 },
  "%": { lowest: 0x61, width: 25 },
  "!": { lowest: 0x21, width: 0xde },
  "?": ANY,
};

/** Returns the class of one of the first 16 bytes of a line with this shape. */
export const classAt = (shape: string, index: number): ByteClass =>
  CLASSES[shape[index] ?? "?"] ?? { lowest: shape.charCodeAt(index), width: 0 };
