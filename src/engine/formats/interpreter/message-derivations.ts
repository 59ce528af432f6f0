/** Reference implementation of the derivations for application logs. Strings are Latin-1, one character per byte. */

import { findTime } from "../../time/time-layouts.js";
import { CLEAR_LEVELS, COMMON_LEVELS, DETAILS, LEVEL_NAMES } from "../model/levels.js";
import { LEVEL_REACH, type LevelSearch, type MessageDerivation } from "../model/message-derivations.js";

const CLOSING: Readonly<Record<string, string>> = { "[": "]", "<": ">", "(": ")", "|": "|", "\t": "\t" };

/** What follows these words is a part of a sentence, as in `Running as SYSTEM` and `Set the level to DEBUG`. */
const BEFORE_OBJECT = / (?:as|to|is|of|in|on|or|an|by|no|level) $/;

/** Fly.io labels all output of a program like `app[7a] ams [info]`. The program's own level takes precedence. */
const FLY_LABEL = /^app\[[^\]]*\] ... \[info$/s;
/** In Cloud Foundry's `[APP/0] ERR`, the word means standard error. */
const STREAM_NAME = /\[(?:APP|STG)\/[^\]]*\] ERR$/;

export function deriveMessagePart(derivation: MessageDerivation, text: string | null): string | null {
  if (text === null) return null;
  if (derivation.kind === "after-header") return afterHeader(derivation, text);
  if (derivation.kind === "level-within") return findLevel(text, derivation.search)?.word ?? null;
  return Object.hasOwn(derivation.names, text) ? (derivation.names[text] ?? null) : text;
}

interface FoundLevel {
  readonly word: string;
  readonly start: number;
  /** Whether the word is set off from the text around it. */
  readonly isMarked: boolean;
}

function findLevel(text: string, search: LevelSearch = "marked"): FoundLevel | undefined {
  let found: FoundLevel | undefined;
  // The level can start the second line, but is not in a stack trace or a multiline value.
  const [header = ""] = text.split(/\n(?![A-Za-z])/, 1);
  const isLongHeader = (): boolean => search === "marked" && !hasProse(text.slice(0, LEVEL_REACH));
  for (const { 0: word, index: start } of header.matchAll(/[A-Za-z0-9]+/g)) {
    const end = start + word.length;
    if (end > LEVEL_REACH && (end > 2 * LEVEL_REACH || !isLongHeader())) break;
    const name = word.toLowerCase().replace(/(?<=^.{5})\d$/, "");
    if (
      !LEVEL_NAMES.includes(name) &&
      !/^[DIWEF]$/.test(word) &&
      !isTrace(text, start) &&
      !(start === 0 && /^[NC] \|/.test(text))
    )
      continue;
    const [before, after] = [text.slice(0, start), text.slice(start + word.length)];
    // A part of an identifier, as in `ERR_TIMEOUT`.
    if (before.endsWith("_") || after.startsWith("_")) continue;
    const [isUpper, hasColon] = [word === word.toUpperCase(), after.startsWith(":")];
    if ((!hasColon && BEFORE_OBJECT.test(before)) || STREAM_NAME.test(before + word)) continue;
    // .NET writes levels such as `dbug:` and `fail:` after the timestamp.
    const startsText = start === 0 || (word.length === 4 && /(?:\]|:\d\d) $/.test(before));
    const isMarked = isUpper || isEnclosed(before, after) || (startsText && hasColon) || /(?:level| at)=$/.test(before);
    // `[main notice]` has a level, but `[More Information]` does not.
    const isTag = (/^[a-z].{0,6}$/.test(word) ? / $/ : /(?<![A-Za-z]) $/).test(before);
    const endsBracket = after.startsWith("]") && (before.endsWith(":") || (search !== "strict" && isTag));
    const startsBracket = before.endsWith("[") && after.startsWith("  ");
    // In `reason: timeout, info: "…"`, the word is a key.
    const isKey = word === "info" && before.endsWith(", ");
    const isLabel = endsBracket || startsBracket || (hasColon && !isKey && /(?<![A-Za-z]) $/.test(before));
    const isFirst = search === "strict" ? start === 0 && word.length === 4 : start === 0 || before.endsWith("]: ");
    if (!isMarked && !isLabel && !isFirst && search !== "bare") continue;
    if (end > LEVEL_REACH && hasProse(before)) break;
    const level = { word, start, isMarked: isMarked || isLabel };
    const isLetter = word.length === 1;
    // A log viewer may put a letter before a line that has a level of its own.
    const isViewerLetter = isLetter && start === 0 && after.startsWith("  ");
    if (isViewerLetter || FLY_LABEL.test(before + word)) {
      found = level;
      continue;
    }
    if (isLetter ? isLetterMarked(before, after, search) : (isMarked ? CLEAR_LEVELS : COMMON_LEVELS).includes(name))
      return level;
    if (isLetter || !isMarked || search === "strict" || found !== undefined) continue;
    found = level;
    if (isUpper && hasColon) break;
  }
  return found;
}

