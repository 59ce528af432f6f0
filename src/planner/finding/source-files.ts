/**
 * Finds the files of a source. A shared source is listed by three of its holders, the same three for every query. A
 * private source is listed by every node that offers it, since the same path on ten machines is ten files.
 */

import { compare } from "../../base/compare.js";
import { counted } from "../../base/counted.js";
import { preferExactMatch } from "../../base/glob.js";
import type { NodeId } from "../../base/ids.js";
import { nameOfKeeper } from "../../base/ids.js";
import { Lifetime } from "../../base/lifetime.js";
import { nameList } from "../../base/name-list.js";
import { blockageOf, isFull, keeperName, type Member, type View } from "../../cluster/member.js";
import type { PortProblem } from "../../cluster/reachability/blocked-port.js";
import type { SourceGaps } from "../../job/gap-summaries.js";
import type { AbsenceCause, CallFailure } from "../../job/holder-failure.js";
import type { ReplacedHolder } from "../../job/manifest.js";
import { type Note, noteOf } from "../../job/note.js";
import { storedGlobOf } from "../../job/stored-view.js";
import type { Sources } from "../../job/submitter.js";
import type { Clock } from "../../ports/clock.js";
import type { Exchange } from "../../ports/exchange.js";
import type { Describe, PlanJob } from "../../ports/planner.js";
import type {
  DescribeRequest,
  FileDescription,
  ListDescription,
  Listing,
  PruneRequest,
  SourceCatalog,
} from "../../ports/source-catalog.js";
import { callCatalog, EMPTY_LISTING, filesOf } from "../../sources/model/listing.js";
import { askHolders } from "./ask-holders.js";
import { fileNotes } from "./file-notes.js";
import { gapNotes, type NodeGaps, sourceGapsOf } from "./gap-notes.js";
import { hiddenRotationNotes } from "./hidden-rotations.js";
import { downNodeNote, goneNodeNotes, namesakeNotes } from "./kept-notes.js";
import { type CachedFile, LastListings, type ListedPart } from "./last-listings.js";
import type { MergedFiles } from "./merge-holders.js";
import { askStandIns, endsBefore, type HolderListing, standInOf, watermarksOf } from "./stand-ins.js";

export interface SourceFile {
  readonly source: string;
  /** The node that holds the file, or null if the source is shared. */
  readonly node: NodeId | null;
  /** Members that offer the source. */
  readonly holders: readonly Member[];
  readonly description: FileDescription;
}

/** Private files whose list stays on their holder. */
export interface SourceList extends Omit<SourceFile, "description"> {
  readonly list: ListDescription;
  /** In the list of a stand-in, the nodes that may have kept the files. */
  readonly keepers?: readonly string[];
}

export interface FoundFiles {
  readonly files: readonly SourceFile[];
  /** Empty unless the request asks for a summary. */
  readonly lists: readonly SourceList[];
  /** Holders that are dead, unresponsive, or on another semantics version. */
  readonly unreachable: readonly UnreachableHolder[];
  /** The holders that are not among those only because a stand-in has all their lines in the time range. */
  readonly replaced?: readonly ReplacedHolder[];
  /** The machines whose identity a copy may have taken. The result is incomplete without them, but is not refused. */
  readonly displaced?: readonly string[];
  /** Number of required listings: one per node with a private source, and one for a shared source. */
  readonly holders: number;
  /** Notes to display with the result. */
  readonly notes: readonly Note[];
  /** The gaps in those notes, so that a job can omit the ones that its filter excludes. Absent if there are none. */
  readonly gaps?: SourceGaps;
}

export interface UnreachableHolder {
  /** The node of a private source, or all nodes that offer a shared one. */
  readonly members: readonly Member[];
  readonly node: NodeId | null;
  /** The holder's matching files as of its last listing, or undefined if this node never received one. */
  readonly remembered: readonly CachedFile[] | undefined;
  /** Set if the holder may have more matching files than `remembered`, because only other globs were listed. */
  readonly mayHaveMore?: boolean;
  /** With `version` and `no-code`, the holders are running, but have another semantics version or lack `--allow-code`. */
  readonly why: "silent" | "version" | "no-code";
  readonly cause: AbsenceCause;
  /** Set if the holder is running, but this node cannot call it. */
  readonly blockage?: PortProblem;
  /** The holder is new, and has never been reached. The result is incomplete without it, but is not refused. */
  readonly isUntried?: boolean;
  /** Set if a stand-in has described the logs that the holder kept before this time, in Unix milliseconds. */
  readonly watermarkMs?: number;
}

