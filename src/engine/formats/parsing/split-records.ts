/** Splits a text into records outside a scan, with the splitter of a scan. */

import { Batch } from "../../batches/batch.js";
import { type Scratch, withText } from "../../batches/scratch.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { FAILED_CURSOR, LINE_BYTES } from "../../kernels/layout.js";
import { startsRecord } from "../lines/line-kinds.js";
import { joinLines, type LogRecord, splitLines } from "../lines/lines.js";
import { skipsNuls, splitsAtNuls } from "../lines/nul-runs.js";
import { recordRule } from "../lines/record-rule.js";
import { recordReachOf } from "../lines/record-shapes.js";
import { linesInPiece, xmlPiecesOf } from "../lines/xml-elements.js";
import type { ElementRule, Format, RecordJoin } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import { csvRuleOf, LineSplitter, type RowKind, splitTextAt } from "../steps/line-splitter.js";
import { runBetweenNuls } from "../steps/nul-parts.js";
import { TextJoiner } from "../steps/text-joiner.js";
import { wrapperReader } from "./unwrap-line.js";

/** How lines form records. Without any rule, each line is one. */
export interface SplitRule {
  readonly startShapes?: readonly string[] | undefined;
  readonly joins?: RecordJoin | undefined;
  readonly csv?: RowKind["csv"];
  /** Replaces the usual limit on the distance between the first and the last line of a record. */
  readonly reachBytes?: number;
  /** See lines/nul-runs.ts for these two. */
  readonly skipsNuls?: boolean;
  readonly splitsAtNuls?: boolean;
}

class TextSplitter {
  readonly #scratch: Scratch;
  readonly #batch: Batch;
  readonly #splitter: LineSplitter;

  constructor(scratch: Scratch) {
    this.#scratch = scratch;
    this.#batch = new Batch(scratch.kernels);
    this.#splitter = new LineSplitter(scratch.kernels, this.#batch.lines, this.#batch.records);
  }

  /** A copy of `text` is at `start`. */
  split(rule: SplitRule, text: Uint8Array, start: Address): readonly LogRecord[] {
    const records: LogRecord[] = [];
    const take = (rows: number): number => {
      for (let row = 0; row < rows; row += 1) records.push(this.#recordAt(row * LINE_BYTES, rule, text, start));
      return rows;
    };
    const end = start + text.length;

    this.#splitter.begin();
    this.#splitter.split({ ...splitTextAt(start, end), origin: -start }, this.#kindOf(rule), {
      onBatch: (rows) => (rule.splitsAtNuls === true ? runBetweenNuls(this.#batch, rows, take) : take(rows)),
    });
    return records;
  }

  #kindOf({ startShapes, joins, csv, reachBytes }: SplitRule): RowKind {
    const batch = this.#batch;
    if (joins !== undefined) {
      const { wrapper, ...options } = joins;
      const key = `joiner ${reachBytes} ${JSON.stringify(options)}`;
      return { joiner: this.#scratch.cached(wrapper, key, () => new TextJoiner(batch, joins, reachBytes)) };
    }
    if (startShapes === undefined) return { csv };
    const reach = reachBytes ?? recordReachOf(startShapes);
    const key = `rule ${reach} ${startShapes.join("\n")}`;
    return { csv, records: batch.shared(key, () => recordRule(batch.kernels, startShapes, reach)) };
  }

  /** `entry` is the offset of a row in the batch's lists. */
  #recordAt(entry: number, rule: SplitRule, text: Uint8Array, origin: Address): LogRecord {
    const scratch = this.#scratch;
    const { lines, records, joinedTexts, joinedRaws } = this.#batch;
    const word = (list: Address, offset = 0): number => scratch.memory.view.getUint32(list + entry + offset, true);
    const lineStart = word(lines);
    if (rule.skipsNuls === true && text[lineStart - origin] === 0) scratch.call.skipNuls(lines + entry, 1);
    const start = word(lines);
    const first = text.subarray(start - origin, word(lines, 4) - origin);
    const count = (rule.joins ?? rule.startShapes ?? rule.csv) === undefined ? 1 : word(records, 4);
    if (rule.joins === undefined) {
      const whole =
        count === 1 || rule.csv !== undefined ? first : text.subarray(start - origin, word(records) - origin);
      return { first, text: whole, lines: count, ...(start > lineStart && { nuls: start - lineStart }) };
    }
    const [innerStart, firstEnd] = [word(joinedTexts), word(joinedTexts, 4)];
    if (innerStart === FAILED_CURSOR) return { first, text: first, lines: 1 };
    return {
      first,
      text: count === 1 ? first : scratch.copy(word(joinedRaws), word(joinedRaws) + word(joinedRaws, 4)),
      lines: count,
      inner: {
        text: scratch.copy(innerStart, count === 1 ? firstEnd : word(records)),
        firstLength: firstEnd - innerStart,
      },
    };
  }
}

/** Returns the records of a text, ordered by their first line, which is a view into `text`. */
export const splitRecords = (rule: SplitRule, text: Uint8Array): readonly LogRecord[] =>
  withText(text, 0, (scratch, start) =>
    scratch.row.shared("text splitter", () => new TextSplitter(scratch)).split(rule, text, start),
  );

/** Like {@link splitRecords}, by the rules of a format. */
export function recordsOf(format: Format, text: Uint8Array): readonly LogRecord[] {
  const { startShapes, joins, elements } = format;
  if (elements !== undefined) return splitElements(elements, text);
  const nuls = { skipsNuls: skipsNuls(format), splitsAtNuls: splitsAtNuls(format) };
  return splitRecords({ ...nuls, startShapes, joins, csv: csvRuleOf(format) }, text);
}

/** Like {@link recordsOf}, for lines that need not be adjacent. The records refer to a copy of them. */
export const recordsOfLines = (format: Format, lines: readonly Uint8Array[]): readonly LogRecord[] =>
  recordsOf(format, joinLines(lines));

/** The first line of an XML record is all of it. */
function splitElements(rule: ElementRule, bytes: Uint8Array): readonly LogRecord[] {
  const whole = latin1Of(bytes);
  return xmlPiecesOf(rule, whole).map(({ start, end, isMarkup }) => {
    const text = bytes.subarray(start, isMarkup ? start : end);
    return { first: text, text, lines: linesInPiece(whole.slice(start, end)) };
  });
}

/** Whether a record only continues another one, as the lines of a stack trace do in a text that begins within it. */
export function isContinuation({ startShapes, joins }: Format, { first, inner }: LogRecord): boolean {
  if (joins === undefined) return startShapes !== undefined && !startsRecord(first, startShapes);
  // Journal entries also start a record after a pause.
  if (joins.startShapes === undefined || joins.entries !== undefined) return false;
  return inner !== undefined && !startsRecord(inner.text.subarray(0, inner.firstLength), joins.startShapes);
}

export interface InnerLines {
  readonly lines: readonly Uint8Array[];
  /** Whether any of them lacks its last part, which may follow later. */
  readonly hasPartialLine: boolean;
}

/** Returns the inner text of each line, with partial lines joined. Drops lines that the wrapper does not parse. */
export function innerTexts({ startShapes: _, ...joins }: RecordJoin, lines: readonly Uint8Array[]): InnerLines {
  const records = splitRecords({ joins }, joinLines(lines));
  return {
    lines: records.flatMap(({ inner }) => (inner === undefined ? [] : [inner.text])),
    get hasPartialLine() {
      const unwrap = wrapperReader(joins);
      return records.some(({ text }) => unwrap(splitLines(text).at(-1) ?? text)?.isPart);
    },
  };
}
