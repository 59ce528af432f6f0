/** One file of a source, from when it is first listed until it is removed or truncated. Times are monotonic unless stated. */

import { isRotatedPath } from "../../base/rotated-names.js";
import type { Gap } from "../../job/gaps.js";
import { identityOf } from "../../sources/files/file-identity.js";
import { type Fingerprint, fingerprintAt, hasFingerprint } from "../../sources/files/fingerprint.js";
import type { OpenText, TextStat } from "../../sources/follow/file-text.js";
import type { Stream } from "../segments/segment-format.js";
import type { ListedLog } from "../streams/keeper-ports.js";
import type { StreamCopy } from "../streams/stream-copy.js";
import type { FileReader } from "./file-reader.js";

/**
 * - `new`: its text has not been compared with the streams yet. It had the text of `former` before it changed.
 * - `bound`: it has the start of a stream, or all of it.
 * - `omitted`: it is not kept, for a documented reason. An encrypted file `covers` the stream that it was made from.
 *   With `hasOwnLines`, queries read lines from it that no stream has.
 */
export type Role =
  | { readonly kind: "new"; readonly former?: FileReader | undefined }
  | { readonly kind: "bound"; readonly reader: FileReader }
  | { readonly kind: "omitted"; readonly covers?: string | undefined; readonly hasOwnLines?: boolean };

export const NO_TEXT: Fingerprint = { offset: 0, headBytes: 0, headCrc32: 0, lastCrc32: 0 };

export class TrackedFile {
  identity: string;
  /** How `identity` has an inode number of 2^53 or more. It is `rounded` if release 0.4 or older saved it, until it is listed. */
  largeInode: "exact" | "rounded" | undefined;
  /** When it was first listed. */
  readonly foundAtMs: number;
  /** When it was first seen with text, or has replaced a log. */
  seenAtMs: number;
  /** Its path when it was first listed, unless it has since replaced a log. */
  log: string;
  /** Set once it has replaced a log: the path at which it did, that log's stream, and what its own next stream must record. */
  replaced:
    | ({ readonly place: string; readonly copy: StreamCopy | undefined } & Pick<Stream, "erasedCopy">)
    | undefined;
  /** Its path when it was last listed. */
  path: string;
  role: Role = { kind: "new" };
  stat: Omit<TextStat, "dev" | "ino">;
  /** Undefined while it is closed. */
  text: OpenText | undefined;
  /** Samples of its stored bytes, up to where they have been read. */
  fingerprint = NO_TEXT;
  changedAtMs: number;
  /** When it last had a turn to be read. */
  servedAtMs = 0;
  /** Set while no listing has it. A truncated file stays missing, and another one takes its inode. */
  missingSinceMs: number | undefined;
  /** The Unix time at which it was last seen with nothing left to copy. */
  readAtMs: number;
  /** Its removal loses nothing: it has been rotated, copied and idle, or its loss is recorded. */
  isSettled = false;
  /** The last poll did not examine it, so it may have more text than `stat` says. */
  isPostponed = false;
  /** The gap that is recorded unless another file has its text. */
  loss: Gap | undefined;
  #named: { readonly path: string; readonly isRotated: boolean } | undefined;

  constructor({ path, stat }: ListedLog, nowMs: number, readAtMs: number, log = path) {
    this.identity = identityOf(stat);
    if (!Number.isSafeInteger(stat.ino)) this.largeInode = typeof stat.ino === "string" ? "exact" : "rounded";
    this.log = log;
    this.path = path;
    this.stat = stat;
    this.foundAtMs = nowMs;
    this.seenAtMs = nowMs;
    this.changedAtMs = nowMs;
    this.readAtMs = readAtMs;
  }

  /** See `Stream.origin`. */
  get origin(): string {
    return `${this.identity} ${this.stat.birthtimeMs}`;
  }

  get isRotated(): boolean {
    if (this.#named?.path !== this.path) this.#named = { path: this.path, isRotated: isRotatedPath(this.path) };
    return this.#named.isRotated;
  }

  get isListed(): boolean {
    return this.missingSinceMs === undefined;
  }

  get reader(): FileReader | undefined {
    return this.role.kind === "bound" ? this.role.reader : undefined;
  }

  /** The stream whose text it has, or had until it changed. */
  get copy(): StreamCopy | undefined {
    return (this.role.kind === "new" ? this.role.former : this.reader)?.copy;
  }

  /** Whether it has text that awaits a comparison. */
  get isPending(): boolean {
    return this.role.kind === "new" && this.stat.size > 0 && (this.isListed || this.text !== undefined);
  }

  /** Whether it is open and still has its samples. */
  get isIntact(): boolean {
    return this.text !== undefined && hasFingerprint(this.text, this.fingerprint);
  }

  hasStat({ size, mtimeMs }: Pick<TextStat, "size" | "mtimeMs">): boolean {
    return size === this.stat.size && mtimeMs === this.stat.mtimeMs;
  }

  /** Has its text compared again, because it may differ from its stream. */
  release(): void {
    this.reader?.close();
    if (this.role.kind !== "new") this.role = { kind: "new", former: this.reader };
    this.fingerprint = this.text === undefined ? NO_TEXT : fingerprintAt(this.text, 0);
    this.isSettled = false;
  }

  close(): void {
    this.reader?.close();
    this.text?.close();
    this.text = undefined;
  }
}
