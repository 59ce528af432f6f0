/** Decides whether a user may read the inputs that a query names. */

import type { PlanRefusal } from "../cluster/job/job-events.js";
import { queryErrorOf } from "../job/query-error-details.js";
import { includesPartOf, sourceOfEntry } from "../job/source-rights.js";
import { storedGlobOf } from "../job/stored-view.js";
import { forbiddenMessage, type Submitter } from "../job/submitter.js";
import { fromTextsOf, type NamedInputs, sourceGlobsOf } from "./source-glob.js";

/**
 * Returns undefined if the submitter may read every input, or if the SQL has a syntax error and so names none. `known` returns the
 * cluster's sources. The refusal for a forbidden source is the same whether or not it exists.
 */
export function readRefusal(
  request: NamedInputs & { readonly submitter?: Submitter | undefined },
  known: () => readonly string[],
): PlanRefusal | undefined {
  const { submitter } = request;
  if (submitter === undefined) return undefined;
  try {
    const inputs = fromTextsOf(request).flatMap((from) => from ?? []);
    const allForbidden = inputs.map(sourceOfEntry).filter((source) => !includesPartOf(submitter.sources, source));
    const [forbidden] = allForbidden;
    const stored = inputs.find((from) => storedGlobOf(from.slice(from.indexOf(":") + 1)) !== undefined);
    if (forbidden === undefined && stored === undefined) return undefined;
    const globs = sourceGlobsOf(request, [...known(), ...allForbidden]);
    if ("code" in globs) return globs;
    const message =
      forbidden === undefined
        ? `only a node's own user may read ${stored}; run the command on a node, without --node`
        : forbiddenMessage(submitter, forbidden);
    return { code: "forbidden", message };
  } catch (error) {
    if (queryErrorOf(error) === undefined) throw error;
    return undefined;
  }
}
