/** Formats the records of `search` and `tail`: as readable text, as the original lines, or as NDJSON. */

import { basename, sep } from "node:path";
import { getOrCreate } from "../../base/get-or-create.js";
import { displayWidth, safeJson, safeText } from "../../base/safe-text.js";
import { wrapWords } from "../../base/wrap-words.js";
import { unwrapped, unwrappedRecord } from "../../client/search/container-line.js";
import { fieldsOfRecord } from "../../client/search/record-fields.js";
import { type SyslogOrigin, syslogOriginOf } from "../../client/search/syslog-origin.js";
import { type LogRecord, type MatchRange, matchFinder, recordJson, type Search } from "../../engine/front/search.js";
import { offsetOfMoment, offsetsOf, timestampParts, timeZoneNamed } from "../../engine/front/time.js";
import { parsePodPath, podColor } from "../../job/pods.js";
import { asciiText, HUES, type Paint, painter, type TerminalOptions } from "../../report/terminal/terminal-style.js";
import { reportTerminal } from "../output/report-terminal.js";
import { standardOutput } from "../output/standard-streams.js";

export const RECORD_OUTPUTS = ["text", "raw", "unwrapped", "ndjson"] as const;
export type RecordOutput = (typeof RECORD_OUTPUTS)[number];

/** Whether an output has nothing but the text of the logs. */
export const isVerbatim = (output: string): boolean => output === "raw" || output === "unwrapped";

export interface PrinterOptions extends TerminalOptions {
  readonly output: RecordOutput;
  /** On a terminal, control characters are escaped in every output format. */
  readonly isTTY: boolean;
  /** Its terms are highlighted. */
  readonly search: Search;
  /** The zone of displayed times. The default is UTC. */
  readonly timeZone?: string | undefined;
  /** Adds the node and the file to each line, or the namespace, pod and container. */
  readonly showsOrigin?: boolean | undefined;
  /** Shortens the name of a file for display. The default is its base name. */
  readonly shortName?: ((file: string) => string) | undefined;
  /** Marks matches with `>`, to distinguish them from context. */
  readonly marksMatches?: boolean | undefined;
  /** Replaces continuation lines, such as a stack trace, with their count, unless they contain a match. */
  readonly folds?: boolean | undefined;
}

const LEVEL_STYLES: ReadonlyMap<string | null, { readonly mark: string; readonly style: Parameters<Paint>[0] }> =
  new Map([
    ["fatal", { mark: "■", style: "failure" }],
    ["error", { mark: "■", style: "failure" }],
    ["warn", { mark: "◆", style: "warning" }],
  ]);
const BARS = "·▁▂▃▄▅▆▇█";
const TIME_WIDTH = "14:19:26.604".length;
const LEVEL_WIDTH = "■ error".length;
const INDENT = " ".repeat(TIME_WIDTH + LEVEL_WIDTH + 2);

/** Returns a printer for standard output. The default format is text on a terminal, and raw lines elsewhere. */
export function printerFor(
  { output }: { readonly output?: RecordOutput | undefined },
  search: Search,
  options: Partial<PrinterOptions> = {},
): RecordPrinter {
  const stream = standardOutput();
  const isTTY = stream.isTTY === true;
  return new RecordPrinter({
    ...reportTerminal(stream),
    output: output ?? (isTTY ? "text" : "raw"),
    isTTY,
    search,
    ...options,
  });
}

export class RecordPrinter {
  readonly options: PrinterOptions;
  readonly paint: Paint;
  #findMatches: ((text: string) => readonly MatchRange[]) | undefined;
  /** The rules of the time zone, or undefined for UTC. */
  readonly #zone: string | undefined;
  readonly #levels = new Map<string | null, string>();
  #date = "";
  /** The widest origin so far, so that messages stay aligned. */
  #originWidth = 0;
  /** Up to two of the hosts in syslog headers so far. A host is shown only if there are several. */
  readonly #hosts = new Set<string>();

