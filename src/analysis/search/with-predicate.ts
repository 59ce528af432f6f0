/** Compiles a search for the logs of a snapshot. */

import { NODE, type Search, SearchCompiler, type SearchScope, testsNode } from "../../engine/front/search.js";
import type { Note } from "../../job/note.js";
import type { SearchedLogs } from "./matches.js";

type Logs = Pick<SearchedLogs, "fields" | "traits" | "paths">;

/** Returns what `searches` need to know about the logs. */
export async function searchScopeOf(
  { fields, traits, paths }: Logs,
  searches: readonly Search[],
): Promise<SearchScope> {
  const scope = { ...traits, columns: fields };
  // Looking for a key that the samples lack would read all logs of a cluster, only to select one of its nodes.
  if (traits.hasNodes) return { ...scope, hasNodeField: fields.has(NODE) };
  if (!searches.some(testsNode)) return scope;
  const { machineOf } = await import("../series/dimensions.js");
  return { ...scope, machine: machineOf(paths.map((path) => ({ node: null, path })))?.sql };
}

/**
 * Calls `run` with the search's SQL condition, and again whenever a name turns out not to be a field. `onNote` receives the
 * notes about the search after `run` has succeeded.
 */
export async function withPredicate<Output>(
  search: Search,
  logs: Logs,
  run: (predicate: string, predicateOf: (other: Search) => string) => Promise<Output>,
  onNote: (note: Note) => void = () => undefined,
): Promise<Output> {
  const compiler = new SearchCompiler([search], await searchScopeOf(logs, [search]));
  const output = await compiler.run(() => run(compiler.predicate(search), (other) => compiler.predicate(other)));
  for (const note of compiler.notes(search)) onNote(note);
  return output;
}
