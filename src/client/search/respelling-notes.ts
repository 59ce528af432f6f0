/** Suggests logmr's spelling for a search that uses the operators of another language, and therefore finds nothing. */

import { parseSearch, regexReadingOf, respelledSearch, type Search, searchTextOf } from "../../engine/front/search.js";
import { QueryError } from "../../engine/front/sql.js";
import { type Note, noteOf } from "../../job/note.js";
import type { Snapshot } from "../query-client.js";
import { matchesSample } from "./field-notes.js";

/** Returns at most one note, for a search without matches. */
export async function respellingNotes(snapshot: Snapshot, search: Search): Promise<readonly Note[]> {
  try {
    return (await operatorNotes(snapshot, search)) ?? (await regexNotes(snapshot, search));
  } catch (error) {
    // The search is not a valid regular expression either.
    if (error instanceof QueryError) return [];
    throw error;
  }
}

/** Returns a note only if the other spelling has matches. */
async function operatorNotes(snapshot: Snapshot, search: Search): Promise<readonly Note[] | undefined> {
  const text = respelledSearch(search, (name) => name === "level" || snapshot.fields.has(name));
  if (text === undefined) return undefined;
  try {
    if (!(await matchesSample(snapshot, parseSearch(text)))) return undefined;
  } catch (error) {
    // The other spelling is not a valid search, as with a trailing "or".
    if (error instanceof QueryError) return undefined;
    throw error;
  }
  return [noteOf("operator-as-word", `an operator was searched for as text; did you mean: ${text}`)];
}

/** A word that is also plausible as text gets a note only if the regular expression has matches. */
async function regexNotes(snapshot: Snapshot, search: Search): Promise<readonly Note[]> {
  const reading = regexReadingOf(search);
  if (reading === undefined) return [];
  const regex = searchTextOf([reading.source], { extendedRegexp: true });
  if (!reading.isClear && !(await matchesSample(snapshot, parseSearch(regex)))) return [];
  return [
    noteOf("operator-as-word", `${reading.word} was searched for as text; for a regular expression, write ${regex}`),
  ];
}