const isTrace = (text: string, start: number): boolean => start > 0 && text.startsWith("[T]", start - 1);

function isLetterMarked(before: string, after: string, search: LevelSearch): boolean {
  if (isEnclosed(before, after) && (before === "(" || !before.endsWith("("))) return true;
  const isField = /^(?: (?![a-z]+(?: |$))|\/[A-Za-z]{2})/.test(after);
  if (before === "") return isField || after.startsWith("!");
  if (isField && search !== "strict" && /^[^a-z]*(?<![A-Z]) $/.test(before)) return true;
  // The kernel lists the states of tasks in such a column.
  return before === "["
    ? after.startsWith(" ")
    : search !== "strict" && before.endsWith("  ") && after.startsWith("  ");
}

function isEnclosed(before: string, after: string): boolean {
  const opened = before.replace(/ +$/, "");
  const close = CLOSING[opened.at(-1) ?? ""];
  // After a name, parentheses enclose an argument.
  return close !== undefined && after.replace(/^ +/, "").startsWith(close) && !/[A-Za-z0-9]\($/.test(opened);
}

/** Whether a text has a capitalized word or two lowercase words. */
export const hasProse = (text: string): boolean =>
  /(?<![^ ])[A-Z][a-z]+ /.test(text) || (text.match(/(?<![^ ])[a-z]{2,} /g)?.length ?? 0) > 1;

/** The punctuation that is attached to the header. */
const CLOSERS = /^[\]>)!:|]*/;
/** The same after the rest of an open bracket, as in `[INFO shop::cart]`. */
const CLOSERS_OF_BRACKET = new RegExp(String.raw`^(?:[^[\]]{0,${LEVEL_REACH}}\])?[\]>)!:|]*`);
/** A single separator, or Ruby's `-- :`. Several in a row are text, such as a drawing or the address `::1`. */
const SEPARATOR = /^[ \t]*(?:-- :[ \t]*|[:|>,-][ \t]+(?![ \t:|>])|[:|](?=[A-Za-z[]))?/;

function afterHeader(
  { time, search }: Extract<MessageDerivation, { kind: "after-header" }>,
  text: string,
): string | null {
  const stamp = time && findTime(time.layout, text, time.reach);
  let at = stamp === undefined || hasProse(text.slice(0, stamp.start)) ? 0 : stamp.start + stamp.length;
  const level = findLevel(text, search);
  if (level !== undefined && level.start >= at && level.start < LEVEL_REACH && !hasProse(text.slice(at, level.start))) {
    const end = level.start + level.word.length;
    const startsSentence = level.word.length > 4 && /^ [A-Za-z]/.test(text.slice(end));
    // In `health: error: no route`, the text before the level is the subject.
    const hasSubject = /[a-z]/.test(level.word) && /[^\]]: $/.test(text.slice(at, level.start));
    const isLabel = DETAILS.includes(level.word.toLowerCase());
    if (!hasSubject && !isLabel && (level.isMarked || !startsSentence)) at = end;
    if (at === end && level.word.length === 1 && text[end] === "/") at += 1;
  }
  // The timestamp or the level is a part of something else, such as a quoted value.
  if (at > 0 && /^(?:["';./=]|,[^ ])/.test(text.slice(at))) return null;
  // Without a header, `>` is a prompt.
  if (at === 0 && /^[ \t]*>/.test(text)) return null;
  // A format may have consumed the opening bracket together with the timestamp.
  const isInBracket = /\[[^[\]]*$/.test(text.slice(0, at)) || /^ +[A-Za-z][\w:]{0,98}\]/.test(text.slice(at));
  const closers = at === 0 ? "" : ((isInBracket ? CLOSERS_OF_BRACKET : CLOSERS).exec(text.slice(at))?.[0] ?? "");
  const rest = text.slice(at + closers.length).replace(/[:|]$/.test(closers) ? /^[ \t]*/ : SEPARATOR, "");
  return rest === text || rest === "" ? null : rest;
}