/** The members, and how to ask them. */
interface Reach {
  readonly view: View;
  readonly describe: Describe;
}

/** The members that offer a source. */
export interface SourceOffers {
  readonly shared: readonly Member[];
  readonly private: readonly Member[];
}

/** Returns the sorted names of the sources offered by members that have not left. */
export function sourceNames(view: {
  readonly members: readonly Pick<Member, "state" | "sources">[];
}): readonly string[] {
  const present = view.members.filter((member) => member.state !== "left");
  return [...new Set(present.flatMap((member) => member.sources.map(({ name }) => name)))].sort();
}

/**
 * Finds the members that offer a source. Members that left are excluded. Dead ones are included, and count as missing.
 */
export function offersOf(view: View, source: string): SourceOffers {
  const present = view.members.filter((member) => member.state !== "left");
  const offering = (shared: boolean) =>
    present.filter((member) => member.sources.some((offer) => offer.name === source && offer.shared === shared));
  return { shared: offering(true), private: offering(false) };
}

/** Returns a note about the members that `--gone-after` excludes from the result. */
function goneNotes(members: View["members"], source: string): readonly Note[] {
  const gone = members.filter(
    (member) => member.gone === true && member.sources.some(({ name, shared }) => name === source && !shared),
  );
  const names = nameList(gone.map(({ name }) => name));
  const text = `"${source}" on ${names} was skipped: absent for longer than --gone-after`;
  return gone.length === 0 ? [] : [noteOf("node-skipped", text)];
}

const gapsOf = ({ holder, listing: { gaps = [] } }: HolderListing): readonly NodeGaps[] =>
  gaps.map(({ keptNode = holder.name, ...summary }) => ({ ...summary, node: nameOfKeeper(keptNode) }));

const remarksOf = (source: string, listings: readonly HolderListing[]): readonly Note[] =>
  fileNotes(
    listings.flatMap(({ holder, listing: { notes = [] } }) =>
      notes.map(({ text }) => ({ source, holders: [holder], description: { note: text } })),
    ),
  );

const listsOf = (source: string, listings: readonly HolderListing[]): readonly SourceList[] =>
  listings.flatMap(({ holder, listing: { lists = [], watermarks = [] } }) => {
    const keepers = watermarks.length > 0 && { keepers: watermarks.map(({ keptNode }) => keptNode) };
    return lists.map((list) => ({ source, node: holder.id, holders: [holder], list, ...keepers }));
  });

