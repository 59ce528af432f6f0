/**
 * Simulated log directories, in which names point to inodes. Logs are appended to, rotated, truncated and rewritten. An
 * open inode stays readable whatever happens to its name.
 */

import type { Digest, NodeId } from "../../src/base/ids.js";
import type { ManifestFile } from "../../src/job/manifest.js";
import { LEAF_BYTES } from "../../src/job/tree.js";
import { foldDigests } from "../../src/job/vertex-key.js";
import type { ToyContent } from "./toy-content.js";

export interface ToyFile {
  readonly source: string;
  readonly path: string;
  /** Its only holder, or null for a shared file. */
  readonly node: NodeId | null;
  readonly sizeBytes: number;
  readonly format?: string;
}

/** An inode. Appending, truncating and rewriting modify it in place. */
export interface Inode {
  readonly number: number;
  readonly name: string;
  generation: number;
  sizeBytes: number;
  mtimeMs: number;
}

export const nameOf = (file: Pick<ToyFile, "source" | "path">): string =>
  file.source === "" ? file.path : `${file.source}:${file.path}`;

/** A leaf's sampled page identifies its position and the file's generation, regardless of the file's length. */
export const leafDigest = ({ name, generation }: ToyContent, leaf: number): Digest =>
  `${name}/${generation}/${leaf}` as string as Digest;

export class ToySources {
  readonly files: readonly ToyFile[];
  /** The content that files had before each change, and when it ended. */
  readonly #past: (ToyContent & { readonly untilMs: number })[] = [];
  readonly #inodes: Inode[] = [];
  readonly #names = new Map<string, Inode>();
  /** When each file was last modified other than by appending. */
  readonly #changedAtMs = new Map<string, number>();

  constructor(files: readonly ToyFile[]) {
    this.files = files;
    for (const file of files) this.#create(nameOf(file), file.sizeBytes, 0, 1);
  }

  named(name: string): Inode {
    const inode = this.#names.get(name);
    if (inode === undefined) throw new Error(`no file ${name}`);
    return inode;
  }

  numbered(number: number): Inode {
    const inode = this.#inodes[number];
    if (inode === undefined) throw new Error(`no inode ${number}`);
    return inode;
  }

  /** When the file first changed, if ever. */
  changedAtMs(name: string): number {
    return this.#changedAtMs.get(name) ?? Number.NEGATIVE_INFINITY;
  }

  /** Returns each content that a file has had since that time. */
  versionsSince(name: string, sinceMs: number): readonly ToyContent[] {
    return [...this.#past.filter((past) => past.name === name && past.untilMs >= sinceMs), { ...this.named(name) }];
  }

  append(name: string, bytes: number, nowMs: number): void {
    this.#past.push({ ...this.named(name), untilMs: nowMs });
    const inode = this.named(name);
    inode.sizeBytes += bytes;
    inode.mtimeMs = nowMs;
  }

  /** Replaces the file with a new one, which may be shorter or longer. */
  rotate(name: string, sizeBytes: number, nowMs: number): void {
    this.#past.push({ ...this.named(name), untilMs: nowMs });
    this.#create(name, sizeBytes, this.named(name).generation + 1, nowMs);
    this.#changedAtMs.set(name, nowMs);
  }

  truncate(name: string, sizeBytes: number, nowMs: number): void {
    this.#change(name, nowMs).sizeBytes = sizeBytes;
  }

  /** Overwrites the content without changing the size. */
  rewrite(name: string, nowMs: number): void {
    this.#change(name, nowMs);
  }

  #change(name: string, nowMs: number): Inode {
    const inode = this.named(name);
    this.#past.push({ ...inode, untilMs: nowMs });
    inode.generation += 1;
    inode.mtimeMs = nowMs;
    this.#changedAtMs.set(name, nowMs);
    return inode;
  }

  #create(name: string, sizeBytes: number, generation: number, mtimeMs: number): void {
    const inode = { number: this.#inodes.length, name, generation, sizeBytes, mtimeMs };
    this.#inodes.push(inode);
    this.#names.set(name, inode);
  }
}

interface Held {
  readonly inode: Inode;
  verified: Pick<Inode, "sizeBytes" | "mtimeMs" | "generation">;
}

const versions = new WeakMap<ManifestFile, string>();

/** Cached, because a file has thousands of digests and is opened for each of its spans. */
function versionOf(file: ManifestFile): string {
  const known = versions.get(file);
  if (known !== undefined) return known;
  const version = `${nameOf(file)}\0${file.size}\0${file.mtimeMs}\0${file.spanDigests.join("")}`;
  versions.set(file, version);
  return version;
}

/** The files that one generation of a node holds open, verified like the production catalog does. */
export class HeldToyFiles {
  readonly #sources: ToySources;
  readonly #held = new Map<string, Held>();

  constructor(sources: ToySources) {
    this.#sources = sources;
  }

  open(file: ManifestFile): Inode | "not-holder" | "input-changed" {
    const version = versionOf(file);
    const held = this.#held.get(version);
    if (held !== undefined) return this.#reopen(file, held);
    const inode = this.#sources.named(nameOf(file));
    if (inode.sizeBytes < file.size) return "not-holder";
    if (!hasContentOf(inode, file)) return "input-changed";
    this.#held.set(version, { inode, verified: { ...inode } });
    return inode;
  }

  #reopen(file: ManifestFile, held: Held): Inode | "input-changed" {
    const { inode, verified } = held;
    const isRewritten = inode.sizeBytes === verified.sizeBytes && inode.mtimeMs !== verified.mtimeMs;
    if (inode.sizeBytes < file.size || isRewritten) return "input-changed";
    if (inode.sizeBytes !== verified.sizeBytes && !hasContentOf(inode, file)) return "input-changed";
    held.verified = { ...inode };
    return inode;
  }
}

/** As in production, compares the current samples, folded to the same level as the manifest's. */
function hasContentOf(inode: Inode, file: ManifestFile): boolean {
  const digests = spanDigestsOf(inode, file.scanSize, file.spanDigests.length);
  return digests.length === file.spanDigests.length && digests.every((digest, at) => digest === file.spanDigests[at]);
}

/** Digests of a file's first `sizeBytes`, folded until at most `max` remain. */
function spanDigestsOf(content: ToyContent, sizeBytes: number, max: number): readonly Digest[] {
  const leaves = Math.ceil(sizeBytes / LEAF_BYTES);
  let digests: readonly Digest[] = Array.from({ length: leaves }, (_, leaf) => leafDigest(content, leaf));
  while (digests.length > Math.max(1, max)) digests = foldDigests(digests, 1);
  return digests;
}
