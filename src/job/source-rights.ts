/**
 * Rights on parts of sources. An entry of {@link Sources} is a whole source, such as `pods`, or the files of one that match a
 * glob, such as `pods:shop_web/**`.
 */

import { compileGlob, type Glob } from "../base/glob.js";
import { expandBraces } from "../base/glob-braces.js";
import { includesSource, type Sources } from "./submitter.js";

/** Returns the source of an entry or an input. */
export const sourceOfEntry = (entry: string): string => entry.split(":", 1)[0] ?? "";

/** Whether some source is granted only in part. */
export const isLimited = (sources: Sources | undefined): boolean =>
  typeof sources === "object" && sources.some((entry) => entry.includes(":"));

/** Returns the globs of the files that may be read: undefined for the whole source, and empty for none of it. */
export function permittedGlobs(sources: Sources | undefined, source: string): readonly string[] | undefined {
  if (sources === undefined || sources === "all" || sources.includes(source)) return undefined;
  return sources.flatMap((entry) => (entry.startsWith(`${source}:`) ? entry.slice(source.length + 1) : []));
}

/** Whether the source exists for a user, who may read all or part of it. */
export const includesPartOf = (sources: Sources, source: string): boolean =>
  permittedGlobs(sources, source)?.length !== 0;

/** Combines the result of {@link permittedGlobs} into one test of paths. */
export function compilePermitted(globs: readonly string[] | undefined): Glob {
  const compiled = globs?.map(compileGlob);
  return {
    matches: (path) => compiled?.some((glob) => glob.matches(path)) ?? true,
    reachesInto: (directory) => compiled?.some((glob) => glob.reachesInto(directory)) ?? true,
  };
}

/**
 * Returns the *reach* of something that reads the sources `names` with these rights: the entries of which it may show names or
 * text. The globs of a query do not narrow it, because symlinks can lead to any file that the rights include.
 */
export const reachOf = (sources: Sources | undefined, names: readonly string[]): readonly string[] =>
  names.flatMap((name) => {
    const globs = permittedGlobs(sources, name) ?? [];
    return globs.length === 0 ? name : globs.map((glob) => `${name}:${glob}`);
  });

/** Whether a job, rule or dashboard with this reach lies within a user's rights. When in doubt, it does not. */
export const isWithinRights = (reach: readonly string[], sources: Sources): boolean =>
  reach.every((entry) => {
    const source = sourceOfEntry(entry);
    if (includesSource(sources, source)) return true;
    const glob = entry.slice(source.length + 1) || "**";
    return permittedGlobs(sources, source)?.some((permitted) => coversGlob(permitted, glob));
  });

/**
 * Identifies rights in a cache that a request can look up. Any two rights may list different files, even in a source that both
 * include, because its symlinks can lead into other sources.
 */
export const rightsKeyOf = (sources: Sources = "all"): string =>
  JSON.stringify(sources === "all" ? sources : sources.toSorted());

/** Identifies limited rights in a listing, which is looked up by the digest of its content. It is empty for all others. */
export const limitsKeyOf = (sources: Sources | undefined): string =>
  typeof sources === "object" && isLimited(sources) ? sources.toSorted().join("\0") : "";

/** True only if `outer` matches every path that `inner` matches. */
function coversGlob(outer: string, inner: string): boolean {
  const [outers = [], inners = []] = [outer, inner].map((glob) => expandBraces(glob).map((one) => one.split("/")));
  return inners.length > 0 && inners.every((segments) => outers.some((each) => coversSegments(each, segments)));
}

const WILDCARD = /[*?[]/;

function coversSegments(outer: readonly string[], inner: readonly string[]): boolean {
  const isOpen = outer.at(-1) === "**";
  const fixed = isOpen ? outer.slice(0, -1) : outer;
  const rest = inner.slice(fixed.length);
  // Wildcards do not match a leading dot.
  if (isOpen ? rest.some((segment) => segment.startsWith(".")) : rest.length > 0) return false;
  return fixed.every((segment, index) => {
    const other = inner[index];
    if (other === undefined || segment === other) return segment === other;
    if (segment === "**" || other === "**") return false;
    if (!WILDCARD.test(other)) return compileGlob(segment).matches(other);
    const prefix = segment.slice(0, -1);
    return segment.endsWith("*") && !WILDCARD.test(prefix) && other.startsWith(prefix) && !other.startsWith(".");
  });
}
