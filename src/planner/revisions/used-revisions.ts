/** Finds the functions and formats that a job uses, and the holders that disagree with this node on any of them. */

import { getOrCreate } from "../../base/get-or-create.js";
import type { Member } from "../../cluster/member.js";
import { shortName } from "../../engine/front/formats.js";
import { SYNONYMS, tokenize } from "../../engine/front/sql.js";
import type { QueryPlan } from "../../engine/plan.js";
import { type ManifestFile, stepsOf, VERSIONED_STEPS } from "../../job/manifest.js";
import { masksOf, withoutMasks } from "../../job/masks.js";
import type { JobRequest } from "../../job/request.js";
import {
  computes,
  DROPPED_HOLDERS,
  disagreements,
  FORMAT_PREFIX,
  FUNCTION_PREFIX,
  LIMITED_RIGHTS,
  MASKS,
  MICROSECOND_RANGE,
  type Revisions,
  type Semantics,
  USER_CODE_REVISIONS,
} from "../../job/revisions.js";
import { isLimited } from "../../job/source-rights.js";
import type { CachedFile } from "../finding/last-listings.js";
import type { FoundFiles, SourceFile, SourceList, UnreachableHolder } from "../finding/source-files.js";
import { OWN_REVISIONS, VERSIONED_NAMES } from "./own-revisions.js";

const ownRevisionsOf = (names: Iterable<string>): Revisions =>
  Object.fromEntries([...names].map((name) => [name, OWN_REVISIONS[name] ?? 0]));

/**
 * Returns this node's revisions of what a request names, and of the given format strings. Names that only other
 * `members` support are included. The query is not compiled, so calls that constant folding removes are found too.
 * Throws a QueryError.
 */
export function requestRevisions(
  request: JobRequest,
  formats: Iterable<string>,
  members: readonly Member[],
): Revisions {
  const texts = new Set([...formats, ...[withoutMasks(request.format) ?? []].flat()]);
  const queries = [request.sql, ...(request.also ?? [])];
  const candidates = new Set([
    ...queries.flatMap(calledNames).map((name) => FUNCTION_PREFIX + name),
    ...[...texts].flatMap(formatWords).map((name) => FORMAT_PREFIX + name),
    ...((request.sinceOffsetMicros ?? request.untilOffsetMicros) === undefined ? [] : [MICROSECOND_RANGE]),
    ...(request.dropsHolders && request.allowIncomplete ? [DROPPED_HOLDERS] : []),
    ...(isLimited(request.submitter?.sources) ? [LIMITED_RIGHTS] : []),
    ...(masksOf(request.format) === undefined ? [] : [MASKS]),
  ]);
  const foreign = new Set(members.flatMap(({ revisions = {} }) => Object.keys(revisions)));
  const named = ownRevisionsOf([...candidates].filter((name) => VERSIONED_NAMES.has(name) || foreign.has(name)));
  return request.code === undefined ? named : { ...named, ...USER_CODE_REVISIONS };
}

/** Returns the format of a file, and those of its decoding steps that have a revision. */
export const formatsOf = ({ format, encoding }: Pick<ManifestFile, "format" | "encoding">): readonly string[] => [
  format,
  ...VERSIONED_STEPS.filter((step) => encoding !== undefined && stepsOf(encoding).includes(step)),
];

function calledNames(sql: string): readonly string[] {
  const tokens = tokenize(sql);
  return tokens
    .filter(({ kind }, index) => kind === "word" && tokens[index + 1]?.text === "(")
    .map(({ text }) => text.toLowerCase())
    .flatMap((name) => [name, SYNONYMS.get(name) ?? name]);
}

/** A format string can nest formats, as in `docker:combined`. A column named like a format is a harmless extra. */
const formatWords = (text: string): readonly string[] => `${text} ${shortName(text)}`.toLowerCase().split(/[^\w-]+/);

/** Returns this node's revisions of every function in a plan, including operators and calls that the binder added. */
export function planRevisions(plan: QueryPlan): Revisions {
  const names = new Set<string>();
  const visited = new Set<object>();
  const visit = (node: unknown): void => {
    if (typeof node !== "object" || node === null || visited.has(node)) return;
    visited.add(node);
    if ("function" in node && typeof node.function === "string") names.add(FUNCTION_PREFIX + node.function);
    for (const [key, child] of Object.entries(node)) if (key !== "before") visit(child);
  };
  visit(plan);
  return ownRevisionsOf(names);
}

/** Removes the holders that cannot work on the job. A file without another running holder becomes unavailable. */
export function withAgreeingHolders(found: FoundFiles, job: Semantics): FoundFiles {
  const allHolders = new Set([...found.files, ...found.lists].flatMap(({ holders }) => holders));
  const agreeing = new Set([...allHolders].filter(computes(job)));
  if (agreeing.size === allHolders.size) return found;
  const lost = new Map<
    SourceFile["node"],
    { readonly members: readonly Member[]; readonly remembered: CachedFile[] }
  >();
  const withHolders = <Entry extends SourceFile | SourceList>(entry: Entry, cached: CachedFile): readonly Entry[] => {
    const holders = entry.holders.filter((holder) => agreeing.has(holder));
    if (holders.some(({ state }) => state !== "dead")) return [{ ...entry, holders }];
    const members = entry.holders.filter((holder) => !agreeing.has(holder));
    getOrCreate(lost, entry.node, () => ({ members, remembered: [] })).remembered.push(cached);
    return [];
  };
  const lists = found.lists.flatMap((listed) =>
    withHolders(listed, { path: listed.list.glob, bytes: listed.list.scanSize }),
  );
  const files = found.files.flatMap((file) => {
    const { path, size, scanSize } = file.description;
    return withHolders(file, { path, bytes: size || scanSize });
  });
  const unreachable = [...lost].map(
    ([node, group]): UnreachableHolder => ({
      ...group,
      node,
      why: "version",
      cause: "not-asked",
      disagreements: [...new Set(group.members.flatMap((member) => disagreements(job, member)))],
    }),
  );
  return { ...found, files, lists, unreachable: [...found.unreachable, ...unreachable] };
}
