/** One machine with the real keeper, on a simulated clock, disk and bucket. */

import { setImmediate } from "node:timers/promises";
import { DAY_MS } from "../../../src/base/time-units.js";
import { intersect } from "../../../src/job/byte-ranges.js";
import type { ByteRange } from "../../../src/job/tree.js";
import { SourceCopier } from "../../../src/keep/copying/source-copier.js";
import { forgetRecords } from "../../../src/keep/forgetting/forget.js";
import type { GlobRule } from "../../../src/keep/glob-rules.js";
import { Keeper } from "../../../src/keep/keeper.js";
import { SegmentArchive } from "../../../src/keep/segments/segment-archive.js";
import { readFooter } from "../../../src/keep/segments/segment-format.js";
import { type KeptStream, readStored, verifiedText } from "../../../src/keep/segments/segment-set.js";
import { coverageOf } from "../../../src/keep/segments/stream-ranges.js";
import type { NamedStream } from "../../../src/keep/serving/describe-kept.js";
import { planSource } from "../../../src/keep/serving/plan-source.js";
import { type StreamFilter, selectStreams } from "../../../src/keep/serving/select-streams.js";
import type { KeeperClock, TextParser } from "../../../src/keep/streams/keeper-ports.js";
import { identityOf } from "../../../src/sources/files/file-identity.js";
import { decompressFrame } from "../../../src/sources/kept/zstd-codec.js";
import type { Answer } from "./ledger.js";
import { SimulatedDisk, unpack } from "./simulated-disk.js";
import { memoryStore } from "./simulated-ports.js";

export const DELAY_MS = 2_000;
export const AGE_MS = 7 * DAY_MS;
export const BUCKET_DOWN = "the bucket is down";
const DEAD = "the process is dead";
const EVERYTHING = [{ start: 0, end: Number.POSITIVE_INFINITY }];
const ignore = (): void => undefined;

/** Half of the queries for one team use rights instead of a glob. */
const filterOf = (team?: string): StreamFilter => ({
  request: { source: "s", glob: team === "a" ? "a/**" : "**", detail: "versions" },
  excludes: (path) => team === "b" && !path.startsWith("b/"),
});

async function linesOf(
  { frames }: Readonly<KeptStream>,
  ranges: readonly ByteRange[] = EVERYTHING,
): Promise<readonly { line: string; offset: number }[]> {
  const coverage = coverageOf(frames);
  const text = Buffer.alloc(coverage.at(-1)?.end ?? 0);
  for (const frame of frames) verifiedText(frame, await readStored(frame)).copy(text, frame.offset);
  const lines = [];
  for (const { start, end } of intersect(coverage, ranges)) {
    let offset = start;
    for (const line of text.toString("latin1", start, end).split("\n")) {
      if (offset < end) lines.push({ line, offset });
      offset += line.length + 1;
    }
  }
  return lines;
}

async function rowsOf(streams: readonly NamedStream[]): Promise<Answer["rows"]> {
  const rows = [];
  for (const { kept, path, ranges } of streams)
    for (const { line } of await linesOf(kept, ranges)) rows.push({ path, line });
  return rows;
}

function linesInFile(bytes: Buffer): readonly string[] {
  const text = (unpack(bytes)?.text ?? bytes).toString("latin1");
  return text.startsWith("[")
    ? (JSON.parse(text) as unknown[]).map((record) => JSON.stringify(record))
    : text.split("\n").slice(0, -1);
}

