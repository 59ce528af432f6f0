/** Chooses and shortens the notes of a result, so that a reader finds the one that matters. See docs/notes.md. */

import { logNames } from "../base/log-names.js";
import { distinctNotes, NOTE_IMPORTANCE, type Note, type NoteCode, type NoteLines, noteTexts } from "../job/note.js";
import { isWorded, sentencesOf, UNNAMED_LOGS, type WordedCode } from "../job/note-wording.js";

/** The limits of the lines on how logs were read. Notes on missing timestamps count toward them, but are never dropped. */
const MAX_LINES = 4;
const MAX_CHARACTERS = 880;
const MAX_NAMES = 2;
const MAX_SHORT_NAME = 34;

const CODES = Object.keys(NOTE_IMPORTANCE) as readonly NoteCode[];

/** Returns the distinct notes, most important first. */
export const rankNotes = (notes: readonly Note[]): readonly Note[] =>
  distinctNotes(notes).sort((left, right) => CODES.indexOf(left.code) - CODES.indexOf(right.code));

/**
 * How much is said about the way that logs were read. With `unlimited`, every kind of guess gets its line, with advice. `brief`
 * is for commands that people point at a whole directory: of more than two kinds, only the first is shown.
 */
export type NotesLength = "brief" | "usual" | "unlimited";

export function noteLines(notes: readonly Note[], length: NotesLength = "usual"): NoteLines {
  const ranked = rankNotes(notes).filter(({ code }) => NOTE_IMPORTANCE[code] !== "normal");
  const codes = [...new Set(ranked.map(({ code }) => code))];
  const [worded, isUnlimited] = [codes.filter(isWorded), length === "unlimited"];
  const isCut = length === "brief" && worded.length > 2;
  const kept = worded.slice(0, isUnlimited ? undefined : isCut ? 1 : MAX_LINES);
  const notesOf = (code: NoteCode): readonly Note[] => ranked.filter((note) => note.code === code);
  const merged = kept.map((code) => mergedLine(code, notesOf(code)));
  const linesIn = (style: Style): readonly string[] => merged.map((lineIn) => lineIn(style));
  const fits = (lines: readonly string[]): boolean =>
    isUnlimited || (!isCut && lines.join("").length <= MAX_CHARACTERS);
  const lines = (["whole", "short-names"] as const).map(linesIn).find(fits) ?? linesIn("no-advice");
  return {
    shown: codes.flatMap((code) => (isWorded(code) ? (lines[kept.indexOf(code)] ?? []) : noteTexts(notesOf(code)))),
    more: noteTexts(ranked.filter(({ code }) => isWorded(code) && !kept.includes(code))),
  };
}

/** Each style is shorter than the previous one. */
type Style = "whole" | "short-names" | "no-advice";

/** Merges the notes of one code into one line. */
function mergedLine(code: WordedCode, notes: readonly Note[]): (style: Style) => string {
  const files = new Set(notes.flatMap((note) => note.files));
  const names = logNames(files);
  const omitted = Math.max(...notes.map(({ parameters }) => Number(parameters.omittedFiles ?? 0)));
  const unnamed = Math.max(0, names.length - MAX_NAMES) + omitted;
  return (style) => {
    const named = names.slice(0, MAX_NAMES).map((name) => (style === "whole" ? name : shortened(name)));
    const list = named.join(", ") + (unnamed > 0 ? ` and ${unnamed} more` : "");
    const sentences = sentencesOf(code, list || UNNAMED_LOGS, commonParameters(notes), files.size + omitted > 1);
    return style === "no-advice" ? sentences[0] : sentences.join(" ");
  };
}

/** Keeps the end of a path, from a directory on if one fits. */
function shortened(name: string): string {
  const characters = [...name];
  if (characters.length <= MAX_SHORT_NAME) return name;
  const end = characters.slice(1 - MAX_SHORT_NAME).join("");
  return `…${end.slice(Math.max(0, end.indexOf("/")))}`;
}

/** Returns the parameters on which the notes that have them agree. */
function commonParameters(notes: readonly Note[]): Note["parameters"] {
  const entries = notes.flatMap(({ parameters }) => Object.entries(parameters));
  return Object.fromEntries(
    entries.filter(([key, value]) => notes.every(({ parameters }) => (parameters[key] ?? value) === value)),
  );
}
