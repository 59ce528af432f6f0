/**
 * Says what a sampled line looks like: a header, a stack frame, the rest of a message, or the output of another program.
 * Detection and the doubts ask about the same lines many times, so each property is computed once, on first use.
 */

import { getOrCreate } from "../../../base/get-or-create.js";
import { latin1Of } from "../model/latin1.js";
import { levelPattern } from "../model/levels.js";
import { hasShape, isException, isTrace } from "./line-kinds.js";
import { literal } from "./record-shapes.js";
import { sampleCache } from "./sample-cache.js";

/** The end of a date and a time of day without separators, as in `0302/101530` and `20260302T101530`. */
export const COMPACT_CLOCK = String.raw`\d{4}[-T:/ ]\d{6}(?!\d)`;
export const CLOCK = new RegExp(String.raw`\d:\d\d|\d\.\d\d\.\d\d|${COMPACT_CLOCK}`);

/** Lines that are indented but continue nothing: Flask's ` * Restarting`, Bitnami's scripts, and Spring Boot's and RabbitMQ's banners. */
export const STATUS_LINES = [
  " * ^",
  " dd:dd:dd.dd ",
  ...["  .   ____  ", "  ##  ##      R", " completed with "].map(literal),
];

/** A comma counts only inside brackets. */
const UNFINISHED_END = /(?:[:{[(\\]|[[{(][^[\]{}()]*,)\s*$/;
const HEADER_ONLY = /^\w{3} \d\d?, \d{4} [\d:]+ [AP]M |^=\w+ REPORT=/;
const PROBLEM = /warn|wrn|err|fail|exception|fatal|ftl|crit|severe|panic|alert|emerg|^[WEF]\d/i;
const BEFORE_PHP_FRAMES = /^(?:\[stacktrace\]|Stack trace:)/;
const ERROR_HEADER = new RegExp(
  String.raw`^[EF]\d{4} |^.{0,80}(?:\b${levelPattern("error", "fatal", "critical", "severe")}\b|\[(?:[Ee]rror|erro|critical|E)\])`,
);
const DATA = /^(?:(?:SELECT|INSERT|UPDATE|DELETE|begin|commit|rollback) |\xe2\x86\xb3 |\$_[A-Z]+ = |Next \S+: |%\{)/;
const FRAME = /^(?:\s+at |\s*File "|[\t/]\S+\.go:\d|\s+from \S*\/|\s+\S+:\d+:in |\s+\(\w+[ \d.]*\) \S+\.(?:ex|erl):\d)/;
const PADDED_HEADER = new RegExp(
  String.raw`^\s+(?:(?:\S+ )?\[?\d[\d/.-]+[ T]\d\d:\d\d|\[?\d[\d:]*${COMPACT_CLOCK}|\[?${levelPattern("debug", "error")}\b)`,
);
const LABELS = [
  // A program, as in `entrypoint.sh: `, `SLF4J: ` and `[s6-init] `. A longer tag is the ID of a request.
  String.raw`[a-z/.\d][\w./-]*[a-z\d](?:\[\d+\]|:\d+)?: +\S+ \S|[A-Z]+\d\w*: |\[[A-Za-z][\w.: -]{0,30}\] +\S`,
  // A level, also as logrus abbreviates it.
  String.raw`${levelPattern("debug", "fatal", "notice", "warning", "debu", "erro", "fata")}\b`,
  // Runtimes, libraries and entrypoints that write past the logger.
  String.raw`\(node:\d+\) |npm [A-Za-z!]+ |Hibernate: |log4j:|Flag --|CoreDNS-\d|[Kk]illing process with pid`,
  // A request, as the development servers of Node.js log it.
  String.raw`(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS) /\S* [1-5]\d\d `,
  // AWS Lambda.
  "[A-Z_]+ (?:RequestId|Runtime Version): ",
];
/** Matches the start of a line that another program has written. */
export const LABEL_PATTERN = `(?:${LABELS.join("|")})`;
const LABEL = new RegExp(`^${LABEL_PATTERN}`);

export class LineClass {
  /** The first 256 bytes as Latin-1, in which a header ends. */
  readonly header: string;
  /** The first 128 of them, which most tests need. */
  readonly start: string;
  readonly #line: Uint8Array;
  #isFrame: boolean | undefined;
  #isException: boolean | undefined;
  #isTrace: boolean | undefined;
  #isLabeled: boolean | undefined;
  #isErrorHeader: boolean | undefined;
  #hasClock: boolean | undefined;
  #endsUnfinished: boolean | undefined;

  constructor(line: Uint8Array) {
    this.#line = line;
    this.header = latin1Of(line.subarray(0, 256));
    this.start = this.header.slice(0, 128);
  }

  /** A frame of a stack trace in Java, JavaScript, .NET, Python, Go, Ruby or Elixir. */
  get isFrame(): boolean {
    this.#isFrame ??= FRAME.test(this.start);
    return this.#isFrame;
  }

  /** A frame, or the title of PHP's frames. Those start with `#`, so a sample omits them as comments. */
  get showsFrames(): boolean {
    return this.isFrame || BEFORE_PHP_FRAMES.test(this.start);
  }

  /** The first line of a stack trace or, in Python, also the last. */
  get isException(): boolean {
    this.#isException ??= isException(this.#line);
    return this.#isException;
  }

  /** Empty, indented, or a part of a stack trace, by the rule of the kernels. */
  get isTrace(): boolean {
    this.#isTrace ??= isTrace(this.#line);
    return this.#isTrace;
  }

  /** Names the program that wrote it or its level, or starts a stack trace. A damaged record does not. */
  get isLabeled(): boolean {
    this.#isLabeled ??= LABEL.test(this.start) || this.isException || this.isStatusLine;
    return this.#isLabeled;
  }

  /** The header of an error, whose message may continue on the next lines. */
  get isErrorHeader(): boolean {
    this.#isErrorHeader ??= ERROR_HEADER.test(this.start);
    return this.#isErrorHeader;
  }

  /** May report a problem. Its level need not be known. */
  get mayBeProblem(): boolean {
    return PROBLEM.test(this.header);
  }

  /** Has a time of day in its header. */
  get hasClock(): boolean {
    this.#hasClock ??= CLOCK.test(this.header);
    return this.#hasClock;
  }

  /** Ends with a colon, a backslash or an opening bracket, so it continues on the next line. */
  get endsUnfinished(): boolean {
    this.#endsUnfinished ??= UNFINISHED_END.test(latin1Of(this.#line.subarray(-64)));
    return this.#endsUnfinished;
  }

  /** Like {@link endsUnfinished}, or has more opening than closing brackets. */
  get isUnfinished(): boolean {
    if (this.endsUnfinished) return true;
    const text = latin1Of(this.#line);
    return text.replace(/[^[{]/g, "").length > text.replace(/[^\]}]/g, "").length;
  }

  /** A header whose message is on the next line, as in java.util.logging and Erlang. */
  get isHeaderOnly(): boolean {
    return HEADER_ONLY.test(this.start);
  }

  /** Indented, but a header: some logs pad their first field, such as a level or a process ID. */
  get isPaddedHeader(): boolean {
    return PADDED_HEADER.test(this.header) && !/^\s+\S*["=]/.test(this.header);
  }

  /** Data that frameworks log after a message: SQL and its source, PHP's variables and next exception, or an Elixir map. */
  get isData(): boolean {
    return DATA.test(this.start);
  }

  /** See {@link STATUS_LINES}. */
  get isStatusLine(): boolean {
    return hasShape(this.#line, STATUS_LINES);
  }
}

const classes = sampleCache<Uint8Array, LineClass>();

export function classifyLine(line: Uint8Array): LineClass {
  return getOrCreate(classes.entries, line, () => new LineClass(line));
}

/** Whether an unindented line follows the last frame of a Python traceback, where it names the exception. */
export const endsTraceback = (lines: readonly Uint8Array[], index: number): boolean =>
  lines[index - 1]?.[0] === 0x20 &&
  lines.slice(Math.max(0, index - 3), index).some((line) => /^ +File "/.test(classifyLine(line).start));
