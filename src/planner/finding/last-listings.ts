/** The files that each holder last listed, so that a result can name those of a holder that is down. */

import { compileGlob } from "../../base/glob.js";
import type { NodeId } from "../../base/ids.js";
import type { Member } from "../../cluster/member.js";
import { covers, type Extent } from "../../job/extent.js";
import { rightsKeyOf } from "../../job/source-rights.js";
import type { Sources } from "../../job/submitter.js";
import type { Listing as HolderResponse } from "../../ports/source-catalog.js";

export interface CachedFile {
  readonly path: string;
  readonly bytes: number;
}

/** A source on one node, or a shared one, as a user sees it. Each set of rights has listings of its own. */
export interface ListedPart {
  readonly source: string;
  readonly node: NodeId | null;
  readonly permitted: Sources | undefined;
}

interface Listing {
  /** Sizes by path. */
  readonly files: Map<string, number>;
  /** The globs that found them, each with the extent in which it found no kept logs. */
  readonly globs: Map<string, Extent | undefined>;
}

/** Per listing; enough to name the files that a result is missing. */
const MAX_CACHED_FILES = 10_000;
const MAX_CACHED_GLOBS = 100;
/** Per source and holder. */
const MAX_CACHED_RIGHTS = 64;

export class LastListings {
  /** By node, which is null for a shared source, then by source, and then by rights. */
  readonly #holders = new Map<NodeId | null, Map<string, Map<string, Listing>>>();

  /** Drops the listings of the nodes that have left or are forgotten. */
  retain(members: readonly Pick<Member, "id" | "state">[]): void {
    const present = new Set(members.flatMap(({ id, state }) => (state === "left" ? [] : id)));
    for (const node of this.#holders.keys()) if (node !== null && !present.has(node)) this.#holders.delete(node);
  }

  /** Drops the files that no longer exist. If all are gone, keeps them, so that a note can report how many there were. */
  record(part: ListedPart, glob: string, listed: Pick<HolderResponse, "files" | "lists">, extent?: Extent): void {
    const { lists = [] } = listed;
    // Which kept logs are listed depends on the time range.
    const descriptions = [
      ...lists.flatMap(({ onDisk }) => onDisk),
      ...listed.files.flatMap(({ path, size, isKept }) => (isKept ? [] : [[path, size] as const])),
    ];
    const fileCount = lists.reduce((sum, list) => sum + list.fileCount, listed.files.length);
    const { files, globs }: Listing = this.#listingOf(part) ?? { files: new Map(), globs: new Map() };
    const { matches } = compileGlob(glob);
    if (descriptions.length > 0) for (const path of files.keys()) if (matches(path)) files.delete(path);
    for (const [path, size] of descriptions) if (files.size < MAX_CACHED_FILES) files.set(path, size);
    const isKnown = globs.has(glob) && covers(globs.get(glob), extent);
    if (descriptions.length < fileCount) globs.clear();
    else if (!isKnown && globs.size < MAX_CACHED_GLOBS) globs.set(glob, extent);
    const sources = this.#holders.get(part.node) ?? new Map<string, Map<string, Listing>>();
    const listings = sources.get(part.source) ?? new Map<string, Listing>();
    const rights = rightsKeyOf(part.permitted);
    listings.delete(rights);
    sources.set(part.source, listings.set(rights, { files, globs }));
    for (const oldest of [...listings.keys()].slice(0, -MAX_CACHED_RIGHTS)) listings.delete(oldest);
    this.#holders.set(part.node, sources);
  }

  /** Whether the holder has responded to any user. */
  hasListed(source: string, node: NodeId): boolean {
    return this.#holders.get(node)?.has(source) === true;
  }

  /** Whether an earlier listing included every file that matches the glob. */
  includes(part: ListedPart, glob: string, extent?: Extent): boolean {
    const listing = this.#listingOf(part);
    const wider = /\/|\*\*/.test(glob) ? ["**"] : ["**", "*"];
    return (
      listing !== undefined &&
      (listing.files.has(glob) ||
        [glob, ...wider].some((one) => listing.globs.has(one) && covers(listing.globs.get(one), extent)))
    );
  }

  /** Returns undefined if the part was never listed. */
  filesOf(part: ListedPart, glob: string): readonly CachedFile[] | undefined {
    const files = this.#listingOf(part)?.files;
    const { matches } = compileGlob(glob);
    return files && [...files].filter(([path]) => matches(path)).map(([path, bytes]) => ({ path, bytes }));
  }

  /** Returns undefined if the part was never listed. */
  totalOf(part: ListedPart): { readonly files: number; readonly bytes: number } | undefined {
    const files = this.#listingOf(part)?.files;
    return files && { files: files.size, bytes: [...files.values()].reduce((sum, bytes) => sum + bytes, 0) };
  }

  #listingOf({ source, node, permitted }: ListedPart): Listing | undefined {
    return this.#holders.get(node)?.get(source)?.get(rightsKeyOf(permitted));
  }
}
