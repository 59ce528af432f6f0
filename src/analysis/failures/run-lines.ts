/** Reads the output of a job line by line, and finds the line that says why it failed. */

import { maskMessage, withoutColors } from "../../engine/front/formats.js";
import type { Value } from "../../job/result.js";
import { isErrorLevel } from "../error-conditions.js";
import type { RunQuery } from "../run-query.js";
import { textOf } from "../series/timeline.js";
import { isFrame, MAX_MESSAGE_LENGTH } from "./fold-lines.js";

export const MAX_RUN_PATTERNS = 50_000;
/** A job tolerated an error if this many of its usual lines follow before it reports a failure. */
const CARRIED_ON_LINES = 30;
/** An error that follows the last such report by more usual lines belongs to the cleanup. */
const CLEANUP_LINES = 8;
/** The names of a job and a step may precede it. */
const TIMESTAMP =
  /^(?:[^\t]{1,200}\t){0,2}\uFEFF?\[?(?:\d{4}-\d\d-\d\d[T ])?\d\d:\d\d:\d\d[\d.,]*(?:Z|[+-][\d:]{4,5})?\]?(?: |$)/;
/** The label with which a runner relays the output of a step, such as `#8 1.25` or `[exec]`. */
const STEP = /^(?:#\d+ \d+\.\d+| +\[[a-z]+\]|[\w.-]+[-_]\d+ +\|) /;
/** Passed tests, notes, and echoes of commands or source code. */
const ASIDE =
  /^\s*(?:[+$\u2713\u2714\u221a] |>? *\d+ +\||> {2}|(?:throw|raise|assert|echo|if|except|catch)\b)|^\W*(?:ok|pass|run|skip|hint|help|note)\b|(?:\bpassed|\.\. ok)(?:\s+\[.*\])?$/i;
const ADVICE =
  /^(?:(?!error:).)*?\b(?:warn(?:ing)?|retrying|ignoring)\b|^.{0,40}\b(?:re-?run|to see|for more|refer to|can be found)\b/i;
/** Says only that a test, a step or the job failed. */
const VERDICT =
  /\b(?:exit(?:ed)?(?: with)?(?: \w+)? (?:code|status)|(?:build|execution|job|step|task|command) failed\b(?!: )|there (?:are|were) .*fail|as fail)|\*\*\* \[|<<< |^\W*(?:FAIL(?:ED)?|not ok)\b(?! to)|\.\.\. FAIL|([=_!])\1\1 (?:error|fail)/i;
const VAGUE_WORDS =
  /\b(?:err(?:ors?)?|fail\w*|fatal|build|compil\w+|tests?|run|skipped|passed|finished|code|info|in)\b|\S*[\d_/]\S*/gi;
const LABEL =
  /\b(?:error|fatal|panic)(?: ?\[?[A-Z]+\d+\]?)? ?[:\]]|\w(?:Error|Exception)(?: \[\w+\])?(?::|$)|^E {2}|^\s*(?:[a-z]+ |[\d:]+ +)?err(?:or|!) |\bpanicked\b/i;
const DEFECT =
  /\b(?:can ?not|can't|could ?n[o']t|unable to|not (?:found|exist|defined|equal)|no (?:such|space|rule)|undefined|unresolved|(?:un)?expected|want|assert\w*|invalid|missing|denied|refused|timed out|out of memory|segmentation fault|killed|conflict)\b/i;

/** Takes `_raw` and `_message`. Returns the lines of a record without colors, timestamps and the keys of JSON. */
export const linesOf = (raw: Value | undefined, message: Value | undefined): readonly string[] =>
  withoutColors(String(String(raw).startsWith('{"') ? message : raw))
    .split("\n")
    .map((line) => line.replace(TIMESTAMP, "").replace(STEP, "").slice(0, MAX_MESSAGE_LENGTH).trimEnd());

/** Returns the lines of the first record of each pattern, in the order of their files. `key` omits what varies between runs. */
export async function readRunLines(run: RunQuery, condition = "true") {
  const firsts = ["_time", "left(_raw, 100000)", "left(_message, 4000)"].map((column) => `min_by(${column}, _offset)`);
  const sql = `SELECT _node, _file, min(_offset), _level, count(*), _pattern, ${firsts.join(", ")} FROM records() WHERE ${condition}
    GROUP BY 1, 2, 4, 6, CASE WHEN contains(_raw, chr(10)) THEN length(_raw) END ORDER BY 1, 2, 3 LIMIT ${MAX_RUN_PATTERNS}`;
  return (await run({ sql })).table.rows.flatMap(([node, file, offset, level, count, pattern, time, raw, body]) =>
    linesOf(raw, body).map((text, index) => {
      const record = { node: textOf(node), file: String(file), offset: Number(offset), count: Number(count), time };
      const head = index === 0 && { level, pattern: String(pattern), message: linesOf(body, body)[0] || text };
      return { ...record, text, index, key: maskMessage(text), level: null, pattern: "\n", message: text, ...head };
    }),
  );
}

export type RunLine = Awaited<ReturnType<typeof readRunLines>>[number];

/** A `clue` describes a defect, but nothing marks it as an error. */
function kindOf({ text, message, level }: RunLine): "error" | "clue" | "verdict" | undefined {
  const isMarked = LABEL.test(text) || isErrorLevel(level);
  if (ASIDE.test(text) || ADVICE.test(text) || isFrame(message) || level === "debug" || level === "trace")
    return undefined;
  if (VERDICT.test(text) || VERDICT.test(message) || / FAILED(?: +\[.*\])?$/.test(text)) return "verdict";
  const isVague =
    (message.replace(VAGUE_WORDS, "").match(/\p{L}{2,}/gu) ?? []).length < 2 &&
    !/[a-z]E(?:rror|xception)\b|\p{Lo}/u.test(message);
  if (isVague && !DEFECT.test(message)) return isMarked || /\bFAIL/.test(text) ? "verdict" : undefined;
  // Compilers, linters and test runners put a position or a program before a diagnostic.
  if (isMarked || (level === null && /^\s*\S+: /.test(text) && DEFECT.test(text))) return "error";
  return DEFECT.test(text) || /\bfailed\b|^\s*\S+\.\w+:\d+:/i.test(text) ? "clue" : undefined;
}

/** Returns the first new, specific error that the job did not tolerate, or else the best substitute. */
export function firstError(lines: readonly RunLine[], isUsual: (line: RunLine) => boolean): RunLine | undefined {
  const fresh = lines.flatMap((line, at) => (isUsual(line) ? [] : { line, at }));
  const found = fresh.map(({ line, at }, index) => ({ line, kind: kindOf(line), usualBefore: at - index }));
  const verdict = found.find(({ kind }) => kind === "verdict");
  // Without a verdict, only the lines at which the output breaks off are near the failure.
  const minUsual = verdict ? verdict.usualBefore - CARRIED_ON_LINES : lines.length - fresh.length;
  const maxUsual = (found.findLast(({ kind }) => kind === "verdict")?.usualBefore ?? lines.length) + CLEANUP_LINES;
  const timely = found.filter(({ usualBefore }) => usualBefore <= maxUsual);
  const near = timely.filter(({ usualBefore }) => usualBefore >= minUsual);
  const error = [...(verdict ? near : []), ...timely].find(({ kind }) => kind === "error");
  const distanceOf = (one: { usualBefore: number }): number => Math.abs(one.usualBefore - (verdict?.usualBefore ?? 0));
  const [clue] = near.filter(({ kind }) => kind === "clue").sort((left, right) => distanceOf(left) - distanceOf(right));
  return (error ?? clue ?? verdict)?.line;
}
