/** Another program fills a keeper's disk, and frees it again. A ledger of the written logs judges what is stored and what is reported. */

import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { digestOf } from "../../../src/base/digest.js";
import { DAY_MS } from "../../../src/base/time-units.js";
import { keeperProblems } from "../../../src/client/doctor/keeper-problems.js";
import { SourceCopier } from "../../../src/keep/copying/source-copier.js";
import { Keeper } from "../../../src/keep/keeper.js";
import { keeperHealth } from "../../../src/keep/keeper-health.js";
import type { KeeperOptions } from "../../../src/keep/keeper-options.js";
import { SegmentArchive } from "../../../src/keep/segments/segment-archive.js";
import type { TextParser } from "../../../src/keep/streams/keeper-ports.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { RandomStream } from "../../support/random-stream.js";
import { SimulatedDisk } from "./simulated-disk.js";
import { memoryStore, toyParser } from "./simulated-ports.js";

const ignore = (): undefined => undefined;
const TOTAL_BYTES = 100_000_000;
const MIN_QUOTA_BYTES = 100_000;

class Machine {
  /** What the other program leaves free, before the keeper takes its part. */
  availableBytes = TOTAL_BYTES;
  keeper: Keeper<SourceCopier>;
  readonly written: { readonly path: string; readonly timeMs: number }[] = [];
  readonly #objects = new Map<string, Buffer>();
  #nowMs = 0;
  #counter = 0;
  readonly #files = new SimulatedDisk(() => Date.UTC(2026, 2, 3) + this.#nowMs);
  readonly #start: () => Keeper<SourceCopier>;

