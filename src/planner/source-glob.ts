/** What a cluster's query reads: FROM names a source and a glob of the files in it. */

import type { PlanRefusal } from "../cluster/job/job-events.js";
import { sourceOfQuery } from "../engine/sql/compile-query.js";
import { nearestName } from "../engine/sql/nearest-name.js";

export interface SourceGlob {
  readonly source: string;
  readonly glob: string;
}

/** The source and glob of FROM, if it is one of the `known` sources. Throws a QueryError for what does not parse. */
export function sourceGlobOf(sql: string, known: readonly string[]): SourceGlob | PlanRefusal {
  const from = sourceOfQuery(sql);
  const offered = known.length === 0 ? "this cluster offers no sources yet" : `it offers ${known.join(", ")}`;
  const separator = from?.indexOf(":") ?? -1;
  if (from === null || separator < 1 || separator === from.length - 1) {
    const message = `a cluster's query says FROM 'NAME:glob', such as 'web:**/*.log'; ${offered}`;
    return { code: "invalid-argument", message };
  }
  const source = from.slice(0, separator);
  if (known.includes(source)) return { source, glob: from.slice(separator + 1) };
  const nearest = nearestName(source, known);
  const hint = nearest === undefined ? offered : `did you mean "${nearest}"? ${offered}`;
  return { code: "source-unknown", message: `no node offers a source "${source}"; ${hint}` };
}

export const noFilesIn = ({ source, glob }: SourceGlob): PlanRefusal => ({
  code: "no-files",
  message: `no file of "${source}" matches "${glob}"; logmr sources lists them`,
});
