/** Tests for what a line without a header is: the rest of a message, a stack frame, or the output of another program. */

import { latin1Of } from "../model/latin1.js";
import { hasShape, isException } from "./record-shapes.js";

type Lines = readonly Uint8Array[];

/** Returns as much of a line as these tests need. */
export const startOf = (line: Uint8Array): string => latin1Of(line.subarray(0, 128));

/** A line that ends like this continues on the next one. A comma counts only inside brackets. */
export const UNFINISHED_END = /(?:[:{[(\\]|[[{(][^[\]{}()]*,)\s*$/;

/** Whether a line ends with a colon or a bracket, or has more opening than closing brackets. */
export function isUnfinished(line: Uint8Array): boolean {
  const text = latin1Of(line);
  return UNFINISHED_END.test(text.slice(-64)) || text.replace(/[^[{]/g, "").length > text.replace(/[^\]}]/g, "").length;
}

/** java.util.logging and Erlang write the message on the line after this one. */
export const HEADER_ONLY = /^\w{3} \d\d?, \d{4} [\d:]+ [AP]M |^=\w+ REPORT=/;
/** A line that may report a problem. Its level need not be known. */
export const PROBLEM = /warn|wrn|err|fail|exception|fatal|ftl|crit|severe|panic|alert|emerg|^[WEF]\d/i;
/** The frames of PHP start with `#`, so a sample omits them as comments. */
export const BEFORE_PHP_FRAMES = /^(?:\[stacktrace\]|Stack trace:)/;

/** Whether a line is the header of an error, whose message may continue on the next lines. */
export const isErrorHeader = (line: Uint8Array): boolean =>
  /^[EF]\d{4} |^.{0,80}(?:\b(?:ERROR|FATAL|CRITICAL|SEVERE)\b|\[(?:[Ee]rror|erro|critical|E)\])/.test(startOf(line));

/** Whether a line is data that frameworks log after a message: SQL and its source, PHP's variables and next exception, or an Elixir map. */
export const isData = (line: Uint8Array): boolean =>
  /^(?:(?:SELECT|INSERT|UPDATE|DELETE|begin|commit|rollback) |\xe2\x86\xb3 |\$_[A-Z]+ = |Next \S+: |%\{)/.test(
    startOf(line),
  );

/** Lines that are indented but continue nothing: Flask's ` * Restarting`, Bitnami's scripts, and Spring Boot's and RabbitMQ's banners. */
export const STATUS_LINES = [" * ^", " dd:dd:dd.dd ", "  .   ____  ", "  ##  ##      R", " complete? with "];

export const isStatusLine = (line: Uint8Array): boolean => hasShape(line, STATUS_LINES);

const LABELS = [
  // A program, as in `entrypoint.sh: `, `SLF4J: ` and `[s6-init] `. A longer tag is the ID of a request.
  String.raw`[a-z/.\d][\w./-]*[a-z\d](?:\[\d+\]|:\d+)?: +\S+ \S|[A-Z]+\d\w*: |\[[A-Za-z][\w.: -]{0,30}\] +\S`,
  // A level, also as logrus abbreviates it.
  String.raw`(?:DEBUG?|INFO|NOTICE|WARN|WARNING|ERROR?|FATAL?)\b`,
  // Runtimes, libraries and entrypoints that write past the logger.
  String.raw`\(node:\d+\) |npm [A-Za-z!]+ |Hibernate: |log4j:|Flag --|CoreDNS-\d|[Kk]illing process with pid`,
  // A request, as the development servers of Node.js log it.
  String.raw`(?:GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS) /\S* [1-5]\d\d `,
  // AWS Lambda.
  "[A-Z_]+ (?:RequestId|Runtime Version): ",
];
const LABEL = new RegExp(`^(?:${LABELS.join("|")})`);

/** Whether a line names the program that wrote it or its level, or starts a stack trace. A damaged record does not. */
export const isLabeled = (line: Uint8Array): boolean =>
  LABEL.test(startOf(line)) || isException(line) || isStatusLine(line);

const FRAME = /^(?:\s+at |\s*File "|[\t/]\S+\.go:\d|\s+from \S*\/|\s+\S+:\d+:in |\s+\(\w+[ \d.]*\) \S+\.(?:ex|erl):\d)/;

/** Whether a line is a frame of a stack trace in Java, JavaScript, .NET, Python, Go, Ruby or Elixir. */
export const isFrame = (line: Uint8Array): boolean => FRAME.test(startOf(line));

/** Whether an unindented line follows the last frame of a Python traceback, where it names the exception. */
export const endsTraceback = (lines: Lines, index: number): boolean =>
  lines[index - 1]?.[0] === 0x20 &&
  lines.slice(Math.max(0, index - 3), index).some((line) => /^ +File "/.test(startOf(line)));
