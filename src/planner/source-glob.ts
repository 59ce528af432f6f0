/** The inputs of a cluster query: each FROM clause names a source and a glob of files in it. */

import type { PlanRefusal } from "../cluster/job/job-events.js";
import { fullView, type View } from "../cluster/member.js";
import { nearestName } from "../engine/front/display.js";
import { sourcesOfQuery, tablesOfQuery } from "../engine/front/sql.js";
import { includesPartOf } from "../job/source-rights.js";
import type { Submitter } from "../job/submitter.js";
import type { QueryParameters } from "./columns/query-state.js";

/** Each input is a separate request to the holders of its source. */
const MAX_INPUTS = 64;
const TABLE_NAME = /[.](?:[ct]sv|(?:nd)?json|jsonl|parquet)$/i;

export interface SourceGlob {
  /** The text of the FROM clause, `source:glob`. */
  readonly from: string;
  readonly source: string;
  readonly glob: string;
  /** Set for files that are only on the right of a JOIN. They may be a table, so options for logs do not select them. */
  readonly isJoined?: boolean;
  /** Set for a joined table. Its earlier versions, such as `hosts-20260302.csv`, would repeat its keys. */
  readonly isExact?: boolean;
}

/** The parts of a request that decide which inputs it reads. */
export interface NamedInputs extends Pick<QueryParameters, "sql" | "inputs"> {
  readonly lookups?: readonly { readonly name: string }[] | undefined;
}

/** Returns the distinct texts of the FROM clauses, except tables sent with the request. Throws a QueryError. */
export const fromTextsOf = ({ sql, lookups = [], inputs }: NamedInputs): readonly (string | null)[] =>
  inputs ??
  [...sourcesOfQuery(sql), ...tablesOfQuery(sql).filter((from) => from.includes(":"))].filter(
    (from) => !lookups.some(({ name }) => name === from),
  );

/**
 * Resolves each FROM clause against the `known` sources. A refusal names only the sources that the submitter may read.
 * Throws a QueryError for a syntax error.
 */
export function sourceGlobsOf(
  request: NamedInputs & { readonly submitter?: Submitter | undefined },
  known: readonly string[],
): readonly SourceGlob[] | PlanRefusal {
  const visible = known.filter((source) => includesPartOf(request.submitter?.sources ?? "all", source));
  const offered = visible.length === 0 ? "this cluster offers no sources yet" : `it offers ${visible.join(", ")}`;
  if (request.inputs !== undefined && (request.inputs.length > MAX_INPUTS || sourcesOfQuery(request.sql)[0] !== null)) {
    return {
      code: "invalid-argument",
      message: `a job takes up to ${MAX_INPUTS} inputs, and must read them FROM logs`,
    };
  }
  const globs: SourceGlob[] = [];
  for (const from of fromTextsOf(request)) {
    const separator = from?.indexOf(":") ?? -1;
    if (from === null || separator < 1) {
      const message = `a cluster query needs FROM 'NAME:glob', such as 'web:**/*.log'; ${offered}`;
      return { code: "invalid-argument", message };
    }
    const source = from.slice(0, separator);
    if (!known.includes(source)) {
      const nearest = nearestName(source, visible);
      const hint = nearest === undefined ? offered : `did you mean "${nearest}"? ${offered}`;
      return { code: "source-unknown", message: `no node offers a source "${source}"; ${hint}` };
    }
    const isJoined = tablesOfQuery(request.sql).includes(from) && request.inputs === undefined;
    const glob = from.slice(separator + 1) || "**";
    globs.push({ from, source, glob, isJoined, ...(isJoined && TABLE_NAME.test(glob) && { isExact: true }) });
  }
  return globs;
}

export const isJournalSource = (source: string, { members }: View): boolean =>
  members.some(
    ({ state, sources }) => state !== "left" && sources.some(({ name, isJournal }) => name === source && isJournal),
  );

/** Like {@link isJournalSource}, but the claim of a restricted node does not apply to the files of other nodes. */
export const isKnownJournal = (source: string, view: View): boolean =>
  isJournalSource(source, fullView(view)) ||
  view.members.every(
    ({ state, sources }) => state === "left" || sources.every(({ name, isJournal }) => name !== source || isJournal),
  );

/** Combines the inputs that name the same journal into one, so that an entry that several of them select is read once. */
export function mergeJournalGlobs(globs: readonly SourceGlob[], view: View): readonly SourceGlob[] {
  return globs.flatMap((input) => {
    const { source } = input;
    const all = globs.filter((other) => other.source === source);
    if (all.length === 1 || !isJournalSource(source, view)) return input;
    const glob = `{${all.map((other) => other.glob).join()}}`;
    return input === all[0] ? { ...input, from: `${source}:${glob}`, glob } : [];
  });
}

export const noFilesIn = ({ source, glob }: SourceGlob): PlanRefusal => ({
  code: "no-files",
  message: `no file of "${source}" matches "${glob}"; ${glob.endsWith("/") ? `for a directory, use "${source}:${glob}**"` : "logmr sources lists them"}`,
});
