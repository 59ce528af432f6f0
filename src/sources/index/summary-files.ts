/**
 * Stores the time summaries of local files, one file per inode, so that they survive rotation. Each is saved together with the
 * state of its log, and is used only while the log has at most been appended to or renamed. Processes need no lock: a file
 * is replaced atomically, and a lost update only causes another scan.
 *
 * A file has three lines: the CRC-32 of the rest, an {@link Observation} as JSON, and the summary.
 */

import * as fs from "node:fs";
import { join, resolve } from "node:path";
import { crc32 } from "node:zlib";
import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { digestOf } from "../../base/digest.js";
import { orElse } from "../../base/or-else.js";
import type { ByteRange } from "../../job/tree.js";
import { withFile } from "../../runtime/with-file.js";
import { exactFstat, exactStat, identityOf } from "../files/file-identity.js";
import { isSameOrLonger } from "../files/file-version.js";
import { CHECKED_BYTES, pagesOf } from "../files/fingerprint.js";
import { endOfLastLine, type ReadAt, readerAt } from "../files/read-at.js";
import type { ExactStats, FileVersion } from "../model/file-state.js";

/** The pages that are compared, evenly spaced from the first to the last. Inserting or deleting text moves all later ones. */
const SAMPLED_PAGES = 64;
/** With more files, the oldest quarter is deleted. One takes about 80 KiB per GiB of log. */
const MAX_FILES = 4096;
/** An estimate of the memory of an {@link Entry}. */
const ENTRY_BYTES = 500;
const NEWLINE = 0x0a;

/** A log as it was last seen. */
interface Observation extends Pick<ExactStats, "size" | "mtimeMs" | "ctimeMs" | "birthtimeMs"> {
  /** Distinguishes the texts that an inode has had. */
  readonly epoch: string;
  readonly pathDigest: string;
  /** The number of leading NUL bytes, after which offsets count. */
  readonly holeSize: number;
  /** The checksum of the sampled pages. */
  readonly samples: number;
}

interface Entry {
  readonly name: string;
  readonly observation: Observation;
}

export interface IdentifiedText {
  /** Stays the same while the file is only appended to or renamed. */
  readonly id: string;
  /** The size of the complete lines of the text. */
  readonly linesBytes: number;
}

export class SummaryFiles {
  readonly #directory: string;
  readonly #semanticsVersion: number;
  /** By the name of the summary's file, and by the ID of the text. */
  readonly #entries = new Cache<string, Entry>({ ...CACHES.summarizedFiles, bytesOf: () => ENTRY_BYTES });
  #newFiles = 0;

  constructor(directory: string, semanticsVersion: number) {
    this.#directory = directory;
    this.#semanticsVersion = semanticsVersion;
  }

