/** Draws the logs of a scenario: some from the format corpus and the benchmark's generator, and some that reuse their names. */

import { LOG_FORMATS } from "../../../support/logs/generator/line-formats.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../../support/logs/generator/log-generator.js";
import type { RandomStream } from "../../../support/random-stream.js";
import { CORPUS_LOGS } from "./format-logs.js";

export interface DrawnLog {
  /** Unique in its scenario. */
  readonly file: string;
  readonly text: Buffer;
  /** Names with values, including those that `SELECT *` does not show. */
  readonly values: readonly (readonly [name: string, value: string])[];
}

/** Known formats declare the first ones. */
const NAMES = ["status", "Status", "pid", "bytes", "time", "host", "took", "db", "minute", "user", "body.code"];

type Scalar = string | number | boolean;

const VALUES: Readonly<Record<string, (random: RandomStream) => Scalar>> = {
  integers: (random) => random.pick([4, 7, 200, 404, 503, 5432]),
  quoted: (random) => random.pick(["7", "200", "500", "503"]),
  fractions: (random) => random.pick([0.25, 1.5, 503.5, 1200.75]),
  durations: (random) => random.pick(["9ms", "1500ms", "2s"]),
  commas: (random) => random.pick(["1,500", "12,75"]),
  words: (random) => random.pick(["ok", "failed", "main", "E7"]),
  booleans: (random) => random.chance(0.5),
  timestamps: (random) => `2026-03-0${random.integer(1, 9)}T10:00:00Z`,
  epochs: (random) => 1_772_445_600 + random.integer(0, 99),
  codes: (random) => random.pick(["007", "042", "503"]),
};

type Pairs = readonly (readonly [string, Scalar])[];

const stampOf = (line: number): string => new Date(Date.UTC(2026, 2, 2, 10) + line * 1000).toISOString();
const pairsText = (pairs: Pairs): string => pairs.map(([name, value]) => `${name}=${value}`).join(" ");
const jsonLine = (line: number, message: string, pairs: Pairs = []): string =>
  JSON.stringify({ ts: stampOf(line), level: "info", msg: message, ...Object.fromEntries(pairs) });

/** Each writes one line. `text` is its message. */
const SYNTAXES: Readonly<Record<string, (line: number, pairs: Pairs, text: string) => string>> = {
  json: (line, pairs, text) => jsonLine(line, text, pairs),
  logfmt: (line, pairs, text) => `ts=${stampOf(line)} level=info msg="${text}" ${pairsText(pairs)}`,
  csv: (line, pairs, text) => [stampOf(line), text, ...pairs.map(([, value]) => JSON.stringify(value))].join(),
  syslog: (line, pairs, text) => `${stampOf(line)} gate api[71]: ${text} ${pairsText(pairs)}`,
  message: (line, pairs, text) => jsonLine(line, `${text} ${pairsText(pairs)}`),
  prose: (line, pairs, text) =>
    `${stampOf(line)} WARN ${text} cannot reach ${pairs.map(([name, value]) => `${name}:${value}`).join(" or ")}`,
};

/** A log of this many padded lines has records that no sample contains, such as the one at a quarter of its length. */
const LONG_LINES = 1200;
const PADDING = "request handled ".repeat(40).trim();

function drawConflictingLog(random: RandomStream, names: readonly string[]): Omit<DrawnLog, "file"> {
  const syntax = random.pick(["json", "json", "json", ...Object.keys(SYNTAXES)]);
  const drawValue = () => random.pick(Object.values(VALUES));
  const chosen = [...new Set(Array.from({ length: random.integer(1, 3) }, () => random.pick(names)))];
  const columns = chosen.map((name) => ({ name, draw: drawValue() }));
  const isLong = syntax !== "csv" && random.chance(0.12);
  const count = isLong ? LONG_LINES : random.integer(3, 12);
  const rows = Array.from({ length: count }, (): Pairs => columns.map(({ name, draw }) => [name, draw(random)]));
  const odd: Pairs = isLong ? [[random.pick(names), drawValue()(random)]] : [];
  if (isLong) rows[count / 4] = [...new Map([...(rows[0] ?? []), ...odd])];
  const lines = rows.map((pairs, line) => SYNTAXES[syntax]?.(line, pairs, isLong ? PADDING : "done"));
  if (syntax === "csv") lines.unshift(["ts", "msg", ...chosen].join());
  const values = [...rows.slice(0, 3).flat(), ...odd].map(([name, value]) => [name, String(value)] as const);
  return { text: Buffer.from(`${lines.join("\n")}\n`), values };
}

function drawKnownLog(random: RandomStream): Omit<DrawnLog, "file"> {
  if (random.chance(0.6)) return { text: random.pick(CORPUS_LOGS).text, values: [] };
  const options = { seed: random.integer(1, 1e6), format: random.pick(LOG_FORMATS), length: { lines: 60 } };
  const blocks = Array.from(generateLog({ ...DEFAULT_LOG_OPTIONS, ...options }), (block) => Buffer.from(block));
  return { text: Buffer.concat(blocks), values: [] };
}

/** Returns 2 to 30 logs. Small numbers are more likely, because a conflict between two logs is the easiest to understand. */
export function drawLogs(random: RandomStream): readonly DrawnLog[] {
  const names = Array.from({ length: 4 }, () => random.pick(NAMES));
  return Array.from({ length: Math.floor(2 * 15.5 ** random.next()) }, (_, index) => ({
    file: `${String(index).padStart(2, "0")}.log`,
    ...(random.chance(0.55) ? drawConflictingLog(random, names) : drawKnownLog(random)),
  }));
}