/** A file that is named like the glob excludes all other matches, unless it is a restricted node's. Its holder makes no list. */
export function exactMatches(
  glob: string,
  { files, lists }: Pick<FoundFiles, "files" | "lists">,
): Pick<FoundFiles, "files" | "lists"> {
  // A directory that cannot be listed is described under the glob itself.
  const isExact = ({ description: { path, keptNode = "", problem }, holders }: SourceFile): boolean =>
    path === glob && problem === undefined && holders.every(isFull) && nameOfKeeper(keptNode) === keptNode;
  if (!/[*?[{]/.test(glob) || !files.some(isExact)) return { files, lists };
  return { files: preferExactMatch(glob, files, ({ description }) => description.path), lists: [] };
}

/** According to the local view. The holder must not have left. */
const isRunning = (holder: Member): boolean => holder.state !== "dead";

/** After this long, a job reads all files of a holder instead of waiting for its indexes. */
const INDEX_TIMEOUT_MS = 12_000;

export class SourceFinder {
  readonly #catalog: SourceCatalog;
  readonly #exchange: Exchange;
  readonly #clock: Clock;
  readonly #listings = new LastListings();

  constructor(catalog: SourceCatalog, exchange: Exchange, clock: Clock) {
    this.#catalog = catalog;
    this.#exchange = exchange;
    this.#clock = clock;
  }

  /** Finds the files of a source that match the glob, in unspecified order. `view` is a work view. Calls `done` once. */
  find(view: View, request: DescribeRequest, done: (found: FoundFiles) => void, small?: PlanJob["small"]): void {
    const describe = small?.describe ?? this.#describerFor(view);
    const { source, glob } = request;
    const permitted = request.submitter?.sources;
    this.#listings.retain(view.members);
    const offers = offersOf(view, source);
    const privateListings = offers.private.map((member) => ({ node: member.id, holders: [member] }));
    const listings = [
      ...privateListings,
      ...(offers.shared.length === 0 ? [] : [{ node: null, holders: offers.shared }]),
    ];
    const files: SourceFile[] = [];
    const unreachable: UnreachableHolder[] = [];
    const notes: Note[] = [];
    const present: HolderListing[] = [];
    const finish = (): void => {
      const found = { files, unreachable, holders: listings.length, notes };
      this.#addStandIns({ view, describe }, request, present, found, done);
    };
    let waiting = listings.length;
    if (waiting === 0) finish();
    for (const { node, holders } of listings) {
      const part = { source, node, permitted };
      this.#describe({ view, describe }, node, holders, request, (described) => {
        if (typeof described === "string") {
          const isVersion = described === "not-asked" && holders.some(({ id }) => view.otherVersions?.has(id));
          const [blockage] = holders.flatMap(({ id }) => blockageOf(view, id) ?? []);
          unreachable.push({
            members: holders,
            node,
            remembered: this.#listings.filesOf(part, glob),
            mayHaveMore: !this.#listings.includes(part, glob, request.extent),
            why: isVersion ? "version" : "silent",
            ...(blockage && { blockage }),
            cause: (node === null ? undefined : small?.causes.get(node)) ?? described,
            ...(this.#isUntried(source, node, holders) && { isUntried: true }),
          });
        } else {
          const listed = { files: described.files, lists: described.own?.listing.lists ?? [] };
          if (listed.files.length + listed.lists.length === 0) notes.push(...this.#noteEmpty(part, glob, holders));
          notes.push(...described.notes);
          if (described.own !== undefined) present.push(described.own);
          this.#listings.record(part, glob, listed, request.extent);
          for (const description of described.files) {
            const reader = described.readers.get(description.path);
            if (reader === undefined) files.push({ source, node, holders, description });
            else files.push({ source, node: reader, holders: holders.filter(({ id }) => id === reader), description });
          }
        }
        waiting -= 1;
        if (waiting === 0) finish();
      });
    }
  }

  /** Completes the files with those that absent nodes have kept. `present` are the nodes that described private files. */
  #addStandIns(
    { view, describe }: Reach,
    request: DescribeRequest,
    present: readonly HolderListing[],
    found: Omit<FoundFiles, "lists">,
    done: (found: FoundFiles) => void,
  ): void {
    const { source, glob, selections } = request;
    const extent = selections?.some(({ isJoined }) => isJoined) ? undefined : request.extent;
    const membersThatAre = (why: UnreachableHolder["why"]): readonly Member[] =>
      found.unreachable.flatMap((holder) => (holder.node !== null && holder.why === why ? holder.members : []));
    const running = membersThatAre("version");
    const dead = [...membersThatAre("silent"), ...running];
    askStandIns(
      {
        present: present.map(({ holder }) => holder),
        dead,
        running,
        left: view.members.filter(({ state }) => state === "left"),
      },
      request,
      describe,
      (answers) => {
        const watermarks = watermarksOf(answers, view, this.#clock);
        const kept = answers.flatMap(({ holder, listing }) =>
          filesOf(listing).map((description) => ({ source, node: holder.id, holders: [holder], description })),
        );
        const unreachable = found.unreachable.flatMap((holder) => {
          const watermarkMs =
            holder.node === null ? undefined : watermarks.get(holder.members.map(keeperName)[0] ?? "");
          if (watermarkMs === undefined) return holder;
          return endsBefore(extent, watermarkMs) ? [] : { ...holder, remembered: undefined, watermarkMs };
        });
        const replaced = dead
          .filter(({ id }) => unreachable.every(({ node }) => node !== id))
          .flatMap((member) => {
            const standIn = standInOf(keeperName(member), answers)?.id;
            return standIn === undefined ? [] : { source, node: member.id, name: member.name, standIn };
          });
        const isDead = (node: string): boolean => dead.map(keeperName).includes(node);
        const cutOff = [...watermarks].filter(([, watermarkMs]) => !endsBefore(extent, watermarkMs));
        // A node may have logged after its last upload, but is not expected to have lines from after its retirement.
        const sinceMs = extent?.sinceMs ?? 0;
        const retiredSince = new Set(
          view.members.flatMap((member) =>
            member.retired !== undefined && member.retired.atMs >= sinceMs ? keeperName(member) : [],
          ),
        );
        const gone = cutOff.filter(
          ([node, watermarkMs]) => !isDead(node) && (sinceMs <= watermarkMs || retiredSince.has(node)),
        );
        const files = [...found.files, ...kept];
        const listings = [...present, ...answers];
        const gaps = sourceGapsOf(source, listings.flatMap(gapsOf));
        const keptNotes = [
          ...cutOff
            .filter(([node]) => isDead(node))
            .map((watermark) =>
              downNodeNote(source, watermark, answers, running.map(keeperName).includes(watermark[0])),
            ),
          ...goneNodeNotes(source, gone),
          ...namesakeNotes(source, gone, present),
          ...gapNotes(gaps),
          ...remarksOf(source, listings),
          ...hiddenRotationNotes(request),
        ];
        const skipped = view.members.filter((member) => (watermarks.get(keeperName(member)) ?? -1) < sinceMs);
        const notes = [...goneNotes(skipped, source), ...found.notes, ...keptNotes];
        const displaced = present.flatMap(({ holder: { name, mayBeCopy, twins = [] } }) =>
          mayBeCopy ? twins.map((grpc) => `${name} at ${grpc}`) : [],
        );
        done({
          ...(displaced.length > 0 && { displaced }),
          ...exactMatches(storedGlobOf(glob) ?? glob, { files, lists: listsOf(source, listings) }),
          unreachable,
          ...(replaced.length > 0 && { replaced }),
          holders: found.holders,
          ...(gaps.summaries.length > 0 && { gaps }),
          notes: notes.sort((left, right) => compare(left.text, right.text)),
        });
      },
    );
  }

  /** Sends a holder a request with needles. Calls `done` once, with no files if the holder fails or is slow. */
  searchIndexes(view: View, holder: Member, request: PruneRequest, done: (listing: Listing) => void): void {
    const lifetime = new Lifetime();
    const finish = lifetime.endWith(done);
    lifetime.own(this.#clock.setTimer(INDEX_TIMEOUT_MS, () => finish(EMPTY_LISTING)));
    this.#describerFor(view)(holder, request, (listing) =>
      finish(typeof listing === "string" ? EMPTY_LISTING : listing),
    );
  }

  /** Returns the size of a node's private source as last listed, or undefined if it was never listed. */
  lastSeen(
    source: string,
    node: NodeId,
    permitted?: Sources,
  ): { readonly files: number; readonly bytes: number } | undefined {
    return this.#listings.totalOf({ source, node, permitted });
  }

  /**
   * A new node whose port has never been reachable must not block all queries. Once it has been reached, its files are
   * required. This node may have listed them before the new node announced that it was reached.
   */
  #isUntried(source: string, node: NodeId | null, [holder]: readonly Member[]): boolean {
    return node !== null && holder?.isUntried === true && !this.#listings.hasListed(source, node);
  }

  /** A directory that has become empty may be a missing mount. */
  #noteEmpty(part: ListedPart, glob: string, holders: readonly Member[]): readonly Note[] {
    const before = this.#listings.filesOf(part, glob)?.length ?? 0;
    if (before === 0) return [];
    const isAll = this.#listings.filesOf(part, "**")?.length === before;
    const where = `"${part.source}" on ${nameList(holders.map(({ name }) => name))}`;
    const text = `${where} ${isAll ? "is empty" : `has nothing that matches "${glob}"`} and had ${counted(before, "file")}`;
    return [noteOf("source-empty", text)];
  }

  #describerFor({ self }: View): Describe {
    return (holder, question, done) => {
      if (holder.id === self) callCatalog(this.#catalog, question, done);
      else this.#exchange.describe(holder, question, done);
    };
  }

  #describe(
    { view, describe }: Reach,
    node: NodeId | null,
    holders: readonly Member[],
    request: DescribeRequest,
    done: (
      files:
        | (Pick<MergedFiles, "files" | "readers" | "notes"> & { readonly own?: HolderListing })
        | CallFailure
        | "not-asked",
    ) => void,
  ): void {
    const running = holders.filter(isRunning);
    const [only] = running;
    // Any holder must be able to read any file of a shared source.
    const { summary: _, ...shared } = request;
    if (only === undefined) done("not-asked");
    else if (node === null) askHolders(view, running, shared, describe, this.#clock, done);
    else {
      const answer = (listing: Listing | CallFailure): void =>
        done(
          typeof listing === "string"
            ? listing
            : { files: filesOf(listing), readers: new Map(), notes: [], own: { holder: only, listing } },
        );
      // The second call reopens a broken channel.
      describe(only, request, (files) => (typeof files === "string" ? describe(only, request, answer) : answer(files)));
    }
  }
}