export class SimulatedKeeper {
  nowMs = 1_000;
  /** The wall clock minus the monotonic one. */
  offsetMs = Date.UTC(2026, 2, 3);
  readonly disk = new SimulatedDisk(() => this.nowMs + this.offsetMs);
  readonly objects = {
    local: new Map<string, Buffer>(),
    footers: new Map<string, Buffer>(),
    remote: new Map<string, Buffer>(),
  };
  /** The limits for the next start. */
  globs: readonly GlobRule[] = [];
  maxBytes = 2 ** 30;
  isBucketDown = false;
  isDiskFull = false;
  /** The process dies after this many more checks of a store. */
  callsLeft = Number.POSITIVE_INFINITY;
  /** Undefined while the process is dead. */
  keeper: Keeper<SourceCopier> | undefined;
  hasBucket: boolean;
  /** What the keeper has logged about files. */
  readonly warnings: string[] = [];
  /** The reasons for which its tasks have failed, apart from injected faults. */
  readonly failures: string[] = [];
  readonly #parser: TextParser;
  #timers: (() => void)[] = [];
  #changes = 0;
  #streams = 0;
  readonly #clock: KeeperClock = {
    nowMs: () => this.nowMs,
    wallMs: () => this.disk.wallMs(),
    setTimer: (_delayMs, fire) => {
      this.#timers.push(fire);
      return ignore;
    },
    pause: async () => {
      this.nowMs += 5;
    },
  };

  constructor(parser: TextParser, hasBucket: boolean) {
    this.#parser = parser;
    this.hasBucket = hasBucket;
  }

  async start(): Promise<void> {
    const { disk, objects } = this;
    this.kill();
    disk.opened.clear();
    const timers = this.#timers;
    const checkAlive = (): void => {
      if (timers === this.#timers && --this.callsLeft < 0) this.kill();
      if (timers !== this.#timers) throw new Error(DEAD);
    };
    const checkBucket = (): void => {
      checkAlive();
      if (this.isBucketDown) throw new Error(BUCKET_DOWN);
    };
    const local = memoryStore("local", objects.local, checkAlive, () => ({
      totalBytes: 2 ** 40,
      freeBytes: this.isDiskFull ? 0 : 2 ** 40,
    }));
    const remote = this.hasBucket ? memoryStore("remote", objects.remote, checkBucket) : undefined;
    const archive = new SegmentArchive(
      { local, remote, footers: memoryStore("footers", objects.footers, checkAlive) },
      ignore,
      this.#clock,
    );
    this.keeper = new Keeper({
      ...{ source: "s", node: "n", zone: "", ageMs: AGE_MS, delayMs: DELAY_MS, minFreeShare: 0.2 },
      ...{ archive, local, clock: this.#clock, files: disk, parser: this.#parser, onStatus: ignore },
      log: {
        info: ignore,
        warn: ({ reason }) => void this.warnings.push(String(reason)),
        error: ({ reason }) => void (reason === BUCKET_DOWN || reason === DEAD || this.failures.push(String(reason))),
      },
      maxBytes: this.maxBytes,
      globs: this.globs,
      newStreamId: () => String(++this.#streams).padStart(8, "0"),
      openCopier: (context) => new SourceCopier(context, disk, () => ++this.#changes),
    });
    await setImmediate();
    await this.run(200);
  }

  kill(): void {
    [this.keeper, this.#timers, this.callsLeft] = [undefined, [], Number.POSITIVE_INFINITY];
  }

  /** Lets time pass, with a round at least every three seconds. */
  async run(durationMs: number): Promise<void> {
    for (let restMs = durationMs; restMs > 0; restMs -= 3_000) {
      this.nowMs += Math.min(restMs, 3_000);
      const due = this.#timers.splice(0);
      for (const fire of due) fire();
      if (due.length > 0) await setImmediate();
      await this.keeper?.step();
      await setImmediate();
    }
  }

  /** Lists the files, and skips `copies` as duplicates. The result plans and reads, at any later time. */
  list(team?: string, copies: readonly string[] = []): (keeper: Keeper<SourceCopier>) => Promise<Answer> {
    const duplicates = [...this.disk.names].flatMap(([path, inode]) =>
      copies.includes(path) ? identityOf(inode) : [],
    );
    const start = { seenChange: this.#changes, startedMs: this.disk.wallMs(), duplicates, moved: [] };
    const files = [...this.disk.names]
      .filter(([path]) => path.startsWith(team ?? "") && !path.includes("/.") && !copies.includes(path))
      .map(([path, inode]) => ({
        ...inode,
        path,
        identity: identityOf(inode),
        size: inode.bytes.length,
        scanSize: inode.bytes.lastIndexOf("\n") + 1,
      }));
    return async (keeper) => {
      const { streams, replaced, notes, unfinished, isStale } = await planSource(keeper, filterOf(team), {
        files,
        ...start,
      });
      const read = files.flatMap(({ path, bytes }) =>
        replaced.includes(path) ? [] : linesInFile(bytes).map((line) => ({ path, line })),
      );
      return {
        rows: [...read, ...(await rowsOf(streams))],
        gaps: keeper.gaps,
        notes: [...notes, ...unfinished],
        isStale,
      };
    };
  }

  /** Answers from the stored segments alone, as a stand-in does. */
  async standIn(): Promise<Answer> {
    const archive = new SegmentArchive(
      { remote: memoryStore("", this.objects[this.hasBucket ? "remote" : "local"], ignore) },
      ignore,
      this.#clock,
    );
    await archive.sync(false);
    const { streams, notes } = selectStreams(archive.set, filterOf());
    return { rows: await rowsOf(streams), notes, gaps: archive.set.gaps };
  }

  /** Returns the text of every object in the stores, by the `log` of its stream. */
  async storedTexts(): Promise<ReadonlyMap<string, string>> {
    const texts = new Map<string, string>();
    for (const bytes of [...this.objects.local.values(), ...this.objects.remote.values()]) {
      const footer = await readFooter(bytes.length, async (start, end) => bytes.subarray(start, end));
      if (typeof footer === "string") continue;
      for (const frame of footer.frames) {
        const { log = "" } = footer.streams.find(({ id }) => id === frame.stream) ?? {};
        const text = decompressFrame(bytes.subarray(frame.at, frame.at + frame.storedBytes), frame.bytes);
        texts.set(log, (texts.get(log) ?? "") + text.toString("latin1"));
      }
    }
    return texts;
  }

  /** Returns the problems. */
  async forget(keeper: Keeper<SourceCopier>, lines: ReadonlySet<string>): Promise<readonly string[]> {
    const { archive } = keeper.options;
    await keeper.commitNow();
    const records = new Map<string, number[]>();
    for (const [id, kept] of archive.set.streams)
      records.set(
        id,
        (await linesOf(kept)).flatMap(({ line, offset }) => (lines.has(line) ? offset : [])),
      );
    const request = { source: "s", records, isAdaptive: true, removes: true, members: undefined };
    return (await forgetRecords({ node: "n", archive, keeper, requested: undefined }, request)).problems;
  }
}
