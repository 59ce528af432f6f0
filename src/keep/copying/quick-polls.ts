/**
 * Decides which files a quick poll leaves for later. Text that is not committed does not survive a crash anyway, so the only
 * reason to read it early is that its file may be truncated.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import { parseSpec } from "../../engine/front/formats.js";
import { parsePodPath } from "../../job/pods.js";
import type { SourceChanges } from "../streams/keeper-ports.js";
import type { TrackedFile } from "./tracked-file.js";

/** By then, a file's last record is final, and has been copied. */
const IDLE_MS = 12_000;
/** A pod's log is measured this often, and read if it has this much new text, so that a commit does not fall behind. */
const MEASURE_MS = 2_000;
const MAX_UNREAD_BYTES = 512 * 1024;

export class QuickPolls {
  readonly #changes: SourceChanges;
  readonly #podLogs = new WeakMap<TrackedFile, boolean>();
  #hasTruncatedPods = false;
  #measuredAtMs = 0;

  constructor(changes: SourceChanges) {
    this.#changes = changes;
  }

  /** Returns the test for the files of one poll. `nowMs` is monotonic. */
  postponesAt(nowMs: number): (file: TrackedFile) => boolean {
    const measures = nowMs - this.#measuredAtMs >= MEASURE_MS;
    if (measures) this.#measuredAtMs = nowMs;
    return (file) => {
      const { text, reader } = file;
      if (file.isPending) return false;
      const isIdle = nowMs - file.changedAtMs > IDLE_MS && reader?.hasUnread !== true;
      if (isIdle) return this.#changes.isQuiet(file.path, file.identity);
      if (text === undefined || !this.#canWait(file)) return false;
      const { size } = measures ? text.stat() : file.stat;
      return size >= file.stat.size && size - file.fingerprint.offset < MAX_UNREAD_BYTES;
    };
  }

  /** Whether a file's new text can be copied later. The kubelet rotates by renaming, and an open file can be read after its removal. */
  #canWait(file: TrackedFile): boolean {
    return (
      file.text !== undefined && file.reader?.isDecoded === false && !this.#hasTruncatedPods && this.#isPodLog(file)
    );
  }

  /** If something other than the kubelet rotates the logs of pods, they are polled like any others from then on. */
  noteTruncated(file: TrackedFile): void {
    this.#hasTruncatedPods ||= this.#isPodLog(file);
  }

  /** Docker's logs are not included, because logrotate may truncate them. */
  #isPodLog(file: TrackedFile): boolean {
    const format = file.copy?.stream.format?.format;
    if (format === undefined) return false;
    return getOrCreate(
      this.#podLogs,
      file,
      () =>
        parsePodPath(file.log) !== undefined &&
        parseSpec(format).prefixes.some((prefix) => prefix.kind === "wrapper" && prefix.name === "cri"),
    );
  }
}