  /** Whether a log has a summary, which may be outdated. */
  has(path: string): boolean {
    return orElse(() => fs.existsSync(join(this.#directory, this.#nameOf(exactStat(path)))), false);
  }

  /** `text` is the range that a query reads. Returns undefined if the file is unreadable, or no longer has the listed `version`. */
  identify(path: string, version: FileVersion, text: ByteRange): IdentifiedText | undefined {
    const identifyOpen = (descriptor: number): IdentifiedText | undefined => {
      const now = exactFstat(descriptor);
      if (now.ino !== version.inode || !isSameOrLonger(now, version)) return undefined;
      const name = this.#nameOf(now);
      const before = this.#entries.get(name)?.observation ?? this.#read(name)?.observation;
      const observation = observe(readerAt(descriptor), now, digestOf(resolve(path)), text.start, before);
      const id = `${name} ${observation.epoch}`;
      for (const key of [name, id]) this.#entries.set(key, { name, observation });
      return { id, linesBytes: endOfLastLine(readerAt(descriptor, text.start), text.end - text.start) };
    };
    return orElse(() => withFile(path, identifyOpen), undefined);
  }

  load(id: string): Uint8Array | undefined {
    const entry = this.#entries.get(id);
    const stored = entry && this.#read(entry.name);
    // Another process may have summarized text that this one has not seen.
    const isSameText = stored?.observation.epoch === entry?.observation.epoch;
    return stored && entry && isSameText && stored.observation.size <= entry.observation.size
      ? stored.summary
      : undefined;
  }

  /** Does nothing if the cache is not writable. */
  save(id: string, summary: Uint8Array): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    const path = join(this.#directory, entry.name);
    const temporary = `${path}.${digestOf(`${process.pid} ${Math.random()}`)}`;
    const content = Buffer.concat([Buffer.from(`${JSON.stringify(entry.observation)}\n`), summary]);
    try {
      fs.mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
      if (!fs.existsSync(path)) this.#makeRoom();
      fs.writeFileSync(temporary, Buffer.concat([Buffer.from(`${crc32(content)}\n`), content]), {
        mode: 0o600,
        flag: "wx",
      });
      fs.renameSync(temporary, path);
    } catch {
      orElse(() => fs.rmSync(temporary, { force: true }), undefined);
    }
  }

  #nameOf(stats: ExactStats): string {
    return digestOf(`${this.#semanticsVersion} ${identityOf(stats)}`);
  }

  /** Returns undefined for a file that is missing or damaged, or that another user has written. */
  #read(name: string): { readonly observation: Observation; readonly summary: Uint8Array } | undefined {
    return orElse(() => {
      const path = join(this.#directory, name);
      const owner = fs.statSync(path, { throwIfNoEntry: false })?.uid;
      if (owner === undefined || owner !== (process.geteuid?.() ?? owner)) return undefined;
      const bytes = fs.readFileSync(path);
      const first = bytes.indexOf(NEWLINE) + 1;
      if (Number(bytes.toString("latin1", 0, first)) !== crc32(bytes.subarray(first))) return undefined;
      const second = bytes.indexOf(NEWLINE, first) + 1;
      return { observation: JSON.parse(bytes.toString("utf8", first, second)), summary: bytes.subarray(second) };
    }, undefined);
  }

  /** Lists the directory for the first new file of a process, and then rarely. */
  #makeRoom(): void {
    this.#newFiles += 1;
    const names = this.#newFiles % (MAX_FILES / 4) === 1 ? fs.readdirSync(this.#directory) : [];
    if (names.length < MAX_FILES) return;
    const files = names.map((name) => join(this.#directory, name));
    const dated = files.map((path) => ({ path, ms: fs.statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }));
    dated.sort((left, right) => right.ms - left.ms);
    for (const { path } of dated.slice((3 * MAX_FILES) / 4)) fs.rmSync(path, { force: true });
  }
}

/** Returns the current state of a log. It keeps the epoch of `before` if the log still has that text. */
function observe(
  read: ReadAt,
  now: ExactStats,
  pathDigest: string,
  holeSize: number,
  before: Observation | undefined,
): Observation {
  const { size, mtimeMs, ctimeMs, birthtimeMs } = now;
  const isUntouched = before?.size === size && before.mtimeMs === mtimeMs && before.ctimeMs === ctimeMs;
  if (isUntouched && before.holeSize === holeSize && before.pathDigest === pathDigest) return before;
  // Sampling precedes the comparison, so that a rewrite between the two cannot pass as an append.
  const current = { size, mtimeMs, ctimeMs, birthtimeMs, pathDigest, holeSize, samples: samplesOf(read, size) };
  const isKept =
    before !== undefined && mayContinue(before, current) && samplesOf(read, before.size) === before.samples;
  return { ...current, epoch: isKept ? before.epoch : digestOf(JSON.stringify(current)) };
}

/** Whether the metadata shows no change other than an append or a rename. */
function mayContinue(before: Observation, now: Omit<Observation, "epoch">): boolean {
  // Inode numbers are reused. Some platforms report the change time in place of the birth time.
  const lacksBirthTime = before.birthtimeMs === before.ctimeMs && now.birthtimeMs === now.ctimeMs;
  const isSameFile = (lacksBirthTime || before.birthtimeMs === now.birthtimeMs) && before.holeSize === now.holeSize;
  // A tool may restore the modification time after an edit, but it cannot restore the change time.
  const isEdited = now.size === before.size && now.ctimeMs !== before.ctimeMs && now.pathDigest === before.pathDigest;
  return isSameFile && isSameOrLonger(now, before) && !isEdited;
}

function samplesOf(read: ReadAt, size: number): number {
  const [pages, length] = [pagesOf(read), Math.min(size, CHECKED_BYTES)];
  let checksum = 0;
  for (let page = 0; page < SAMPLED_PAGES; page += 1)
    checksum = crc32(pages.read(Math.floor(((size - length) * page) / (SAMPLED_PAGES - 1)), length), checksum);
  return checksum;
}
