/** The wording of the notes on how logs were read. The planner writes them in full, and a client shortens them. */

import type { Note, NoteCode } from "./note.js";

/**
 * How a user can correct the reading of a file. It is the parameter `remedy` of a note.
 *
 * - `pattern`: the file is text of no specific format, so a regular expression can describe it.
 * - `mapping`: the file has keys or columns, which a custom format can map.
 * - `none`: the file has a built-in format.
 */
export type Remedy = "pattern" | "mapping" | "none";

/** Why `_time` is NULL in a whole file. It is the parameter `cause` of the note `no-time`. */
export type MissingTime = "no-date" | "ambiguous-date" | "no-column";

/** Replaces the list of files in a note that names none. */
export const UNNAMED_LOGS = "the logs";

/** `names` is a list of files, and `isPlural` is set if it has more than one. */
type Wording = (
  names: string,
  parameters: Note["parameters"],
  isPlural: boolean,
) => readonly [problem: string, advice?: string | undefined];

const describe = (lead: string, { remedy }: Note["parameters"]): string | undefined => {
  if (remedy === "pattern") return `${lead} with --format 're:…' or --formats FILE.`;
  return remedy === "mapping" ? `${lead} with --formats FILE.` : undefined;
};

/** A regular expression cannot declare the order. */
const DECLARE_LAYOUT = "Declare their layout, as in --format '%{%d/%m/%Y %H:%M:%S}t %{message}i'.";

const DECLARE_KEY_LAYOUT = `Declare their layout in a file for --formats, as in dates: { format: auto, fields: { time: { sql: "strptime(KEY, '%d/%m/%Y %H:%M:%S')" } } }.`;

const withoutTime = ({ excludedBy }: Note["parameters"]): string =>
  `${excludedBy === undefined ? "_time is NULL for" : "--since and --until exclude"} lines without a time`;

const noTime: Wording = (names, parameters) => {
  const effect = withoutTime(parameters);
  switch (parameters.cause) {
    case "no-date":
      return [`${effect}: lines in ${names} have a time of day but no date.`, "Configure the program to log the date."];
    case "ambiguous-date":
      return [
        `${effect}: dates in ${names} have an ambiguous order of day and month.`,
        parameters.remedy === "pattern"
          ? DECLARE_LAYOUT
          : parameters.remedy === "mapping"
            ? DECLARE_KEY_LAYOUT
            : undefined,
      ];
    case "no-column":
      return [
        `${effect}: no time column was detected in ${names}.`,
        describe("If there is one, describe it", parameters),
      ];
    default:
      return [`${effect}: no usable timestamps were found in ${names}.`, "logmr detect shows why."];
  }
};

const splitLines: Wording = (names) => [
  `Some lines in ${names} are rows of their own, but may belong to the previous record.`,
  "To see them in context, run logmr search with -C.",
];

