/** Maps the level names and numbers of logging libraries to the six values of `_level`. */

import { assert } from "../../../base/assert.js";

/** The values of `_level`, by increasing severity. */
export const LEVELS = ["trace", "debug", "info", "warn", "error", "fatal"] as const;
export type Level = (typeof LEVELS)[number];

/**
 * How to interpret a number. Names are accepted on every scale except `status`.
 * - `common`: by magnitude, as a syslog severity (3 to 7), a pino level (10 to 69) or a Monolog level (100 to 600).
 *   0 to 2 are not levels: they are fatal in syslog, but harmless on most other scales.
 * - `names`: numbers are not levels.
 * - `windows`, `entry-type`: the `StandardEventLevel` and the `EventLogEntryType` of Windows.
 * - `ocsf`: the `severity_id` of OCSF, from Informational and Low to Critical and Fatal.
 * - `status`: an HTTP status code.
 */
export type LevelScale =
  | "common"
  | "names"
  | "syslog"
  | "python"
  | "otlp"
  | "google"
  | "nextcloud"
  | "ocsf"
  | "windows"
  | "entry-type"
  | "status";

/**
 * The names of each level, in four groups by how much evidence they are outside a level field:
 * 1. common names, which need neither capitals nor brackets;
 * 2. other names;
 * 3. ordinary words that PostgreSQL, MySQL, Loguru and others write in place of a level;
 * 4. names that count only as the value of a level field.
 */
const NAMES: Readonly<Record<Level, string>> = {
  info: "info notice information | inf informational noti notic note " + "| log system success audit config | http i n",
  warn: "warn warning | wrn wrng warni | | deprecated w",
  error: "error | err erro eror errr severe | fail | failure exception crash e",
  debug: "debug | dbg dbug debu debg | fine | timing d",
  trace: "trace | trc trce trac finest finer verbose vrb | verb | silly t v",
  fatal:
    "fatal critical | ftl fata fatl crit criti crt alrt emer emerg emergency emgc panic pani pnc dpanic | alert | fault f c",
};

const wordsOf = (text = ""): readonly string[] => text.match(/\w+/g) ?? [];
const groupOf = (index: number): readonly string[] =>
  Object.values(NAMES).flatMap((names) => wordsOf(names.split("|")[index]));

/** PostgreSQL writes these in place of a level on the lines that follow a message of any level. */
export const DETAILS = wordsOf("statement detail hint context query location");

export const COMMON_LEVELS = groupOf(0);
export const CLEAR_LEVELS = [...COMMON_LEVELS, ...groupOf(1)];
/** The names that text formats recognize, in lowercase. The two lists above are prefixes of this one. */
export const LEVEL_NAMES = [...CLEAR_LEVELS, ...groupOf(2), ...DETAILS];

/** Matches unknown levels. Uppercase ones such as `AUDIT2` parse, but are not evidence for a format. */
export const NO_LEVEL = new RegExp(`^(?!(?:${LEVEL_NAMES.join("|")}|debug[1-5])$)`, "i");

const BY_NAME: ReadonlyMap<string, Level> = new Map(
  LEVELS.flatMap((level) => wordsOf(NAMES[level]).map((name) => [name, level] as const)),
);

/** Returns the uppercase names of the levels from `lowest` to `highest`, and other spellings of levels. */
export function levelNames(lowest: Level, highest: Level, ...spellings: readonly string[]): readonly string[] {
  const names = [...LEVELS.slice(LEVELS.indexOf(lowest), LEVELS.indexOf(highest) + 1), ...spellings];
  for (const name of spellings) assert(BY_NAME.has(name), `"${name}" is the name of a level`);
  return names.map((name) => name.toUpperCase());
}

/** Like {@link levelNames}, as a group of a regular expression that captures nothing. */
export const levelPattern = (lowest: Level, highest: Level, ...spellings: readonly string[]): string =>
  `(?:${levelNames(lowest, highest, ...spellings).join("|")})`;

/** Each entry is the first number of a range and the level of that range. Null marks numbers that are not levels. */
type Ranges = readonly (readonly [number, Level | null])[];