  constructor(options: PrinterOptions) {
    this.options = options;
    this.paint = painter(options.colors);
    this.#zone = options.timeZone === undefined ? undefined : timeZoneNamed(options.timeZone)?.rules;
  }

  /** Returns one or more lines, each with a newline. In text, a line with the date precedes the first record of a day. */
  format(record: LogRecord): string {
    const { output, isTTY } = this.options;
    if (output === "text") return this.#text(record);
    if (isVerbatim(output)) {
      const text = output === "raw" ? record.raw : unwrapped(record.raw);
      return `${isTTY ? linesOf(text).map(printable).join("\n") : text}\n`;
    }
    const json = JSON.stringify(recordJson(record));
    return `${isTTY ? safeJson(json) : json}\n`;
  }

  /** Formats records with aligned origins. */
  formatAll(records: readonly LogRecord[]): string {
    if (this.options.output === "text") this.align(records);
    return records.map((record) => this.format(record)).join("");
  }

  /** Returns a line with `text` in a horizontal rule. */
  rule(text: string): string {
    const title = text === "" ? "" : ` ${safeText(text)} `;
    const rest = "─".repeat(Math.max(2, this.options.width - displayWidth(title) - 2));
    return `${this.paint("dim", this.drawn("──"))}${title}${this.paint("dim", this.drawn(rest))}\n`;
  }

  /** Replaces drawing characters if the terminal supports only ASCII. */
  drawn(text: string): string {
    return this.options.isAscii === true ? asciiText(text) : text;
  }

