/**
 * Detects the formats of many small files on two threads. Opening thousands of files takes longer than scanning them.
 */

import { readSync } from "node:fs";
import { resolve } from "node:path";
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads";
import { crc32 } from "node:zlib";
import { builtFile } from "../../base/package-root.js";
import { isTablePath } from "../../base/rotated-names.js";
import { blankDoubtsOf } from "../../engine/front/formats.js";
import { availableCpus } from "../../runtime/cgroup-limits.js";
import { HELPER_OPTIONS, registerPrestarted, takePrestarted } from "../../runtime/prestarted-threads.js";
import { withFile } from "../../runtime/with-file.js";
import { CHECKED_BYTES } from "../files/fingerprint.js";
import type { FileStat } from "../model/file-state.js";
import { ZONE_REASONS, type ZoneReason } from "../model/source.js";
import { isPlainText } from "../reading/encodings.js";
import { formatOf, SAMPLE_BYTES } from "../reading/sample.js";
import { formatOfWholeText } from "../zones/find-clock-steps.js";

export interface FileHead {
  readonly format: string;
  readonly zoneReason: ZoneReason;
  /** The CRC-32 of the first {@link CHECKED_BYTES}. */
  readonly crc32: number;
}

type ListedFile = Pick<FileStat, "size" | "mtimeMs" | "birthtimeMs"> & { readonly path: string };

/** The list of files that the threads share. */
export interface HeadTask {
  readonly paths: readonly string[];
  /** Shared memory, indexed by {@link NEXT} and the constants after it. */
  readonly state: Int32Array;
  /** Shared memory with {@link FILE_SLOTS} inputs and results per file. */
  readonly files: Float64Array;
  /** The helper posts its list of formats here. */
  readonly replies: MessagePort;
}

/** Slots of the state: the index of the next file, and flags for whether the helper has started and finished. */
const NEXT = 0;
const STARTED = 1;
const FINISHED = 2;
const STATE_SLOTS = 3;

/** Slots of a file. */
const SIZE = 0;
const MTIME = 1;
const CRC = 2;
/** Index into the calling thread's formats (from 1) or the helper's (from -1). It is 0 until a format is detected. */
const FORMAT = 3;
const BIRTHTIME = 4;
/** Index into `ZONE_REASONS`. */
const ZONE_REASON = 5;
const FILE_SLOTS = 6;

/** Number of files that a thread claims at a time. */
const BATCH_FILES = 16;
/** Minimum number of files that justifies a second thread. */
const MIN_PARALLEL_FILES = 3000;
/** Longer than the helper needs for the files that it has claimed, unless a disk hangs. */
const MAX_WAIT_MS = 2000;

interface HeadReaders {
  readonly threads: number;
  readonly startHelper: (task: HeadTask) => void;
}

/**
 * Calls `onHead` with the index of each small, plain text file. Other files need a full description. `listed` parallels
 * `paths`, and is undefined for anything but a regular file.
 */
export function readHeads(
  paths: readonly string[],
  listed: readonly (Omit<ListedFile, "path"> | undefined)[],
  { threads, startHelper }: HeadReaders,
  onHead: (index: number, head: FileHead) => void,
): void {
  const shared = (bytes: number): SharedArrayBuffer => new SharedArrayBuffer(bytes);
  const { port1, port2 } = new MessageChannel();
  const task: HeadTask = {
    paths,
    state: new Int32Array(shared(STATE_SLOTS * Int32Array.BYTES_PER_ELEMENT)),
    files: new Float64Array(shared(paths.length * FILE_SLOTS * Float64Array.BYTES_PER_ELEMENT)),
    replies: port2,
  };
  for (const [index, file] of listed.entries()) {
    // A size of 0 skips the file.
    task.files[index * FILE_SLOTS + SIZE] = file?.size ?? 0;
    task.files[index * FILE_SLOTS + MTIME] = file?.mtimeMs ?? 0;
    task.files[index * FILE_SLOTS + BIRTHTIME] = file?.birthtimeMs ?? 0;
  }
  if (paths.length >= MIN_PARALLEL_FILES && Math.min(threads, availableCpus()) > 1) startHelper(task);
  const own = processFiles(task, 1);
  const others = helperFormats(task, port1);
  port1.close();
  for (let index = 0; index < paths.length; index += 1) {
    const at = index * FILE_SLOTS;
    const number = task.files[at + FORMAT] ?? 0;
    const format = number > 0 ? own[number - 1] : others[-number - 1];
    if (format === undefined) continue;
    const zoneReason = ZONE_REASONS[task.files[at + ZONE_REASON] ?? 0] ?? "own";
    onHead(index, { format, zoneReason, crc32: task.files[at + CRC] ?? 0 });
  }
}

