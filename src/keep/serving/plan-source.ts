/** Plans what a query reads of a kept directory, from one snapshot of its keeper. */

import { compileLogGlob } from "../../base/log-glob.js";
import { subtract } from "../../job/byte-ranges.js";
import { permittedGlobs } from "../../job/source-rights.js";
import type { SourceCopier } from "../copying/source-copier.js";
import type { TrackedFile } from "../copying/tracked-file.js";
import type { Inspection, Keeper } from "../keeper.js";
import { coverageOf } from "../segments/stream-ranges.js";
import type { StreamCopy } from "../streams/stream-copy.js";
import type { StreamTable } from "../streams/stream-table.js";
import { type ListedMember, membersOf } from "./archived-streams.js";
import { type DirectoryListing, snapshotFiles } from "./file-snapshot.js";
import { keptNameAt } from "./kept-names.js";
import { hasOnlyGrown, notePolled } from "./polled-generations.js";
import { type Selection, type StreamFilter, selectStreams } from "./select-streams.js";

export interface SourcePlan extends Selection {
  /** The ID of the stream of each plain file, by its listed path. Its segments answer if the file changes during the job. */
  readonly streamIds: ReadonlyMap<string, string>;
  /** Those of `DirectoryListing.moved` whose whole text the segments supply. */
  readonly recovered: readonly string[];
  /** The listed members of archives, if they can repeat a stream. */
  readonly members: readonly ListedMember[];
  /** The removed files whose text has not been copied in time. */
  readonly unfinished: readonly string[];
  /** A file has moved since the listing, and the segments lack some of its text. Another listing would find those lines. */
  readonly isStale: boolean;
}

function isFullyKept({ role, copy }: TrackedFile, table: StreamTable): boolean {
  if (copy === undefined) return role.kind !== "omitted" || !role.hasOwnLines;
  // A query skips what was forgotten in the original of a copy.
  if (copy.stream.repeats?.some(({ stream }) => table.find(stream)?.stream.forgotten)) return false;
  return subtract([{ start: 0, end: copy.keptBytes }], coverageOf(copy.sealedFrames())).length === 0;
}

/** Waits for the comparisons that the answer depends on, and for the rest of removed files, but not for imports. Throws like `Keeper.inspect`. */
export async function planSource(
  keeper: Keeper<SourceCopier>,
  filter: StreamFilter,
  listing: DirectoryListing,
): Promise<SourcePlan> {
  const { matches } = compileLogGlob(filter.request);
  const isMatched = ({ path, log, stat }: TrackedFile): boolean =>
    [path, keptNameAt(log, stat.mtimeMs)].some(matches) && !filter.excludes(path);
  // Limited rights also hide a file behind a symlink, so there must be a sign that it has moved.
  const isLimited = permittedGlobs(filter.request.submitter?.sources, filter.request.source) !== undefined;
  const isSelected = ({ path, stat }: TrackedFile): boolean =>
    matches(path) && !filter.excludes(path) && (!isLimited || stat.ctimeMs >= listing.startedMs);
  let polls = 0;
  const plan: Inspection<SourceCopier, SourcePlan> = async (copier, { commit, isLast }) => {
    const snapshot = snapshotFiles(copier, listing, isSelected);
    const unfinished = snapshot.served.filter(
      (file) => (copier.hasBacklog(file) || (file.isPending && copier.isUndecided(file))) && isMatched(file),
    );
    for (const file of unfinished) copier.wanted.add(file);
    if (!isLast && (unfinished.length > 0 || (snapshot.hasUnknown && polls === 1))) return undefined;
    const { table } = copier.context;
    const { copies } = table;
    const isServed = ({ stream: { id } }: StreamCopy): boolean => {
      const holder = snapshot.holders.get(id);
      return holder === undefined
        ? !snapshot.unlisted.has(id)
        : holder.hasRest || holder.kind === "damaged" || holder.kind === "decoded";
    };
    if ([...copies.values()].some((copy) => copy.isChanged && copy.keptBytes > 0 && isServed(copy))) await commit();
    const selection = selectStreams(keeper.options.archive.set, filter, { ...snapshot, copies });
    const undecided = [...copier.tracker.files].filter(
      (file) =>
        (selection.streams.length > 0 || (file.isPending && file.copy)) && copier.isUndecided(file) && isMatched(file),
    );
    if (!isLast && undecided.length > 0) return undefined;
    const read = new Set([...snapshot.holders.keys(), ...selection.streams.map(({ kept }) => kept.stream.id)]);
    const postponed = copier.postponed.flatMap(({ stream }) => (read.has(stream.id) ? stream : []));
    const doubts = [...undecided, ...postponed].map(
      ({ path }) => `"${path}" is still being compared with the kept logs, so its lines may count twice.`,
    );
    const filePaths = (): ReadonlySet<string> => new Set([...copier.tracker.files].map(({ path }) => path));
    // One poll can miss a file that is being renamed.
    const dropped = new Set(
      listing.files.flatMap(({ path, identity }) => (snapshot.dropped.has(path) ? identity : [])),
    );
    const mayExist = ({ isListed, path, identity }: TrackedFile): boolean =>
      isListed || snapshot.dropped.has(path) || dropped.has(identity);
    return {
      ...selection,
      notes: [...selection.notes, ...doubts],
      members: selection.streams.length === 0 ? [] : membersOf(listing.files, filePaths()),
      streamIds: new Map(
        [...snapshot.holders].flatMap(([id, { path, kind }]) => (kind === "plain" ? [[path, id] as const] : [])),
      ),
      recovered: listing.moved.filter((identity) => {
        const file = copier.tracker.withIdentity(identity);
        return file?.reader !== undefined && !copier.isPaused && isMatched(file) && isFullyKept(file, table);
      }),
      unfinished: unfinished.map(({ path }) => path),
      isStale: snapshot.served.some((file) => mayExist(file) && isMatched(file) && !isFullyKept(file, table)),
    };
  };
  const known = await keeper.peek(async (copier, turn) =>
    hasOnlyGrown(copier, listing) ? await plan(copier, turn) : undefined,
  );
  return (
    known ??
    (await keeper.inspect((copier, turn) => {
      polls += 1;
      notePolled(copier, listing);
      return plan(copier, turn);
    }))
  );
}

/** Commits a stream up to an offset, as far as any file still has its text. Throws like `Keeper.inspect`. */
export async function commitStream(keeper: Keeper<SourceCopier>, id: string, bytes: number): Promise<void> {
  await keeper.inspect(async (copier, { commit, isLast }) => {
    const copy = copier.context.table.copies.get(id);
    const busy = [...copier.tracker.files].filter((file) =>
      file.copy === copy ? copier.hasBacklog(file) : file.isPending && copier.isUndecided(file),
    );
    for (const file of busy) copier.wanted.add(file);
    if (!isLast && (copy?.keptBytes ?? bytes) < bytes && busy.length > 0) return undefined;
    if (copy?.isChanged) await commit();
    return true;
  });
}
