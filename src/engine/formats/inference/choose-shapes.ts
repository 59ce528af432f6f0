/**
 * Chooses the shapes that start records. The kernels look at one line at a time, so this module reads the sample in context and
 * picks the shapes that come closest to that reading.
 *
 * A wrong split leaves a row without a time, which gets a note. A wrong join hides a line, so the split is the safer
 * error.
 */

import { classifyLine, endsTraceback, STATUS_LINES } from "../lines/classify-line.js";
import { hasShape, startsRecord } from "../lines/line-kinds.js";
import { literal, RULES } from "../lines/record-shapes.js";
import { isIndented } from "../lines/sample-lines.js";

type Lines = readonly Uint8Array[];
type Shapes = readonly string[];

/** Each shape slows down the scan of continuation lines. */
const MAX_STRAY_SHAPES = 8;

/** The lines that neither start a record nor look like a stack trace. */
interface LooseLines {
  /** Those that look like data, follow an unfinished line or the name of an exception, or follow an error and have no label. */
  readonly continuing: Lines;
  readonly stray: Lines;
  /** Whether one of them directly follows a frame, or is between the header of a record and its frames. */
  readonly isInTrace: boolean;
}

function looseLines(lines: Lines, startShapes: Shapes): LooseLines {
  const continuing: Uint8Array[] = [];
  const stray: Uint8Array[] = [];
  let isInTrace = false;
  let record = { hasHeader: false, isError: false, isOpen: false, hasLooseLine: false };
  for (const [index, line] of lines.entries()) {
    if (startsRecord(line, startShapes)) {
      record = { hasHeader: true, isError: classifyLine(line).isErrorHeader, isOpen: false, hasLooseLine: false };
    } else if (classifyLine(line).isTrace && !classifyLine(line).isStatusLine) {
      // The message of an exception can span lines, but ends at its first frame.
      record.isOpen =
        classifyLine(line).isException ||
        (record.isOpen && !classifyLine(line).isFrame && !/^[\]}]/.test(classifyLine(line).start));
      record.isError &&= !classifyLine(line).isFrame;
      isInTrace ||= record.hasHeader && record.hasLooseLine && classifyLine(line).showsFrames;
    } else {
      const previous = lines[index - 1] ?? line.subarray(0, 0);
      record.isOpen ||= classifyLine(previous).isUnfinished;
      record.hasLooseLine = true;
      isInTrace ||= classifyLine(previous).isFrame || endsTraceback(lines, index);
      const continues = record.isOpen || classifyLine(line).isData || (record.isError && !classifyLine(line).isLabeled);
      if (!continues) record.isError = classifyLine(line).isErrorHeader;
      if (!classifyLine(previous).isHeaderOnly) (continues ? continuing : stray).push(line);
    }
  }
  return { continuing, stray, isInTrace };
}

const statusShapes = (lines: Lines): Shapes =>
  STATUS_LINES.filter((shape) => lines.some((line) => hasShape(line, [shape])));

/** Returns shapes that match the starts of these very lines. */
function literalShapes(lines: Lines): Shapes {
  const starts = lines.filter((line) => !classifyLine(line).isStatusLine).map((line) => classifyLine(line).start);
  const shapes = starts.map(literal);
  return [...new Set([...statusShapes(lines), ...shapes])].slice(0, MAX_STRAY_SHAPES);
}

/** Returns the shapes with which every line starts a record, unless it belongs to a stack trace or is indented. */
export const textShapes = (lines: Lines): Shapes => [RULES.text, ...statusShapes(lines)];

/**
 * Returns shapes for the lines that a format with the shapes `startShapes` would append to unrelated records. Returns none unless a
 * label or `isShared` shows that another program writes to the file.
 */
export function strayShapes(startShapes: Shapes, lines: Lines, isShared: boolean): Shapes {
  const { stray, continuing, isInTrace } = looseLines(lines, startShapes);
  if (!isShared && !stray.some((line) => classifyLine(line).isLabeled)) return [];
  // The stray lines may then belong to stack traces.
  if (isInTrace) return statusShapes(stray);
  // The rule for all text would also separate the second line of a two-line record.
  if (lines.some((line) => classifyLine(line).isHeaderOnly))
    return literalShapes(stray.filter((line) => /^(?![A-Z]+: )\w{3}/.test(classifyLine(line).start)));
  return stray.length > continuing.length
    ? textShapes(stray)
    : literalShapes(stray.filter((line) => classifyLine(line).isLabeled));
}

/** Returns `headers` and the starts of the stray lines, or undefined unless most lines without a header continue a message. */
export function shapesWith(headers: Shapes, lines: Lines): Shapes | undefined {
  const { continuing, stray } = looseLines(lines, headers);
  return continuing.length > stray.length ? [...headers, ...literalShapes(stray)] : undefined;
}

/** Returns the shapes with which only a line with a time starts a record, or undefined if another program seems to write the others. */
export function clockShapes(lines: Lines): Shapes | undefined {
  const { continuing, stray } = looseLines(lines, [RULES.clock]);
  if (continuing.length >= stray.length) return [RULES.clock, ...literalShapes(stray)];
  const isShared = stray[0] === lines[0] || stray.some((line) => classifyLine(line).isLabeled);
  return isShared ? undefined : [RULES.clock];
}

/** A word or a step of a script, as in `==> Launching`. The rest of a damaged record does not start like this. */
const BANNER = /^(?!Caused by)(?:[A-Z][A-Za-z]+:? +\S|(?:[=-]*>|\+| \*) \S)/;

/** Whether the lines before a file's first record are a banner, as opposed to the rest of a truncated record. */
export function startsWithBanner(lines: Lines, startShapes: Shapes): boolean {
  const firstRecord = lines.findIndex((line) => hasShape(line, startShapes));
  const leading = lines.slice(0, Math.max(0, firstRecord));
  const [first] = leading;
  if (first !== undefined && BANNER.test(classifyLine(first).start)) return true;
  const isCut = leading.some((line) => classifyLine(line).isFrame || /^[\]}]/.test(classifyLine(line).start));
  return leading.filter((line) => !startsRecord(line, startShapes)).length > 1 && !isCut;
}

/** Whether Python may follow a line with a traceback. The last line of another traceback is not such a message. */
const introducesTraceback = (line: Uint8Array): boolean =>
  /^(?![\w.]+(?:Error|Exception):).*(?:error|exception|fail|fatal|critical)/i.test(classifyLine(line).start);

/**
 * Returns the shapes for a log in which a stack trace is a record of its own, unless most of them follow an error message.
 * Python names the exception last.
 */
export function tracesAsRecords(lines: Lines): Shapes {
  const isTraceback = (line: Uint8Array): boolean => classifyLine(line).start.startsWith("Traceback ");
  const isPython = lines.some(isTraceback);
  const startsTrace = (line: Uint8Array): boolean => (isPython ? isTraceback(line) : classifyLine(line).isException);
  const isError = (line: Uint8Array): boolean =>
    isPython ? introducesTraceback(line) : classifyLine(line).isErrorHeader;
  const before = lines.flatMap((line, index) => (startsTrace(line) ? [lines[index - 1]] : []));
  const errors = before.filter((line) => line !== undefined && line[0] !== 0x7b && !isIndented(line) && isError(line));
  if (errors.length * 2 > before.length) return textShapes(lines);
  // Ruby starts an uncaught exception with the path of its first frame.
  const ruby = lines.some((line) => classifyLine(line).start.startsWith("\tfrom ")) ? ["/"] : [];
  return [...textShapes(lines), ...ruby, isPython ? "Traceback " : RULES.exceptions];
}
