/** Suggests logmr's spelling for a search that uses the operators of another language, and therefore finds nothing. */

import { orElse } from "../../base/or-else.js";
import {
  alternativeReadingsOf,
  parseSearch,
  type RegexReading,
  regexReadingOf,
  respelledSearch,
  type Search,
  searchTextOf,
} from "../../engine/front/search.js";
import { QueryError } from "../../engine/front/sql.js";
import { type Note, noteOf } from "../../job/note.js";
import { hasMatch, type SearchedScope } from "./try-search.js";

/** Each costs up to two queries. */
const MAX_ALTERNATIVES = 8;

/** Returns at most one note. A search with matches gets one only for an alternative that has none. */
export async function respellingNotes(
  scope: SearchedScope,
  search: Search,
  hasMatches: boolean,
): Promise<readonly Note[]> {
  try {
    const notes = hasMatches ? undefined : await operatorNotes(scope, search);
    return notes ?? (await regexNotes(scope, search, hasMatches));
  } catch (error) {
    if (error instanceof QueryError) return [];
    throw error;
  }
}

/** Returns a note only if the other spelling has matches. */
async function operatorNotes(scope: SearchedScope, search: Search): Promise<readonly Note[] | undefined> {
  const text = respelledSearch(search, (name) => name === "level" || scope.snapshot.fields.has(name));
  if (text === undefined) return undefined;
  try {
    if (!(await hasMatch(scope, parseSearch(text)))) return undefined;
  } catch (error) {
    // The other spelling is not a valid search, as with a trailing "or".
    if (error instanceof QueryError) return undefined;
    throw error;
  }
  return [noteOf("operator-as-word", `an operator was searched for as text; did you mean: ${text}`)];
}

async function regexNotes(scope: SearchedScope, search: Search, hasMatches: boolean): Promise<readonly Note[]> {
  const alternatives = alternativeReadingsOf(search.root).slice(0, MAX_ALTERNATIVES);
  const whole = hasMatches || alternatives.length > 0 ? undefined : regexReadingOf(search);
  for (const reading of whole === undefined ? alternatives : [whole]) {
    const root = { kind: "word", text: reading.word } as const;
    if (hasMatches && (await hasMatch(scope, { ...search, root }))) continue;
    const notes = await notesOnReading(scope, reading);
    if (notes.length > 0) return notes;
  }
  return [];
}

/** A word that is also plausible as text gets a note only if the regular expression has matches. */
async function notesOnReading(scope: SearchedScope, { word, source, isClear }: RegexReading): Promise<readonly Note[]> {
  // The word may not be a valid regular expression either.
  const regex = orElse(() => searchTextOf([source], { extendedRegexp: true }), undefined);
  if (regex === undefined || (!isClear && !(await hasMatch(scope, parseSearch(regex))))) return [];
  return [noteOf("operator-as-word", `${word} was searched for as text; for a regular expression, write ${regex}`)];
}
