/** The files that each holder last listed, so that a result can name those of a holder that is down. */

import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import type { NodeId } from "../../base/ids.js";
import { compileLogGlob } from "../../base/log-glob.js";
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
  readonly node: NodeId | null;
  /** Sizes by path. */
  readonly files: Map<string, number>;
  /** The globs that found them, each with the extent in which it found no kept logs. */
  readonly globs: Map<string, Extent | undefined>;
}

/** Per listing; enough to name the files that a result is missing. */
const MAX_CACHED_FILES = 10_000;
const MAX_CACHED_GLOBS = 100;
/** An estimate for an entry of a map, without the characters of its key. */
const ROW_BYTES = 80;

const keyOf = ({ node, source, permitted }: ListedPart): string =>
  JSON.stringify([node, source, rightsKeyOf(permitted)]);

function bytesOf({ files, globs }: Listing, key: string): number {
  let bytes = key.length;
  for (const name of [...files.keys(), ...globs.keys()]) bytes += ROW_BYTES + name.length;
  return bytes;
}

export class LastListings {
  readonly #listings = new Cache<string, Listing>({ ...CACHES.lastListings, bytesOf, servesRunningQueries: true });
  /** The sources that each node has listed. Unlike the files, that is never evicted. */
  readonly #sources = new Map<NodeId, Set<string>>();

  /** Drops the listings of the nodes that have left or are forgotten. */
  retain(members: readonly Pick<Member, "id" | "state">[]): void {
    const present = new Set(members.flatMap(({ id, state }) => (state === "left" ? [] : id)));
    for (const gone of [...this.#sources.keys()].filter((node) => !present.has(node))) {
      this.#sources.delete(gone);
      for (const [key, { node }] of this.#listings) if (node === gone) this.#listings.delete(key);
    }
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
    const { files, globs }: Omit<Listing, "node"> = this.#listingOf(part) ?? { files: new Map(), globs: new Map() };
    const { matches } = compileLogGlob({ glob });
    if (descriptions.length > 0) for (const path of files.keys()) if (matches(path)) files.delete(path);
    for (const [path, size] of descriptions) if (files.size < MAX_CACHED_FILES) files.set(path, size);
    const isKnown = globs.has(glob) && covers(globs.get(glob), extent);
    if (descriptions.length < fileCount) globs.clear();
    else if (!isKnown && globs.size < MAX_CACHED_GLOBS) globs.set(glob, extent);
    const { node, source } = part;
    this.#listings.set(keyOf(part), { node, files, globs });
    if (node !== null) this.#sources.set(node, (this.#sources.get(node) ?? new Set<string>()).add(source));
  }

  /** Whether the holder has responded to any user. */
  hasListed(source: string, node: NodeId): boolean {
    return this.#sources.get(node)?.has(source) === true;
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
    const { matches } = compileLogGlob({ glob });
    return files && [...files].filter(([path]) => matches(path)).map(([path, bytes]) => ({ path, bytes }));
  }

  /** Returns undefined if the part was never listed. */
  totalOf(part: ListedPart): { readonly files: number; readonly bytes: number } | undefined {
    const files = this.#listingOf(part)?.files;
    return files && { files: files.size, bytes: [...files.values()].reduce((sum, bytes) => sum + bytes, 0) };
  }

  #listingOf(part: ListedPart): Listing | undefined {
    return this.#listings.get(keyOf(part));
  }
}
