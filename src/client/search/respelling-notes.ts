/** Suggests logmr's spelling for a search that uses the operators of another language, and therefore finds nothing. */

import { parseSearch, respelledSearch, type Search } from "../../engine/front/search.js";
import { QueryError } from "../../engine/front/sql.js";
import { type Note, noteOf } from "../../job/note.js";
import type { Snapshot } from "../query-client.js";
import { matchesSample } from "./field-notes.js";

/** Matches what a regular expression has, and a log seldom does. */
const REGEX_SYNTAX = /\.\*.|\.\+|\\[|.]|\[\^?\w-\w|\[\[:|^\^\w/;

/** Returns at most one note, for a search without matches. */
export async function respellingNotes(snapshot: Snapshot, search: Search): Promise<readonly Note[]> {
  const notes = await operatorNotes(snapshot, search);
  const word = search.terms.find(({ node }) => node.kind === "word" && REGEX_SYNTAX.test(node.text))?.text;
  if (notes.length > 0 || word === undefined) return notes;
  const source = search.text.replace(/\\\||\\?\//g, (found) => (found === "\\|" ? "|" : "\\/"));
  return [noteOf("operator-as-word", `${word} was searched for as text; for a regular expression, write /${source}/`)];
}

/** Returns a note only if the other spelling has matches. */
async function operatorNotes(snapshot: Snapshot, search: Search): Promise<readonly Note[]> {
  const text = respelledSearch(search, (name) => name === "level" || snapshot.fields.has(name));
  if (text === undefined) return [];
  try {
    if (!(await matchesSample(snapshot, parseSearch(text)))) return [];
  } catch (error) {
    // The other spelling is not a valid search, as with a trailing "or".
    if (error instanceof QueryError) return [];
    throw error;
  }
  return [noteOf("operator-as-word", `an operator was searched for as text; did you mean: ${text}`)];
}
