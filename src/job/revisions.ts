/**
 * Decides whether a node computes the same values as the node that planned a job. `SEMANTICS_VERSION` covers the
 * engine, and each function and format has its own revision. A job lists the ones that it uses, so two releases can
 * share every job on which they agree.
 */

import { isOutdatedFor } from "./releases.js";

/** Revisions by name, such as `{ "function:lower": 2, "format:combined": 0 }`. A name that is absent has revision 0. */
export type Revisions = Readonly<Record<string, number>>;

/** Limits the size of a member record. */
export const MAX_REVISIONS = 128;

export const FUNCTION_PREFIX = "function:";
export const FORMAT_PREFIX = "format:";

/** A node has this revision only with `--allow-code`, so no other node works on a job with user code. */
export const USER_CODE = "feature:code";
export const USER_CODE_REVISIONS: Revisions = { [USER_CODE]: 1 };

/** A node without this revision would round a job's time range to milliseconds. */
export const MICROSECOND_RANGE = "feature:microsecond-range";

/** The jobs of a user who is limited to part of a source have this revision, because other nodes cannot apply the limit. */
export const LIMITED_RIGHTS = "feature:limited-rights";

/** A job has this revision if it is masked. The release's revision covers changes to the detectors. */
export const MASKS = "feature:masks";

/** A job with this revision continues without the holders that fail. See `dropped-holders.ts`. */
export const DROPPED_HOLDERS = "feature:dropped-holders";

/** A job has this revision if holders keep the lists of some of its files. See `listed-files.ts`. */
export const LISTINGS = "feature:listings";

/** A job has this revision if an index has ruled out some of its files. See `Manifest.indexed`. */
export const INDEX_REVISIONS: Revisions = { "feature:index": 1 };

/** What a node computes, or what a job requires. */
export interface Semantics {
  readonly semanticsVersion: number;
  /** A node lists its nonzero revisions. A job lists every function and format that it uses. */
  readonly revisions?: Revisions;
}

/** Returns the names that the job uses and for which the node has another revision. */
export const disagreements = ({ revisions = {} }: Semantics, node: Semantics): readonly string[] =>
  Object.keys(revisions).filter((name) => revisions[name] !== (node.revisions?.[name] ?? 0));

/** Returns a predicate for the nodes that can work on a job. Other nodes cannot even merge its partials. */
export const computes =
  (job: Semantics): ((node: Semantics) => boolean) =>
  (node) =>
    node.semanticsVersion === job.semanticsVersion &&
    disagreements(job, node).length === 0 &&
    !isOutdatedFor(job, node);

/** Returns the nonzero revisions whose names start with one of `prefixes`, or undefined if there are none. */
export function nonzeroRevisions({ revisions = {} }: Semantics, prefixes = [""]): Revisions | undefined {
  const nonzero = Object.entries(revisions).filter(
    ([name, revision]) => revision !== 0 && prefixes.some((prefix) => name.startsWith(prefix)),
  );
  return nonzero.length === 0 ? undefined : Object.fromEntries(nonzero);
}
