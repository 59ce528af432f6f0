/** Keeps restricted nodes from using up the files that a query can order. Their guard limits only one listing at a time. */

import { groupsOf } from "../base/group-by.js";
import { nameOfKeeper } from "../base/ids.js";
import { nameList } from "../base/name-list.js";
import { isFull } from "../cluster/member.js";
import { POSITION_FILE_BYTES } from "../engine/plan.js";
import { LISTING_LIMITS } from "../job/description-limits.js";
import { noteOf } from "../job/note.js";
import type { JobRequest } from "../job/request.js";
import { unreadableFile } from "../sources/model/unreadable-file.js";
import type { SourceFile, SourceList } from "./finding/source-files.js";
import { type FoundInput, isReadable } from "./missing-files.js";

/** The position of a row must fit in an i64. */
const MAX_ORDERED_FILES = 2 ** 63 / POSITION_FILE_BYTES;

type Entry = SourceFile | SourceList;

const countOf = (entry: Entry): number => ("list" in entry ? entry.list.fileCount : 1);

const totalOf = (entries: readonly Entry[]): number => entries.reduce((sum, entry) => sum + countOf(entry), 0);

/** Returns the names of the restricted nodes that have supplied an entry, themselves or through a stand-in. */
function restrictedOwnersOf(entry: Entry): readonly string[] {
  const keepers = "list" in entry ? (entry.keepers ?? []) : [entry.description.keptNode ?? ""];
  return [
    ...entry.holders.flatMap((holder) => (isFull(holder) ? [] : holder.name)),
    ...keepers.flatMap((keeper) => (nameOfKeeper(keeper) === keeper ? [] : nameOfKeeper(keeper))),
  ];
}

/**
 * While the inputs have too many files, replaces those of the restricted node that has the most with an unreadable file. Only a search, a
 * page or a rule omits a node that is within its own limit, because another query may not need an order.
 */
export function withinOrderedFiles(
  inputs: readonly FoundInput[],
  { dropsHolders }: Pick<JobRequest, "dropsHolders">,
): readonly FoundInput[] {
  const upperBound = inputs.reduce((sum, { found }) => sum + found.files.length + totalOf(found.lists), 0);
  if (upperBound <= MAX_ORDERED_FILES) return inputs;
  // Several inputs may share one list.
  const entries = [...new Set(inputs.flatMap(({ found }) => [...found.files.filter(isReadable), ...found.lists]))];
  const restricted = entries.filter((entry) => restrictedOwnersOf(entry).length > 0);
  const groups = groupsOf(restricted, (entry) => restrictedOwnersOf(entry).join());
  const omitted = new Set<Entry>();
  let total = totalOf(entries);
  for (const group of groups.toSorted((left, right) => totalOf(right) - totalOf(left))) {
    const owners = group.slice(0, 1).flatMap(restrictedOwnersOf);
    const isExcessive = dropsHolders === true || totalOf(group) > owners.length * LISTING_LIMITS.files;
    if (total <= MAX_ORDERED_FILES || !isExcessive) continue;
    total -= totalOf(group);
    for (const entry of group) omitted.add(entry);
  }
  return inputs.map((input) => without(input, omitted));
}

function without(input: FoundInput, omitted: ReadonlySet<Entry>): FoundInput {
  const { source, glob, found } = input;
  const own = [...found.files, ...found.lists].filter((entry) => omitted.has(entry));
  const firsts = groupsOf(own, (entry) => restrictedOwnersOf(entry).join()).flatMap((group) => group.slice(0, 1));
  const problem = `the query has more than ${MAX_ORDERED_FILES} files; use a narrower glob or fewer sources`;
  const description = unreadableFile(glob, `a restricted node has too many files: ${problem}`);
  const files = [
    ...found.files.filter((file) => !omitted.has(file)),
    ...firsts.map(({ node, holders }) => ({ source, node, holders, description })),
  ];
  const notes = firsts.map((entry) =>
    noteOf(
      "node-skipped",
      `the "${source}" logs of ${nameList(restrictedOwnersOf(entry))} were skipped, because ${problem}`,
    ),
  );
  const lists = found.lists.filter((list) => !omitted.has(list));
  return { ...input, found: { ...found, files, lists, notes: [...found.notes, ...notes] } };
}
