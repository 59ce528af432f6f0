/**
 * Distinguishes a file that was appended to from one that was replaced, truncated or rewritten. A file's generation is part of
 * its cache keys, so it must survive appends, renames and restarts, and change on anything else (docs/internals/decisions/0002-sampled-pages.md).
 */

import { readSync, rmSync } from "node:fs";
import { type DerivedState, type ResetScope, registerDerived } from "../../base/derived-state.js";
import { digestOf } from "../../base/digest.js";
import { orElse, succeeds } from "../../base/or-else.js";
import { LEAF_BYTES } from "../../job/tree.js";
import { SAMPLE_PAGE_BYTES } from "../../job/vertex-key.js";
import { writePrivateText } from "../../runtime/private-file.js";
import { exactStat } from "../files/file-identity.js";
import { isSameOrLonger } from "../files/file-version.js";
import { readerAt } from "../files/read-at.js";
import { loadEntries } from "../files/saved-entries.js";
import type { ExactStats } from "../model/file-state.js";
import type { TextProof, TextProver } from "./text-proofs.js";

export const GENERATIONS_FILE = "generations.json";
/** For the shared sources of a node that keeps logs, which the inspector describes. */
export const SHARED_GENERATIONS_FILE = "shared-generations.json";
/** Maximum number of files tracked. The most recently modified ones are kept: they are the ones that grow. */
const MAX_FILES = 10_000;

type FileTimes = Pick<ExactStats, "ino" | "birthtimeMs" | "size" | "mtimeMs" | "ctimeMs">;

/** A file as it was last seen. This is the format of the entries in {@link GENERATIONS_FILE}. */
interface Observation extends FileTimes {
  /** Digest of the last page. Inserting or deleting bytes anywhere before it changes that page. */
  readonly tail: string;
  readonly generation: string;
  /** Absent until a job lists the file with a whole leaf. */
  readonly proof?: TextProof | undefined;
}

export class FileGenerations implements DerivedState {
  readonly #statePath: string;
  /** By absolute path. */
  #files: Map<string, Observation>;
  /** The last observation of each inode, which finds a renamed file even after another has taken its path. */
  #inodes: Map<FileTimes["ino"], readonly [path: string, file: Observation]>;
  /** The last comparison of each file that has not ended, by absolute path. */
  readonly #proving = new Map<string, Promise<string>>();
  #isDirty = false;

  constructor(statePath: string) {
    this.#statePath = statePath;
    this.#files = loadEntries<Observation>(statePath, ({ generation }) => typeof generation === "string");
    this.#inodes = byInode(this.#files);
    registerDerived(this);
  }

  /** A file that has grown gets a new generation, so nothing that a running job still caches for the old one is used. */
  resetDerived(scope: ResetScope): void {
    if (scope === "memory") return;
    this.#files.clear();
    this.#inodes.clear();
    this.#discardSaved();
  }

  /** A file that has grown since its generation began gets a new one. */
  forget(path: string): void {
    this.#inodes.delete(this.#files.get(path)?.ino ?? Number.NaN);
    this.#isDirty = this.#files.delete(path) || this.#isDirty;
  }

  /** Returns the generation of a file that has not changed since it was last seen. With `prover`, it is that of {@link proven}. */
  unchanged(path: string, now: FileTimes, prover?: TextProver): string | undefined {
    const before = this.#files.get(path);
    const isSame = before !== undefined && isSameInode(before, now) && now.size === before.size;
    if (!isSame || now.mtimeMs !== before.mtimeMs || now.ctimeMs !== before.ctimeMs) return undefined;
    if (prover === undefined || leavesIn(now.size) === 0) return before.generation;
    return before.proof && prover.accepts(before.proof, now) ? withEpoch(before.generation, before.proof) : undefined;
  }

  /**
   * Returns the generation of an open file. A new generation is derived from the file's current metadata, so losing the state
   * can only cause cache misses, and none for files that have not changed.
   */
  generationOf(path: string, descriptor: number, now: FileTimes): string {
    const known = this.unchanged(path, now);
    if (known !== undefined) return known;
    const { ino, birthtimeMs, size, mtimeMs, ctimeMs } = now;
    const own = this.#files.get(path);
    const isRenamed = own === undefined || !isSameInode(own, now);
    const before = isRenamed ? this.#takeRenamed(now) : own;
    // A rename changes the change time, like an edit whose modification time was restored.
    const mayBeAppended = before !== undefined && (isRenamed ? isSameOrLonger(now, before) : size > before.size);
    const isAppended = mayBeAppended && tailOf(descriptor, before.size) === before.tail;
    const generation = isAppended ? before.generation : firstGenerationOf(now);
    const [tail, proof] = [tailOf(descriptor, size), isAppended ? before.proof : undefined];
    this.#set(path, { ino, birthtimeMs, size, mtimeMs, ctimeMs, tail, generation, proof });
    // Only whole leaves outlive an append in the stored cache, so the saved page need only follow the last of them.
    const [was, is] = [leavesIn(own?.size ?? 0), leavesIn(size)];
    this.#isDirty ||= (isAppended && !isRenamed ? is !== was : is + was > 0) || this.#inodes.size > 2 * MAX_FILES;
    this.#isDirty ||= this.#files.size > 2 * MAX_FILES;
    return generation;
  }

