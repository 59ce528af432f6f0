/**
 * One followed file and the position in it. A position includes checksums of the text before it, so it identifies the text
 * wherever rotation moves it: to another name, into a copy, or into a compressed file.
 */

import { crc32 } from "node:zlib";
import type { Fingerprint } from "../../job/manifest-entry.js";
import { identityOf } from "../files/file-identity.js";
import type { SizeAndTime } from "../files/file-version.js";
import { bytesBefore, CHECKED_BYTES, fingerprintAt, hasHead, readAfter } from "../files/fingerprint.js";
import type { FileText } from "./file-text.js";
import type { ListedFile } from "./log-place.js";

/** Everything that is needed to resume following a file. `headBytes` is never 0. */
export interface FilePosition extends Fingerprint {
  /** Unique among the files of one follower. */
  readonly id: number;
  readonly path: string;
  /** The normalized path under which a pattern matched the file or the log that it was rotated from. */
  readonly log: string;
  /** Device and inode. Only a hint, because both are reused and may differ after a restart. */
  readonly identity: string;
  readonly birthtimeMs: number;
  /** The bytes before this offset have been delivered or skipped. */
  readonly offset: number;
  /** The file is not read, because it is compressed, is not text, or was rotated before following began. */
  readonly isIgnored: boolean;
}

/** Lines of a file may be missing. `message` is a sentence that names the file. */
export interface FileGap {
  readonly kind: "truncated" | "removed" | "unreadable" | "joined";
  readonly path: string;
  readonly message: string;
}

/** How a text relates to a position: it has everything before the position, it begins alike but ends earlier, or neither. */
export type Fit = "continues" | "shorter" | "different";

export class FollowedFile {
  position: FilePosition;
  /** Undefined while the file is closed. */
  text: FileText | undefined;
  /** The size and mtime when the position was last verified. Undefined after resuming. */
  state: SizeAndTime | undefined;
  /** When the size or mtime last changed, on the clock of `performance.now()`. */
  #changedAtMs = performance.now();
  /** When they were last read, on the same clock. */
  #observedAtMs = this.#changedAtMs;
  /** Set while no listing has the file. `wasWatched` is false if it disappeared during a pause in polling. */
  missing: { readonly sinceMs: number; readonly wasWatched: boolean } | undefined;
  /** Nothing more is expected: the file was rotated away and has been idle since, or it came from an archive. */
  isFinal = false;
  wasTruncated = false;
  /** Whether the file has been rotated while it was followed. */
  wasRotated = false;
  /** Whether the file was rotated before following began. */
  isPrior = false;
  /** Whether the text that preceded following consists of JSON batches, which a query converts to other offsets. */
  hasBatches = false;
  /**
   * The size of a copy with an unrelated name, such as `app.out`, when it replaced the log. Later bytes are not read: they are
   * not the log's, and may be the reader's own output, as with `tee`.
   */
  copiedBytes: number | undefined;
  /** How the latest listing found the file or its compressed copy, if it did. */
  relation: ListedFile["relation"] | undefined;
  /** The first bytes, if they were read here. They identify a copy that is too short for the checksum. */
  #head: Buffer | undefined;

  constructor(position: FilePosition) {
    this.position = position;
  }

  /** Starts following an open file at `offset`. */
  static at(
    text: FileText,
    offset: number,
    names: Pick<FilePosition, "id" | "path" | "log" | "isIgnored">,
  ): FollowedFile {
    const stats = text.stat();
    const { birthtimeMs } = stats;
    const file = new FollowedFile({
      ...names,
      identity: identityOf(stats),
      birthtimeMs,
      ...fingerprintAt(text, offset),
    });
    file.attach(text);
    return file;
  }

  get unreadBytes(): number {
    const end = Math.min(this.state?.size ?? 0, this.copiedBytes ?? Number.POSITIVE_INFINITY);
    return this.position.isIgnored ? 0 : Math.max(0, end - this.position.offset);
  }

  /** How long the file was seen to be unchanged. The time since then does not count, because it may have grown. */
  get idleMs(): number {
    return this.#observedAtMs - this.#changedAtMs;
  }

  get isListed(): boolean {
    return this.missing === undefined;
  }

  /** Whether the file is closed and missing, so that only another file can continue it. */
  get isLost(): boolean {
    return this.text === undefined && this.missing !== undefined;
  }

  listAs({ path, relation }: ListedFile): void {
    this.relation = relation;
    if (relation !== "nearby") this.copiedBytes = undefined;
    if (path === this.position.path) return;
    this.position = { ...this.position, path };
    this.wasRotated = true;
  }

  isUnchanged({ size, mtimeMs }: SizeAndTime): boolean {
    return this.state?.size === size && this.state.mtimeMs === mtimeMs;
  }

  /** Whether content that starts with `head` starts like this file. */
  hasHead(head: Uint8Array): boolean {
    if (head.length >= this.position.headBytes) return hasHead(head, this.position);
    return this.#head?.subarray(0, head.length).equals(head) === true;
  }

  fitOf(text: FileText): Fit {
    const { offset, lastCrc32 } = this.position;
    const head = text.read(0, CHECKED_BYTES);
    if (!this.hasHead(head)) return "different";
    if (head.length < this.position.headBytes || text.stat().size < offset) return "shorter";
    return crc32(bytesBefore(text, offset)) === lastCrc32 ? "continues" : "different";
  }

  /** Switches to `text`, which continues from the current position. */
  attach(text: FileText): void {
    this.close();
    this.text = text;
    this.#observe(text.stat());
  }

  /** Updates {@link state} from the open file. Returns false if the file no longer continues the position. */
  verify(): boolean {
    if (this.text === undefined) return true;
    const stats = this.text.stat();
    if (!this.isUnchanged(stats) && this.fitOf(this.text) !== "continues") return false;
    this.#observe(stats);
    return true;
  }

  /**
   * Returns up to `maxBytes` after the position, and a function that advances the position over some of them. Returns
   * undefined if the file is closed or was just truncated: the same read includes the bytes that the checksums cover.
   */
  read(maxBytes: number): { readonly bytes: Buffer; advance(count: number): void } | undefined {
    const read = this.text && readAfter(this.text, this.position, Math.min(maxBytes, this.unreadBytes));
    if (read === undefined) return undefined;
    const head = this.position.offset <= CHECKED_BYTES ? this.text?.read(0, CHECKED_BYTES) : undefined;
    const advance = (count: number): void => {
      this.#head = head ?? this.#head;
      this.position = { ...this.position, ...read.after(count) };
    };
    return { bytes: read.bytes, advance };
  }

  /** Advances to the end of the open file without reading the bytes in between. */
  skip(): void {
    if (this.text === undefined || this.state === undefined) return;
    const { position } = FollowedFile.at(this.text, this.state.size, this.position);
    // A truncation in the meantime must remain detectable.
    if (this.fitOf(this.text) === "continues") this.position = position;
  }

  close(): void {
    this.text?.close();
    this.text = undefined;
  }

  #observe({ size, mtimeMs }: SizeAndTime): void {
    this.#observedAtMs = performance.now();
    if (!this.isUnchanged({ size, mtimeMs })) this.#changedAtMs = this.#observedAtMs;
    this.state = { size, mtimeMs };
  }
}
