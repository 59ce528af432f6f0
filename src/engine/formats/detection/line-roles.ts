/** Distinguishes the lines that continue a record from the output of other programs, such as an entrypoint script. */

import { beginsRecord, hasShape, isException, isTrace, RULES, SHAPE_CHARACTERS } from "../record-shapes.js";
import { latin1Of } from "../records/column-types.js";

type Lines = readonly Uint8Array[];

/** A line that ends like this announces more. */
export const OPEN_END = /[:,{[(\\]\s*$/;
/** java.util.logging and Erlang write the message on the line after this one. */
export const HEADER_ONLY = /^\w{3} \d\d?, \d{4} [\d:]+ [AP]M |^=\w+ REPORT=/;
/** The name of a program or a level at the start of a line: `entrypoint.sh: `, `[s6-init] `, `SLF4J: `, `WARNING: `, or Lambda's `END RequestId: `. */
const LABEL =
  /^(?:[a-z/.\d][\w./-]*[a-z\d](?:\[\d+\]|:\d+)?: +\S+ \S|[A-Z]+\d\w*: |\[[A-Za-z][\w.: -]*\] +\S|\(node:\d+\) |npm [A-Za-z!]+ |Hibernate: |Flag --|[A-Z_]+ (?:RequestId|Runtime Version): |(?:DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|FATAL)\b)/;
/** The frames of PHP start with `#`, so a sample omits them as comments. */
export const BEFORE_PHP_FRAMES = /^(?:\[stacktrace\]|Stack trace:)/;

/** Each shape slows down the scan of continuation lines. */
const MAX_STRAY_SHAPES = 8;

const textOf = (line: Uint8Array): string => latin1Of(line.subarray(0, 128));

/** Whether a line names the program that wrote it or its level, or starts a stack trace. A damaged record does not. */
export const isLabeled = (line: Uint8Array): boolean =>
  LABEL.test(textOf(line)) || isException(line) || isStatusLine(line);

/** Whether a line starts like a sentence or a step of a script, as in `==> Launching`. The rest of a damaged record does not. */
const isSentence = (line: Uint8Array): boolean =>
  /^(?!Caused by)(?:[A-Z][A-Za-z]+ \S+ |(?:[=-]*>|\+| \*) \S)/.test(textOf(line));

/** The status lines of Flask and of init scripts, such as ` * Restarting`, are indented but continue nothing. */
const STATUS_LINE = " * ^";

export const isStatusLine = (line: Uint8Array): boolean => hasShape(line, [STATUS_LINE]);

/** Returns the shapes with which every line starts a record, unless it belongs to a stack trace or is indented. */
export const textShapes = (lines: Lines): readonly string[] => [
  RULES.text,
  ...(lines.some(isStatusLine) ? [STATUS_LINE] : []),
];

/**
 * Returns shapes that separate the stray lines among `lines`. The rule for all text would also separate the second line of
 * a two-line record, so those logs get the starts of the stray lines themselves.
 */
export function strayShapes(strays: Lines, lines: Lines): readonly string[] {
  if (!lines.some((line) => HEADER_ONLY.test(textOf(line)))) return textShapes(strays);
  const starts = strays.map((line) =>
    textOf(line)
      .slice(0, SHAPE_CHARACTERS)
      .replace(/[d^%!]|[^ -~]/g, "?"),
  );
  return [...new Set(starts.filter((start) => /^(?![A-Z]+: )\w{3}/.test(start)))].slice(0, MAX_STRAY_SHAPES);
}

/**
 * Divides the lines that neither start a record nor look like a stack trace. A line is `announced` if it follows an open
 * end or the name of an exception in the same record. The others are `stray`. `isInTrace` is true if any of these lines
 * directly follows a frame, or is between the header of a record and its frames.
 */
export function looseLines(
  lines: Lines,
  isStart: (line: Uint8Array) => boolean,
): { readonly announced: Lines; readonly stray: Lines; readonly isInTrace: boolean } {
  const announced: Uint8Array[] = [];
  const stray: Uint8Array[] = [];
  let [isOpen, isInTrace, hasHeader, hasLooseLine] = [false, false, false, false];
  for (const [index, line] of lines.entries()) {
    if (isStart(line)) [isOpen, hasHeader, hasLooseLine] = [false, true, false];
    else if (isTrace(line) && !isStatusLine(line)) {
      // The message of an exception can span lines, but ends at its first frame.
      isOpen = isException(line) || (isOpen && !isFrame(line) && !/^[\]}]/.test(textOf(line)));
      isInTrace ||= hasHeader && hasLooseLine && (isFrame(line) || BEFORE_PHP_FRAMES.test(textOf(line)));
    } else {
      const previous = lines[index - 1] ?? line.subarray(0, 0);
      isOpen ||= OPEN_END.test(latin1Of(previous));
      isInTrace ||= isFrame(previous) || endsTraceback(lines, index);
      hasLooseLine = true;
      if (!HEADER_ONLY.test(latin1Of(previous))) (isOpen ? announced : stray).push(line);
    }
  }
  return { announced, stray, isInTrace };
}

/** Whether a line is a frame of a stack trace in Java, JavaScript, .NET, Python or Go. */
export const isFrame = (line: Uint8Array): boolean => /^(?:\s+at |\s*File "|\t\S+\.go:\d)/.test(textOf(line));

/** Whether an unindented line follows the last frame of a Python traceback, where it names the exception. */
export const endsTraceback = (lines: Lines, index: number): boolean =>
  lines[index - 1]?.[0] === 0x20 &&
  lines.slice(Math.max(0, index - 3), index).some((line) => /^ +File "/.test(textOf(line)));

/** Whether the lines before a file's first record are a banner, as opposed to the rest of a truncated record. */
export function startsWithBanner(lines: Lines, begins: readonly string[]): boolean {
  const leading = lines.slice(
    0,
    Math.max(
      0,
      lines.findIndex((line) => hasShape(line, begins)),
    ),
  );
  const [first] = leading;
  if (first !== undefined && isSentence(first)) return true;
  const isCut = leading.some((line) => isFrame(line) || /^[\]}]/.test(textOf(line)));
  return leading.filter((line) => !beginsRecord(line, begins)).length > 1 && !isCut;
}

/**
 * Returns the shapes for a log in which a stack trace is a record of its own, unless each one follows an error message.
 * Python names the exception last.
 */
export function tracesAsRecords(lines: Lines): readonly string[] {
  const isTraceback = (line: Uint8Array): boolean => textOf(line).startsWith("Traceback ");
  const isPython = lines.some(isTraceback);
  const before = lines.flatMap((line, index) =>
    (isPython ? isTraceback : isException)(line) ? [lines[index - 1]] : [],
  );
  const followsError = (line: Uint8Array | undefined): boolean =>
    line !== undefined && /^(?!\{).*\b(?:ERROR|FATAL|CRITICAL|SEVERE)\b|^During handling|^The above/.test(textOf(line));
  if (before.length > 0 && before.every(followsError)) return textShapes(lines);
  return [...textShapes(lines), isPython ? "Traceback " : RULES.exceptions];
}