  #set(path: string, file: Observation): void {
    this.#files.set(path, file);
    this.#inodes.set(file.ino, [path, file]);
  }

  /** Returns the last observation of a file under a name that it no longer has. Each link to a file has a generation of its own. */
  #takeRenamed(now: FileTimes): Observation | undefined {
    const [path, file] = this.#inodes.get(now.ino) ?? [];
    if (path === undefined || file === undefined || !isSameInode(file, now)) return undefined;
    if (orElse(() => exactStat(path).ino, undefined) === now.ino) return undefined;
    if (this.#files.get(path) === file) this.#files.delete(path);
    return file;
  }

  /**
   * Returns the generation of a plain file for a job's cache keys, given the result of {@link generationOf}. An earlier job got
   * the same one only if the text that it listed is unchanged.
   */
  async proven(path: string, descriptor: number, now: FileTimes, seen: string, prover: TextProver): Promise<string> {
    if (leavesIn(now.size) === 0) return seen;
    const prove = (): Promise<string> => this.#prove(path, descriptor, now, seen, prover);
    const proving = this.#proving.get(path)?.then(prove, prove) ?? prove();
    this.#proving.set(path, proving);
    return await proving.finally(() => this.#proving.get(path) === proving && this.#proving.delete(path));
  }

  async #prove(path: string, descriptor: number, now: FileTimes, seen: string, prover: TextProver): Promise<string> {
    const current = (): Observation | undefined =>
      this.#files.get(path)?.generation === seen ? this.#files.get(path) : undefined;
    const before = current()?.proof;
    if (before !== undefined && prover.accepts(before, now)) return withEpoch(seen, before);
    const read = readerAt(descriptor);
    const proof = await (before === undefined ? prover.begin(read, now) : prover.renew(before, read, now));
    const file = current();
    // Another listing has seen a change, so only this version of the file may share the keys.
    if (file === undefined) return firstGenerationOf(now);
    if (proof === undefined) {
      this.forget(path);
      return await this.#prove(path, descriptor, now, this.generationOf(path, descriptor, now), prover);
    }
    this.#set(path, { ...file, proof });
    this.#isDirty ||= proof.epoch !== before?.epoch || leavesIn(proof.size) !== leavesIn(before?.size ?? 0);
    return withEpoch(seen, proof);
  }

  /** Call before a generation is used in a job: outdated state could mistake a rewrite for an append after a restart. */
  save(): void {
    if (!this.#isDirty) return;
    this.#isDirty = false;
    const newest = [...this.#files]
      .sort(
        ([, left], [, right]) =>
          Math.sign(leavesIn(right.size)) - Math.sign(leavesIn(left.size)) || right.mtimeMs - left.mtimeMs,
      )
      .slice(0, MAX_FILES);
    this.#files = new Map(newest);
    if (this.#inodes.size > 2 * this.#files.size) this.#inodes = byInode(this.#files);
    const saved = newest.filter(([, { size }]) => leavesIn(size) > 0);
    if (!succeeds(() => writePrivateText(this.#statePath, JSON.stringify(saved)))) this.#discardSaved();
  }

  /** A full or failing disk must not stop queries. */
  #discardSaved(): void {
    if (!succeeds(() => rmSync(this.#statePath, { force: true }))) this.#isDirty = true;
  }
}

const byInode = (files: ReadonlyMap<string, Observation>): Map<FileTimes["ino"], readonly [string, Observation]> =>
  new Map([...files].map((entry) => [entry[1].ino, entry]));

const firstGenerationOf = ({ ino, size, mtimeMs, ctimeMs }: FileTimes): string =>
  digestOf(`${ino} ${size} ${mtimeMs} ${ctimeMs}`);

const withEpoch = (generation: string, { epoch }: TextProof): string =>
  epoch === undefined ? generation : `${generation}/${digestOf(epoch)}`;

/** Returns the number of leaves that are followed by more text. */
const leavesIn = (size: number): number => Math.max(0, Math.ceil(size / LEAF_BYTES) - 1);

/** Inode numbers are reused, so birth times are compared too, unless the platform reports the change time in their place. */
function isSameInode(before: Observation, now: FileTimes): boolean {
  const lacksBirthTime = before.birthtimeMs === before.ctimeMs && now.birthtimeMs === now.ctimeMs;
  return before.ino === now.ino && (lacksBirthTime || before.birthtimeMs === now.birthtimeMs);
}

const page = Buffer.allocUnsafeSlow(SAMPLE_PAGE_BYTES);

function tailOf(descriptor: number, size: number): string {
  const length = Math.min(SAMPLE_PAGE_BYTES, size);
  return digestOf(page.subarray(0, readSync(descriptor, page, 0, length, size - length)));
}