  /** Returns a level with its mark, in a column of fixed width. */
  level(level: string | null): string {
    return getOrCreate(this.#levels, level, () => {
      const { mark = " ", style = "dim" } = LEVEL_STYLES.get(level) ?? {};
      return this.paint(style, `${this.drawn(mark)} ${safeText(level ?? "")}`.padEnd(LEVEL_WIDTH));
    });
  }

  /** Returns one bar for each count, scaled to the highest. */
  sparkline(counts: readonly number[]): string {
    const highest = Math.max(1, ...counts);
    const bars = counts.map((count) => BARS.charAt(Math.ceil((count / highest) * (BARS.length - 1)))).join("");
    return this.paint("bar", this.drawn(this.options.isAscii === true ? bars.replaceAll("·", " ") : bars));
  }

  /** Returns the date and the time of day, with milliseconds, in the printer's zone. */
  clock(micros: bigint): { readonly date: string; readonly time: string } {
    const offset = this.#zone === undefined ? 0n : offsetOfMoment(offsetsOf(this.#zone), micros);
    const { date, time, fraction } = timestampParts(micros + offset);
    return { date, time: `${time}.${fraction.padEnd(3, "0").slice(0, 3)}` };
  }

  /** Aligns the origins of these records from the first line on. */
  align(records: readonly LogRecord[]): void {
    for (const record of records) {
      if (this.options.showsOrigin === true)
        this.#originWidth = Math.max(this.#originWidth, displayWidth(this.#origin(record)));
      const host = this.#hosts.size < 2 ? syslogOriginOf(record)?.host : undefined;
      if (host !== undefined) this.#hosts.add(host);
    }
  }

  #text(record: LogRecord): string {
    const { showsOrigin, marksMatches, folds, isTTY, width, timeZone = "UTC" } = this.options;
    const { date = this.#date, time = "" } = record.time === null ? {} : this.clock(record.time);
    const heading = date === this.#date ? "" : `${this.paint("dim", `${date} ${timeZone}`)}\n`;
    this.#date = date;
    const margin = marksMatches !== true ? "" : record.match ? "> " : "  ";
    let text = `${margin}${this.paint("dim", time.padEnd(TIME_WIDTH))} ${this.level(record.level)} `;
    this.align([record]);
    if (showsOrigin === true) {
      const origin = this.#origin(record);
      const pod = record.container?.name ?? parsePodPath(record.file)?.pod;
      const style = pod === undefined ? undefined : HUES[podColor(pod, HUES.length)];
      text += `${this.paint(style ?? "moved", origin + " ".repeat(this.#originWidth - displayWidth(origin)))} `;
    }
    const [first, ...rest] = this.#body(unwrappedRecord(record));
    const isFolded = folds === true && rest.length > 0 && rest.every((line) => this.#matches(line).length === 0);
    text += isFolded ? `${first} ${this.paint("dim", `[+${rest.length}]`)}\n` : `${first}\n`;
    for (const line of isFolded ? [] : rest) text += `${margin}${INDENT}${this.#highlight(line)}\n`;
    return heading + (isTTY ? wrapWords(text, width, margin.length + INDENT.length) : text);
  }

  #origin({ node, file, container }: LogRecord): string {
    const { shortName = basename } = this.options;
    const path = parsePodPath(file);
    if (path !== undefined) return safeText(`${path.namespace} ${path.pod} ${path.container}`);
    return safeText(`${node === null ? "" : `${node} `}${container?.name ?? shortName(file)}`);
  }

  /** Returns the formatted first line, followed by the unformatted continuation lines. */
  #body(record: LogRecord): readonly [string, ...string[]] {
    const { raw, message } = record;
    const fields = fieldsOfRecord(record);
    if (fields === undefined) {
      // The message alone would hide a match that is only in another part of the record, such as the thread name.
      const sender = this.#sender(syslogOriginOf(record));
      const shown = sender + message;
      const isShortened = message !== "" && (this.#matches(shown).length > 0 || this.#matches(raw).length === 0);
      const [first = "", ...rest] = linesOf(isShortened ? shown : raw);
      return [this.#highlight(first), ...rest];
    }
    const [first = "", ...rest] = message === raw ? [] : linesOf(message);
    const words = first === "" ? [] : [this.#highlight(first)];
    for (const { name, value } of fields) {
      if (value.trimEnd().includes("\n")) rest.push(...linesOf(`${name}: ${value}`));
      else
        words.push(this.paint("dim", `${printable(name)}=`) + this.#highlight(/\s/.test(value) ? `"${value}"` : value));
    }
    return [words.join(" "), ...rest];
  }

  /** Returns the text that precedes the message of a syslog record, as in `db-2 postgres[12]: `. */
  #sender(origin: SyslogOrigin | undefined): string {
    if (origin === undefined) return "";
    const { host = "", program } = origin;
    const showsHost = host !== "" && (this.#hosts.size > 1 || this.#matches(host).length > 0);
    return `${showsHost ? `${host} ` : ""}${program}: `;
  }

  #matches(text: string): readonly MatchRange[] {
    this.#findMatches ??= matchFinder(this.options.search);
    return this.#findMatches(text);
  }

  #highlight(line: string): string {
    let [text, copied] = ["", 0];
    for (const [start, end] of this.options.colors ? this.#matches(line) : []) {
      text += printable(line.slice(copied, start)) + this.paint("match", printable(line.slice(start, end)));
      copied = end;
    }
    return text + printable(line.slice(copied));
  }
}

const linesOf = (text: string): readonly string[] =>
  text.includes("\n") ? text.replace(/\r?\n$/, "").split(/\r?\n/) : [text];

/** Stack traces are indented with tabs. */
const printable = (text: string): string => safeText(text.includes("\t") ? text.replaceAll("\t", "    ") : text);

/** Returns a function that keeps as few directories of a path as distinguish these paths. Without paths, it keeps all. */
export function shortNames(paths: readonly string[]): (file: string) => string {
  const suffix = (path: string, depth: number): string => path.split(sep).slice(-depth).join(sep);
  const count = new Set(paths).size;
  let depth = count === 0 ? Number.POSITIVE_INFINITY : 1;
  while (new Set(paths.map((path) => suffix(path, depth))).size < count) depth += 1;
  return (file) => suffix(file, depth);
}