/** Sends the task to the thread that will later help with the scan. */
export function sendToHelper(task: HeadTask): void {
  const worker = takePrestarted("scan") ?? new Worker(builtFile("bin/worker.js"), HELPER_OPTIONS);
  worker.postMessage(task, [task.replies]);
  worker.unref();
  registerPrestarted(new Map([["scan", worker]]));
}

function helperFormats({ state }: HeadTask, replies: MessagePort): readonly string[] {
  if (Atomics.load(state, STARTED) === 0) return [];
  Atomics.wait(state, FINISHED, 0, MAX_WAIT_MS);
  return (receiveMessageOnPort(replies)?.message as readonly string[] | undefined) ?? [];
}

/** Runs in the helper thread. */
export function helpReadHeads(task: HeadTask): void {
  Atomics.store(task.state, STARTED, 1);
  task.replies.postMessage(processFiles(task, -1));
  Atomics.store(task.state, FINISHED, 1);
  Atomics.notify(task.state, FINISHED);
}

/** Processes files until none is left, and returns the distinct formats. */
function processFiles({ paths, state, files }: HeadTask, sign: 1 | -1): readonly string[] {
  const buffer = Buffer.allocUnsafeSlow(SAMPLE_BYTES);
  const formats = new Map<string, number>();
  while (true) {
    const first = Atomics.add(state, NEXT, BATCH_FILES);
    if (first >= paths.length) return [...formats.keys()];
    for (const [index, path] of paths.slice(first, first + BATCH_FILES).entries()) {
      const at = (first + index) * FILE_SLOTS;
      const times = { mtimeMs: files[at + MTIME] ?? 0, birthtimeMs: files[at + BIRTHTIME] ?? 0 };
      const head = headOf({ path, size: files[at + SIZE] ?? 0, ...times }, buffer);
      if (head === undefined) continue;
      const number = formats.get(head.format) ?? formats.size + 1;
      formats.set(head.format, number);
      files[at + CRC] = head.crc32;
      files[at + ZONE_REASON] = ZONE_REASONS.indexOf(head.zoneReason);
      files[at + FORMAT] = sign * number;
    }
  }
}

function headOf({ path, size, mtimeMs, birthtimeMs }: ListedFile, buffer: Buffer): FileHead | undefined {
  if (size === 0 || size > buffer.length) return undefined;
  try {
    if (withFile(path, (descriptor) => readSync(descriptor, buffer, 0, size, 0)) < size) return undefined;
    const text = buffer.subarray(0, size);
    if (text[0] === 0 || !isPlainText(path, text, true, undefined)) return undefined;
    const origin = { location: resolve(path), times: { mtimeMs, createdMs: birthtimeMs } };
    const sampled = formatOf(
      { bytes: text, isWhole: true, isTable: isTablePath(path), referenceMs: mtimeMs, origin },
      undefined,
      // With this many files, checking their canonical columns would take longer than the query.
      false,
    );
    const { hasInvalidUtf8, zoneReason = "own", doubts } = sampled;
    const format = formatOfWholeText(sampled, text, mtimeMs);
    return hasInvalidUtf8 || blankDoubtsOf(format, doubts).length > 0
      ? undefined
      : { format, zoneReason, crc32: crc32(text.subarray(0, CHECKED_BYTES)) };
  } catch {
    // The full description of the file reports the error.
    return undefined;
  }
}
