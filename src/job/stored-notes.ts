/** Notes as manifests and job statuses hold them: as texts, and again with their codes. */

import { parseLegacyNote } from "./legacy-messages.js";
import { isNoteCode, type Note, noteTexts } from "./note.js";

export interface StoredNotes {
  readonly notes: readonly string[];
  /** The same notes with their codes. Jobs that release 0.2 stored lack them. */
  readonly typedNotes: readonly Note[];
}

/** A list of jobs has the notes of every job in one message. */
const MAX_STORED_FILES = 100;

/** A note with too many files keeps the first ones, and counts the others in the parameter `omittedFiles`. */
export const storeNotes = (notes: readonly Note[]): StoredNotes => ({
  notes: noteTexts(notes),
  typedNotes: notes.map((note) => {
    const omitted = note.files.length - MAX_STORED_FILES;
    if (omitted <= 0) return note;
    const parameters = { ...note.parameters, omittedFiles: String(omitted) };
    return { ...note, files: note.files.slice(0, MAX_STORED_FILES), parameters };
  }),
});

/** Returns the notes of a manifest or a status, whichever version wrote it. */
export function loadNotes({ notes = [], typedNotes = [] }: Partial<StoredNotes>): readonly Note[] {
  const byText = new Map(typedNotes.map((note) => [note.text, note]));
  return notes.map((text) => {
    const note = byText.get(text) ?? parseLegacyNote(text);
    return isNoteCode(note.code) ? note : { ...note, code: "other" };
  });
}