// biome-ignore-start format: one scale per line
const SYSLOG: Ranges = [
  [0, "fatal"],
  [3, "error"],
  [4, "warn"],
  [5, "info"],
  [7, "debug"],
  [8, null],
];
const PINO: Ranges = [
  [10, "trace"],
  [20, "debug"],
  [30, "info"],
  [40, "warn"],
  [50, "error"],
  [60, "fatal"],
  [70, null],
];
const MONOLOG: Ranges = [
  [100, "debug"],
  [200, "info"],
  [300, "warn"],
  [400, "error"],
  [500, "fatal"],
  [601, null],
];
const SCALES: Readonly<Record<LevelScale, Ranges>> = {
  common: [...SYSLOG.slice(1), ...PINO, ...MONOLOG],
  names: [],
  syslog: SYSLOG,
  python: [
    [1, "trace"],
    [10, "debug"],
    [20, "info"],
    [30, "warn"],
    [40, "error"],
    [50, "fatal"],
    [60, null],
  ],
  otlp: [
    [1, "trace"],
    [5, "debug"],
    [9, "info"],
    [13, "warn"],
    [17, "error"],
    [21, "fatal"],
    [25, null],
  ],
  google: [
    [100, "debug"],
    [200, "info"],
    [400, "warn"],
    [500, "error"],
    [600, "fatal"],
    [801, null],
  ],
  nextcloud: [
    [0, "debug"],
    [1, "info"],
    [2, "warn"],
    [3, "error"],
    [4, "fatal"],
    [5, null],
  ],
  ocsf: [
    [1, "info"],
    [3, "warn"],
    [4, "error"],
    [5, "fatal"],
    [7, null],
  ],
  windows: [
    [0, "info"],
    [1, "fatal"],
    [2, "error"],
    [3, "warn"],
    [4, "info"],
    [5, "trace"],
    [6, null],
  ],
  "entry-type": [
    [0, "info"],
    [1, "error"],
    [2, "warn"],
    [4, "info"],
    [16, "warn"],
    [17, null],
  ],
  status: [
    [0, "info"],
    [400, "warn"],
    [500, "error"],
    [600, "info"],
    [1000, null],
  ],
};
// biome-ignore-end format: one scale per line

/** An ANSI control sequence, such as a color code. Must match kernels/assembly/messages.ts. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the sequence starts with ESC
const CONTROL_SEQUENCE = /\x1b\[[ -?]*[@-~]/g;

export const withoutColors = (text: string): string => text.replace(CONTROL_SEQUENCE, "");

/** A name can have a sublevel, as in `DEBUG2` and slog's `INFO+2`, or the prefix of OTLP's enum. */
const NAME = /^(?:severity_number_)?([a-z]+)(?:[+-]?\d{1,2})?$/;

/** Returns the level that a name or number denotes, or null. Case, color codes and surrounding spaces are ignored. */
export function levelOfText(text: string, scale: LevelScale): Level | null {
  const word = withoutColors(text).trim();
  if (/^\d+$/.test(word)) return SCALES[scale].findLast(([first]) => first <= Number(word))?.[1] ?? null;
  if (scale === "status") return null;
  if (scale === "entry-type" && /^(?:Success|Failure) ?Audit$/.test(word))
    return word.startsWith("S") ? "info" : "warn";
  // In a list of tags, the first level name counts.
  if (word.startsWith('["'))
    return BY_NAME.get(word.split('"').find((tag) => CLEAR_LEVELS.includes(tag)) ?? "") ?? null;
  // In winston, NestJS and Redis, `verbose` ranks above debug. In Serilog and Android, which capitalize it, it is below.
  if (word === "verbose") return "debug";
  // The levels of PHP.
  if (/^(?:Fatal|Parse|\w+ fatal) error$/.test(word)) return word === "Fatal error" ? "fatal" : "error";
  return BY_NAME.get(NAME.exec(word.toLowerCase())?.[1] ?? "") ?? null;
}

/** The numbers that syslog, pino and Monolog write. */
const USUAL_NUMBERS = "3 4 5 6 7 10 20 30 40 50 60 100 200 250 300 400 500 550 600";

/** Returns the lowercase names and the usual numbers of a level. */
export const spellingsOf = (level: Level): readonly string[] =>
  [...BY_NAME.keys(), ...wordsOf(USUAL_NUMBERS)].filter((text) => levelOfText(text, "common") === level);
