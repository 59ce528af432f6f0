/** Runs a command, and reduces its output to the aspects that are compared: the exit code, rows, verdict, findings and notes. */

import { runClient, runPiped } from "../../../support/node-process.js";
import type { Reading } from "./inputs.js";

/** The items of each aspect, as text. */
export type Outcome = Readonly<Record<string, readonly string[]>>;

interface Command {
  readonly words: readonly string[];
  /** Takes the JSON that the command has printed. Keys that a release adds are no difference, so each names its own. */
  aspectsOf(output): Readonly<Record<string, readonly unknown[]>>;
}

const pick = (rows, ...keys: string[]): unknown[] => (rows ?? []).map((row) => keys.map((key) => row[key] ?? null));

const SQL = "SELECT _level, count(*) AS n, count(_time) AS timed, max(_time) AS latest GROUP BY 1 ORDER BY 1";

export const COMMANDS = {
  search: {
    words: ["search", "-i", "-e", "err OR fail OR warn OR exception OR panic", "--stats"],
    aspectsOf: (rows) => ({ rows: pick(rows, "offset", "time", "level", "raw") }),
  },
  query: { words: ["query", SQL, "--stats"], aspectsOf: (rows) => ({ rows }) },
  report: {
    words: ["report"],
    aspectsOf: ({ verdict, summary, panels }) => ({
      verdict: [verdict.tone],
      findings: pick(verdict.findings, "tone", "subject", "text"),
      rows: [
        ...pick([summary], "lines", "unparsed", "requests", "records"),
        ...panels.flatMap(({ id, rows }) =>
          pick(rows, "label", "hits", "errors", "bytes", "share", "p95Seconds").map((row) => [id, row]),
        ),
      ],
    }),
  },
  why: {
    words: ["why"],
    aspectsOf: ({ onset, cause, incidents, findings, patterns }) => ({
      verdict: [onset, ...pick(incidents, "kind", "onset", "end")],
      findings: [...pick(findings, "field", "value"), cause],
      rows: pick(patterns, "pattern", "matches"),
    }),
  },
  patterns: { words: ["patterns"], aspectsOf: (rows) => ({ rows: pick(rows, "pattern", "level", "lines", "new") }) },
  detect: { words: ["detect"], aspectsOf: (rows) => ({ rows: pick(rows, "format", "lines", "parsed") }) },
  secrets: { words: ["secrets"], aspectsOf: (rows) => ({ rows: pick(rows, "kind", "count") }) },
} satisfies Record<string, Command>;

export type CommandName = keyof typeof COMMANDS;

/** Only `--stats` has the codes. For the other commands, the first words of a note stand for its code, without names and numbers. */
function notesOf(stderr: string): readonly string[] {
  const lines = stderr.trimEnd().split("\n");
  const stats = lines.findLast((line) => line.startsWith('{"'));
  if (stats !== undefined) return (JSON.parse(stats).notes ?? []).map(({ code }) => code);
  const wordsOf = (line: string) => line.split(" ").filter((word) => /^[a-z]+,?$/i.test(word));
  return lines.flatMap((line) => (line.startsWith("logmr: ") ? wordsOf(line).slice(0, 4).join(" ") : []));
}

export const STACK_TRACE = "stack-trace";

/** `program` is the client of a build, and `flags` follow the input. */
export async function outcomeOf(
  program: string,
  name: CommandName,
  { words: input, piped }: Reading,
  flags: readonly string[],
): Promise<Outcome> {
  const words = [...COMMANDS[name].words, ...input, ...flags, "--output", "json", "--verbose"];
  const { code, stdout, stderr } = await (piped ? runPiped(program, piped, words) : runClient(words, {}, program));
  const aspects = stdout === "" ? {} : COMMANDS[name].aspectsOf(JSON.parse(stdout));
  const texts = Object.entries(aspects).map(([aspect, items]) => [aspect, items.map((item) => JSON.stringify(item))]);
  // A note may quote a frame of the log, but never at the start of a line.
  const hasTrace = /^ {4}at \S.*:\d+:\d+\)?$/m.test(stderr);
  return {
    ...Object.fromEntries(texts),
    exit: [String(code)],
    notes: [...new Set(notesOf(stderr))].sort(),
    [STACK_TRACE]: hasTrace ? [stderr.split("\n", 1)[0]] : [],
  };
}

/** Returns a description of the change for each aspect that differs. A stack trace counts even if the previous release has it too. */
export function differencesOf(before: Outcome, now: Outcome): ReadonlyMap<string, string> {
  const differences = new Map<string, string>();
  for (const aspect of new Set([...Object.keys(before), ...Object.keys(now)])) {
    const [old = [], current = []] = [aspect === STACK_TRACE ? [] : before[aspect], now[aspect]];
    if (old.join("\n") === current.join("\n")) continue;
    const only = (items: readonly string[], others: ReadonlySet<string>): string =>
      items
        .filter((item) => !others.has(item))
        .slice(0, 2)
        .join(" ")
        .slice(0, 300);
    const [gone, added] = [only(old, new Set(current)), only(current, new Set(old))];
    differences.set(
      aspect,
      gone + added === "" ? "the order or number differs" : `${gone || "nothing"} is now ${added || "gone"}`,
    );
  }
  return differences;
}
