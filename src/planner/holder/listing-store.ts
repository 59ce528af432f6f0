/**
 * The lists of this node's files that jobs refer to, by digest. They are in the vertex cache, which survives a restart and has a
 * size limit. The recent ones are also in memory, because the cache may be full or cleared while a job runs.
 */

import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { definedOnly } from "../../base/defined-only.js";
import { deflateJson, inflateJson } from "../../base/deflated-json.js";
import { digestOf } from "../../base/digest.js";
import type { Digest, VertexKey } from "../../base/ids.js";
import type { ManifestFile } from "../../job/manifest.js";
import type { DiskVersion } from "../../job/manifest-entry.js";
import { limitsKeyOf } from "../../job/source-rights.js";
import type { Submitter } from "../../job/submitter.js";
import type { SpanLevel } from "../../job/tree.js";
import type { Store } from "../../ports/store.js";

export interface StoredListing {
  /** The rights under which the files were listed; see `limitsKeyOf`. */
  readonly limits: string;
  readonly spanLevel: SpanLevel;
  /** In manifest order, with the formats that this node detected. */
  readonly files: readonly ManifestFile[];
}

export class ListingStore {
  readonly #store: Pick<Store, "getVertex" | "hasVertex" | "putVertex">;
  readonly #recent = new Cache<string, Uint8Array>({
    ...CACHES.listings,
    bytesOf: ({ length }) => length,
    servesRunningQueries: true,
  });

  constructor(store: Pick<Store, "getVertex" | "hasVertex" | "putVertex">) {
    this.#store = store;
  }

  /** A list that a small query has made keeps its `digest`. */
  put(listing: StoredListing, digest = digestOf("logmr listing\0", JSON.stringify(listing))): Digest {
    const key = digest as string as VertexKey;
    const bytes = this.#recent.get(key) ?? deflateJson({ ...listing, files: listing.files.map(encodeFile) });
    if (!this.#store.hasVertex(key)) this.#store.putVertex(key, bytes);
    this.#recent.set(key, bytes);
    return digest;
  }

  /** Returns undefined if the list is lost, or was made for another source or other rights. */
  get(digest: string, source: string, submitter: Submitter | undefined): StoredListing | undefined {
    const bytes = this.#recent.get(digest) ?? this.#store.getVertex(digest as VertexKey);
    const listing = bytes && (inflateJson(bytes) as StoredListing | undefined);
    if (bytes === undefined || listing?.limits !== limitsKeyOf(submitter?.sources)) return undefined;
    this.#recent.set(digest, new Uint8Array(bytes));
    const files = listing.files.map(decodeFile);
    return files.every((file) => file.source === source) ? { ...listing, files } : undefined;
  }
}

/** In a stored list, a `DiskVersion` is text in place of the generation, which moves to `lineage`. */
type StoredFile = ManifestFile & { readonly isHeld?: boolean; readonly lineage?: string };

function encodeFile({ listedVersion, ...file }: ManifestFile): StoredFile {
  if (listedVersion === undefined) return file;
  if (listedVersion.kind === "generation") return { ...file, isHeld: true };
  const { identity, offset, mtimeMs, lastCrc32, kind, headBytes, headCrc32 } = listedVersion;
  const fields = ["listed", identity, offset, mtimeMs, lastCrc32, kind === "member", headBytes, headCrc32];
  return { ...file, isHeld: true, generation: fields.join(":"), ...definedOnly({ lineage: file.generation }) };
}

function decodeFile({ isHeld, lineage, ...stored }: StoredFile): ManifestFile {
  if (!isHeld) return stored;
  const { generation = "", ...file } = stored;
  const [prefix, identity = "", ...fields] = generation.split(":");
  if (prefix !== "listed") return { ...stored, listedVersion: { kind: "generation" } };
  // The sample of the head is optional.
  const [offset, mtimeMs, lastCrc32, isMember, headBytes = 0, headCrc32 = 0] = fields.map((text) => JSON.parse(text));
  const kind = isMember ? "member" : "file";
  const listedVersion: DiskVersion = { kind, identity, offset, mtimeMs, lastCrc32, headBytes, headCrc32 };
  return { ...file, listedVersion, ...definedOnly({ generation: lineage }) };
}