  constructor(parser: TextParser, settings: Partial<Pick<KeeperOptions, "globs" | "minFreeShare">>) {
    const files = this.#files;
    const clock = { nowMs: () => this.#nowMs, wallMs: files.wallMs, setTimer: () => ignore, pause: async () => {} };
    const local = memoryStore("local", this.#objects, ignore, () => ({
      totalBytes: TOTAL_BYTES,
      freeBytes: this.availableBytes - this.usedBytes,
    }));
    this.#start = () =>
      new Keeper({
        ...{ source: "s", node: "n", zone: "", ageMs: 30 * DAY_MS, maxBytes: Infinity, delayMs: 1_000 },
        ...{ minFreeShare: undefined, minDiskQuotaBytes: MIN_QUOTA_BYTES, ...settings },
        ...{ archive: new SegmentArchive({ local }, ignore, clock), local, clock, parser, files, onStatus: ignore },
        log: { info: ignore, warn: ignore, error: ignore },
        newStreamId: () => String(++this.#counter),
        openCopier: (context) => new SourceCopier(context, files, () => ++this.#counter),
      });
    this.keeper = this.#start();
  }

  get usedBytes(): number {
    return [...this.#objects.values()].reduce((sum, { length }) => sum + length, 0);
  }

  /** The written logs whose text is in no segment. */
  get missing(): Machine["written"] {
    const { set } = this.keeper.options.archive;
    const frames = set.segments.flatMap((segment) => segment.frames);
    const stored = new Set(frames.map(({ stream }) => set.streams.get(stream)?.stream.log));
    return this.written.filter(({ path }) => !stored.has(path));
  }

  /** The missing logs that neither an eviction nor a gap covers. */
  get unreported(): Machine["written"] {
    const { evictions, gaps } = this.keeper;
    return this.missing.filter(
      ({ path, timeMs }) =>
        !evictions.some(({ prefix, fromMs, toMs }) => path.startsWith(prefix) && fromMs <= timeMs && timeMs <= toMs) &&
        !gaps.some((gap) => gap.kind === "paused" && gap.path === path),
    );
  }

  async crash(): Promise<void> {
    this.keeper = this.#start();
    await this.#step(3_000);
  }

  /** Writes a log of about 8 kB when compressed, and removes it. Ten minutes pass. */
  async writeLog(directory = "app"): Promise<void> {
    const [path, timeMs] = [`${directory}/job${digestOf(String(this.written.length))}.log`, this.#files.wallMs()];
    const line = (): string => `${new Date(timeMs).toISOString()} INFO ${digestOf(String(++this.#counter))}\n`;
    this.#files.write(path, 0, Buffer.from(Array.from({ length: 400 }, line).join("")));
    this.written.push({ path, timeMs });
    for (let round = 0; round < 2; round += 1) await this.#step(3_000);
    this.#files.remove(path);
    for (let round = 0; round < 3; round += 1) await this.#step(3_000);
    await this.#step(600_000);
  }

  async writeLogs(count: number): Promise<void> {
    for (let log = 0; log < count; log += 1) await this.writeLog();
  }

  async #step(delayMs: number): Promise<void> {
    this.#nowMs += delayMs;
    await this.keeper.loadedArchive();
    await this.keeper.step();
    await setImmediate();
  }
}

async function machineWith(settings: ConstructorParameters<typeof Machine>[1] = {}): Promise<Machine> {
  await loadZstd();
  return new Machine(await toyParser(), settings);
}

const problemsOf = async ({ keeper }: Machine): Promise<string> =>
  JSON.stringify(keeperProblems("n", await keeperHealth(keeper, "all"), 0.1));

test.each([1, 2, 3])("A keeper follows the free space, and reports each loss (seed %i)", async (seed) => {
  const [machine, random] = [await machineWith(), new RandomStream(seed, "disk")];
  await machine.writeLogs(random.integer(30, 50));
  expect(machine.missing).toEqual([]);
  const before = machine.keeper.status.storedBytes;
  expect(before).toBeGreaterThan(2 * MIN_QUOTA_BYTES);

  machine.availableBytes = TOTAL_BYTES / 10;
  for (let log = 0; log < 60; log += 1) {
    await machine.writeLog();
    if (random.chance(0.05)) await machine.crash();
    // Merging drops footers, so it frees a little too.
    expect(machine.keeper.status.storedBytes).toBeGreaterThan(0.9 * before);
    expect(machine.missing.length).toBeLessThanOrEqual(log + 1);
    expect(machine.unreported).toEqual([]);
  }
  expect(machine.missing.length).toBeGreaterThan(20);
  expect(machine.missing).toEqual(machine.written.slice(0, machine.missing.length));
  expect(machine.keeper.gaps.filter(({ kind }) => kind === "segment-missing")).toEqual([]);
  await machine.writeLogs(15);
  expect(await problemsOf(machine)).toContain("The disk is short of space");

  machine.availableBytes = TOTAL_BYTES / 25;
  const missingBefore = machine.missing.length;
  await machine.writeLogs(5);
  expect(machine.keeper.status.pause).toBe("disk-full");
  expect(machine.missing.slice(missingBefore)).toEqual(machine.written.slice(-5));

  machine.availableBytes = TOTAL_BYTES;
  await machine.writeLogs(20);
  expect(machine.missing).toHaveLength(missingBefore + 5);
  expect(machine.unreported).toEqual([]);
  expect(await problemsOf(machine)).toBe("[]");
});

test("Below the reserve, a rule grows to the minimum quota, and a noisy log evicts no other rule's lines", async () => {
  const machine = await machineWith({ globs: [{ glob: "audit/**", ageMs: 90 * DAY_MS, maxBytes: Infinity }] });
  machine.availableBytes = TOTAL_BYTES / 10;
  await machine.writeLog("audit");
  await machine.writeLogs(5);
  expect(machine.missing).toEqual([]);
  await machine.writeLogs(50);
  expect(machine.missing.length).toBeGreaterThan(20);
  expect(machine.missing).toEqual(machine.written.slice(1, machine.missing.length + 1));
  expect(machine.unreported).toEqual([]);
});

test("With --keep-min-free, a keeper pauses below that share, and evicts nothing", async () => {
  const machine = await machineWith({ minFreeShare: 0.08 });
  machine.availableBytes = TOTAL_BYTES / 10;
  await machine.writeLogs(40);
  expect(machine.missing).toEqual([]);
  machine.availableBytes = TOTAL_BYTES * 0.07;
  await machine.writeLogs(2);
  expect(machine.missing).toEqual(machine.written.slice(-2));
});
