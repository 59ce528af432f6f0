/** Builds the filter of a request from the settings of the node that has kept the logs. */

import { definedOnly } from "../base/defined-only.js";
import { requestInZone } from "../engine/front/formats.js";
import { compilePermitted, permittedGlobs } from "../job/source-rights.js";
import { storedGlobOf } from "../job/stored-view.js";
import type { DescribeRequest } from "../ports/source-catalog.js";
import { ConfinedDirectory } from "../sources/files/confined-directory.js";
import { InputError } from "../sources/model/input-error.js";
import { journalFilter } from "./journal/plan-journal.js";
import type { OwnerSettings } from "./segments/segment-format.js";
import type { StreamFilter } from "./serving/select-streams.js";
import type { KeptSource } from "./thread-protocol.js";

export const settingsOf = ({ input, logZone }: KeptSource): OwnerSettings =>
  "units" in input
    ? { logZone, units: input.units }
    : { logZone, directory: input.directory, excluded: input.excluded ?? [] };

/** The filter's request has the time zone of the logs. Throws an InputError if it names units that it may not read. */
export function streamFilter(
  given: DescribeRequest,
  { logZone, units, directory, excluded = [] }: OwnerSettings,
): StreamFilter {
  const request = { ...given, ...definedOnly({ format: requestInZone(given.format, logZone) }) };
  if (units !== undefined) return journalFilter({ path: undefined, units }, request);
  if (storedGlobOf(request.glob) !== undefined) return { request, excludes: () => request.submitter !== undefined };
  const scope = directory === undefined ? undefined : new ConfinedDirectory({ directory, excluded, linkTargets: [] });
  const { matches } = compilePermitted(permittedGlobs(request.submitter?.sources, request.source));
  return { request, excludes: (path) => scope?.excludes(path) || !matches(path) };
}

/** Nobody can change the settings of a node that is gone, so the stand-in's `own` exclusions hide its logs too. */
export function standInFilter(
  request: DescribeRequest,
  own: OwnerSettings,
  owner: OwnerSettings | undefined,
  isDead: boolean,
): StreamFilter {
  try {
    const filter = streamFilter(request, owner ?? own);
    if (isDead || own.units !== undefined || owner?.directory === undefined) return filter;
    const { excludes } = streamFilter(request, own);
    return { ...filter, excludes: (path) => filter.excludes(path) || excludes(path) };
  } catch (error) {
    if (!(error instanceof InputError) || isDead) throw error;
    // A former node that lacks the units must not fail every query for them.
    return { request, excludes: () => true };
  }
}
