/**
 * Tells the formats of many small files by their beginnings. Two threads take turns at a list of them: opening thousands of
 * files takes longer than to scan them.
 */

import { isUtf8 } from "node:buffer";
import { closeSync, openSync, readSync } from "node:fs";
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads";
import { crc32 } from "node:zlib";
import { builtFile } from "../base/package-root.js";
import { detectFormat } from "../engine/formats/detect-format.js";
import { availableCpus } from "../runtime/cgroup-limits.js";
import { HELPER_OPTIONS, keepAhead, takeAhead } from "../runtime/thread-ahead.js";
import { isTar } from "./archives/tar.js";
import { hasCarriageReturns } from "./decoding/carriage-returns.js";
import { jsonFormOf } from "./decoding/json-form.js";
import { stepOf } from "./known-bytes.js";

/** How much of a file is looked at to detect its format. */
export const SAMPLE_BYTES = 128 * 1024;
/** Enough to tell a file that was emptied and has grown again: its lines begin with another time. */
export const HEAD_BYTES = 4 * 1024;

/** What the beginning of a file tells. */
export interface FileHead {
  readonly format: string;
  /** Of the first {@link HEAD_BYTES}. */
  readonly crc32: number;
  readonly isUtf8: boolean;
}

/** A regular file, as it was listed. */
interface ListedFile {
  readonly path: string;
  readonly size: number;
  readonly mtimeMs: number;
}

/** A list of files that threads work at. */
export interface HeadOrder {
  readonly paths: readonly string[];
  /** Shared; see {@link NEXT} and what follows it. */
  readonly state: Int32Array;
  /** Shared: what is known of each file, and what was found out. */
  readonly files: Float64Array;
  /** For the formats that the helper found. */
  readonly replies: MessagePort;
}

/** Slots of the state: the next file to be taken; 1 once the helper has begun, and once it has ended. */
const NEXT = 0;
const BEGUN = 1;
const ENDED = 2;
const STATE_SLOTS = 3;

/** Slots of a file. */
const SIZE = 0;
const MTIME = 1;
const CRC = 2;
/** Place of its format in the list of the calling thread, from 1, or in that of the helper, from -1; 0 while it has none. */
const FORMAT = 3;
/** 1 for a file that is UTF-8. */
const UTF8 = 4;
const FILE_SLOTS = 5;

/** Files that a thread takes at a time. */
const TAKEN_FILES = 16;
/** Of so many it pays to start a thread. */
const MIN_SHARED_FILES = 3000;
/** More than a thread needs for the files that it has taken, unless a disk hangs. */
const MAX_WAIT_MS = 2000;

interface HeadReaders {
  readonly threads: number;
  readonly askHelper: (order: HeadOrder) => void;
}

/**
 * Tells `onHead` what the beginnings of files say, by the places of their paths; nothing of those that are not plain text, or
 * not small: they take a longer look. `listed` are the same files; undefined for what is no regular one.
 */
export function readHeads(
  paths: readonly string[],
  listed: readonly (Pick<ListedFile, "size" | "mtimeMs"> | undefined)[],
  { threads, askHelper }: HeadReaders,
  onHead: (place: number, head: FileHead) => void,
): void {
  const shared = (bytes: number): SharedArrayBuffer => new SharedArrayBuffer(bytes);
  const { port1, port2 } = new MessageChannel();
  const order: HeadOrder = {
    paths,
    state: new Int32Array(shared(STATE_SLOTS * Int32Array.BYTES_PER_ELEMENT)),
    files: new Float64Array(shared(paths.length * FILE_SLOTS * Float64Array.BYTES_PER_ELEMENT)),
    replies: port2,
  };
  for (const [index, file] of listed.entries()) {
    // A file without a size is passed over.
    order.files[index * FILE_SLOTS + SIZE] = file?.size ?? 0;
    order.files[index * FILE_SLOTS + MTIME] = file?.mtimeMs ?? 0;
  }
  if (paths.length >= MIN_SHARED_FILES && Math.min(threads, availableCpus()) > 1) askHelper(order);
  const own = takeFiles(order, 1);
  const others = formatsOfHelper(order, port1);
  port1.close();
  for (let place = 0; place < paths.length; place += 1) {
    const at = place * FILE_SLOTS;
    const number = order.files[at + FORMAT] ?? 0;
    const format = number > 0 ? own[number - 1] : others[-number - 1];
    if (format === undefined) continue;
    onHead(place, { format, crc32: order.files[at + CRC] ?? 0, isUtf8: order.files[at + UTF8] === 1 });
  }
}

/** Sends the order to the thread that will later help with the scan. */
export function askHelper(order: HeadOrder): void {
  const worker = takeAhead("scan") ?? new Worker(builtFile("bin/worker.js"), HELPER_OPTIONS);
  worker.postMessage(order, [order.replies]);
  worker.unref();
  keepAhead(new Map([["scan", worker]]));
}

function formatsOfHelper({ state }: HeadOrder, replies: MessagePort): readonly string[] {
  if (Atomics.load(state, BEGUN) === 0) return [];
  Atomics.wait(state, ENDED, 0, MAX_WAIT_MS);
  return (receiveMessageOnPort(replies)?.message as readonly string[] | undefined) ?? [];
}

/** The part of a thread that helps. */
export function helpReadHeads(order: HeadOrder): void {
  Atomics.store(order.state, BEGUN, 1);
  order.replies.postMessage(takeFiles(order, -1));
  Atomics.store(order.state, ENDED, 1);
  Atomics.notify(order.state, ENDED);
}

/** Takes files until none is left; returns the formats that they have. */
function takeFiles({ paths, state, files }: HeadOrder, sign: 1 | -1): readonly string[] {
  const room = Buffer.allocUnsafeSlow(SAMPLE_BYTES);
  const formats = new Map<string, number>();
  while (true) {
    const first = Atomics.add(state, NEXT, TAKEN_FILES);
    if (first >= paths.length) return [...formats.keys()];
    for (const [index, path] of paths.slice(first, first + TAKEN_FILES).entries()) {
      const at = (first + index) * FILE_SLOTS;
      const head = headOf({ path, size: files[at + SIZE] ?? 0, mtimeMs: files[at + MTIME] ?? 0 }, room);
      if (head === undefined) continue;
      const number = formats.get(head.format) ?? formats.size + 1;
      formats.set(head.format, number);
      files[at + CRC] = head.crc32;
      files[at + UTF8] = Number(head.isUtf8);
      files[at + FORMAT] = sign * number;
    }
  }
}

function headOf({ path, size, mtimeMs }: ListedFile, room: Buffer): FileHead | undefined {
  if (size === 0 || size > room.length) return undefined;
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, "r");
    if (readSync(descriptor, room, 0, size, 0) < size) return undefined;
    const text = room.subarray(0, size);
    if (!isPlainText(path, text)) return undefined;
    const { format } = detectFormat({ bytes: text, isWhole: true, referenceMs: mtimeMs });
    return { format, crc32: crc32(room.subarray(0, Math.min(size, HEAD_BYTES))), isUtf8: isUtf8(text) };
  } catch {
    // Whoever looks again tells why.
    return undefined;
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/** Whether the bytes of a whole file are its text; see `encodings.ts` and `leading-zeros.ts` for what others are. */
const isPlainText = (path: string, bytes: Uint8Array): boolean =>
  bytes[0] !== 0 &&
  stepOf(path, bytes) === undefined &&
  !isTar(bytes) &&
  !hasCarriageReturns(bytes) &&
  jsonFormOf(bytes, true) === undefined;