const WORDINGS = {
  "no-time": noTime,
  "partial-time": (names, parameters) => [
    `${withoutTime(parameters)}: some records in ${names} have none in a known layout.`,
    describe("If there is one, describe it", parameters),
  ],
  "zone-unknown": (names, { source }) => [
    `The timestamps in ${names} have no time zone, and nothing else shows it, so they were read as UTC.`,
    source === undefined
      ? "If they are in another zone, name it with --log-tz."
      : `If they are in another zone, start the node with --log-tz ${source}=ZONE.`,
  ],
  "zone-local": (names) => [
    `The timestamps in ${names} are in local time according to the header, but were read as UTC.`,
    "Pass their zone with --log-tz.",
  ],
  "zone-conflict": (names) => [
    `The timestamps in ${names} differ by hours from others in the same or adjacent lines.`,
    "Pass their zone with --log-tz.",
  ],
  "zone-ambiguous": (names) => [
    `The time zone in ${names} is ambiguous.`,
    "CST is read as US Central (-06:00), not China, and IST as India (+05:30). For another meaning, name the zone with --log-tz.",
  ],
  "date-order": (names, parameters) => [
    `The order of day, month and year in ${names} is a guess.`,
    describe("If it is wrong, describe the dates", parameters),
  ],
  "time-misread": (names, parameters) => [
    `_time differs from the timestamp in some lines of ${names}.`,
    `Pass their zone with --log-tz${describe(", or describe them", parameters) ?? "."}`,
  ],
  "time-key": (names) => [
    `The records in ${names} have several timestamps.`,
    "logmr detect shows which one is _time; to choose another, pass --formats FILE.",
  ],
  "year-guessed": (names) => [
    `The timestamps in ${names} have no year.`,
    "It was guessed from the modification time; to set it, pass the format with the last month, as in --format syslog:2024-11.",
  ],
  "no-level": (names, parameters) => [
    `_level is NULL for lines without a level: some records in ${names} have none that logmr recognizes.`,
    describe("If there is one, describe it", parameters),
  ],
  "two-levels": (names, parameters) => [
    `Some lines in ${names} have two levels, and _level is the first.`,
    describe("To use the other, describe the lines", parameters),
  ],
  "level-scale": (names) => [
    `The level numbers in ${names} were read as pino's, where 40 is a warning.`,
    `If they are Python's, write levels: { format: auto, fields: { _level: { sql: "KEY + 10" } } } in a file for --formats.`,
  ],
  "only-requests": (names) => [
    `Only requests are rows of the access log in ${names}.`,
    "To include its other records, query FROM records() or run logmr search.",
  ],
  "lines-joined": (names) => [
    `Some lines in ${names} were appended to the previous record, but may be unrelated to it.`,
    "To read each line as a row, pass --format plain.",
  ],
  "lines-split": splitLines,
  "repeated-header": (names) => [
    `A stack trace or multiline message in ${names} has a header on every line, so each line is a row.`,
    "To see the lines together, run logmr search with -C.",
  ],
  "column-guessed": (names, { column }) => [
    `Several values in the lines of ${names} could be ${column ?? "the same column"}, and ${column === "request_time" ? "one" : "the first"} was chosen.`,
    "Check it with logmr detect, or pass the server's log format to --format.",
  ],
  "message-cut": (names) => [
    `_message has only a part of the text of some lines in ${names}.`,
    "The whole line is in _raw.",
  ],
  "mixed-formats": (names, { format = "NAME" }) => [
    `Several formats are mixed in ${names}.`,
    `Records of the less common ones are rows with only a time, a level and a message. To skip them, pass --format ${format}.`,
  ],
  "csv-title": (names) => [
    `The lines above the CSV header of ${names} were skipped.`,
    "To read them, pass --format plain.",
  ],
  "not-utf8": (names, _, isPlural) => [
    `${isPlural ? `${names} are` : `"${names}" is`} not UTF-8, so some characters appear as \ufffd.`,
    `Convert ${isPlural ? "each" : "it"} from its encoding: iconv -f ENCODING -t UTF-8 FILE | logmr query "…" -`,
  ],
  "read-as-plain": (names, _, isPlural) => [
    `${isPlural ? `${names} have no known format and are` : `"${names}" has no known format and is`} read as plain: ` +
      "the whole line is in _raw, and any time or level found is in _time and _level.",
  ],
  "level-optional": (names) => [
    `_level is NULL for lines without a level, which is normal for the format of ${names}.`,
  ],
  "detail-rows": splitLines,
} as const satisfies Partial<Record<NoteCode, Wording>>;

export type WordedCode = keyof typeof WORDINGS;

export const isWorded = (code: NoteCode): code is WordedCode => Object.hasOwn(WORDINGS, code);

/** Returns the sentences of a note: what was found, and then what to do about it, if anything. */
export function sentencesOf(code: WordedCode, ...facts: Parameters<Wording>): readonly [string, ...string[]] {
  const wording: Wording = WORDINGS[code];
  const [problem, advice] = wording(...facts);
  return advice === undefined ? [problem] : [problem, advice];
}
