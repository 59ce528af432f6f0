/** Replays the histories of the keeper's simulation against real nodes, side by side in one source. */

import { execFileSync } from "node:child_process";
import {
  closeSync,
  constants,
  ftruncateSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";
import { compressFrame, loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { Ledger } from "../../sim/keeper/ledger.js";
import { type Disk, LogHistory } from "../../sim/keeper/log-history.js";
import { formatSteps, Script } from "../../sim/keeper/script.js";
import { KeepCluster, QUICKLY } from "../../support/clusters/keep-cluster.js";
import { RandomStream } from "../../support/random-stream.js";

const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;
const FLAGS = ["--keep", "web=7d", ...QUICKLY];

function realDisk(root: string): Disk {
  const at = (path: string): string => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    return join(root, path);
  };
  const change = (path: string, work: (descriptor: number) => void): void => {
    const descriptor = openSync(at(path), constants.O_WRONLY | constants.O_CREAT);
    work(descriptor);
    closeSync(descriptor);
  };
  return {
    read: (path) => readFileSync(at(path)),
    write: (path, offset, bytes) => change(path, (descriptor) => writeSync(descriptor, bytes, 0, bytes.length, offset)),
    truncate: (path, size) => change(path, (descriptor) => ftruncateSync(descriptor, size)),
    rename: (from, to) => renameSync(at(from), at(to)),
    remove: (path) => rmSync(at(path)),
    copyMtime: (from, to) => utimesSync(at(to), new Date(), statSync(at(from)).mtimeMs / 1000),
    compress: (input, suffix) =>
      suffix === ".xz"
        ? execFileSync("xz", ["-0"], { input })
        : suffix === ".gz"
          ? gzipSync(input)
          : compressFrame(input),
    wallMs: Date.now,
  };
}

class Replay extends KeepCluster {
  /** The first violation of each history. */
  readonly violations = new Map<string, string>();
  readonly #histories;

  constructor(count: number, isWanted = (_log: LogHistory): boolean => true) {
    super();
    onTestFinished(() => this.close());
    const disk = realDisk(this.logs("a"));
    this.#histories = Array.from({ length: count }, (_, seed) => {
      const ledger = new Ledger();
      const [team, parts] = [
        `seed${seed}x`,
        { disk, ledger, script: new Script(), random: new RandomStream(seed, "a") },
      ];
      const log = Object.assign(new LogHistory({ id: team, team, name: "app" }, parts), {
        allowsLoss: false,
        allowsDrafts: false,
      });
      return { ledger, log, script: parts.script };
    }).filter(({ log }) => isWanted(log));
  }

  /** Runs one operation in each history. */
  async step(): Promise<void> {
    await loadZstd();
    for (const { log, script } of this.#histories) {
      for (const operation of script.actions([log.drawOperation()])) Array.from(log.callsOf(operation) ?? []);
    }
    await this.#check();
  }

  async deleteAll(): Promise<void> {
    for (const { log } of this.#histories) Array.from(log.deleteAll());
    await this.#check();
  }

  async restart(checkout: string | undefined): Promise<void> {
    this.node("a").process.kill("SIGTERM");
    await this.node("a").ended;
    await this.kill("a");
    this.checkout = checkout;
    await this.start("a", FLAGS);
    await this.#check();
  }

  async #check(): Promise<void> {
    // This commits, so that a slow machine has read each state before the next operation.
    await this.run("a", ["forget", "nothing", "web:none", "--dry-run"]);
    const output = join(this.directory, "rows.json");
    const { code, stderr } = await this.run("a", ["query", "SELECT _file, _raw FROM records()", "web:", "-o", output]);
    expect(code, stderr).toBe(0);
    const rows = (JSON.parse(readFileSync(output, "utf8")) as { _file: string; _raw: string }[]).flatMap(
      ({ _file, _raw }) =>
        // With or without --keep, a query shows the padding of a file that has been idle.
        _raw.split("\n").flatMap((line) => (line.startsWith("\0") ? [] : { path: _file.slice("web:".length), line })),
    );
    for (const { ledger, log, script } of this.#histories.filter((one) => !this.violations.has(one.log.team))) {
      const answer = { rows: rows.filter(({ path }) => path.startsWith(log.team)), gaps: [], notes: [stderr] };
      // A result lists only a few notes of each kind.
      if (ledger.expect()(answer) !== undefined && ledger.entries.some(({ hiddenBy }) => hiddenBy))
        answer.notes.push((await this.run("a", ["query", "SELECT count(*)", `web:${log.team}/**`])).stderr);
      const violation = ledger.expect()(answer);
      if (violation !== undefined)
        this.violations.set(log.team, `${violation.slice(0, 90)} after ${formatSteps(script.steps)}`);
    }
  }
}

test("A real node agrees with the ledger in 100 histories", async () => {
  const replay = new Replay(100);
  // Another checkout shows which of its faults these histories find.
  replay.checkout = process.env.LOGMR_REPLAYED_CHECKOUT;
  await replay.start("a", FLAGS);
  for (let step = 0; step < 8; step += 1) await replay.step();
  await replay.deleteAll();
  expect([...replay.violations.values()]).toEqual([]);
});

test.skipIf(RELEASED === undefined)(
  "An upgrade from the previous release, a rollback and another upgrade double no line (skipped without LOGMR_PREVIOUS_RELEASE)",
  async () => {
    const replay = new Replay(
      40,
      ({ style, bannerLines }) => style === "timed" || (style === "untimed" && bannerLines < 7),
    );
    replay.checkout = RELEASED;
    await replay.start("a", FLAGS);
    for (const next of [undefined, RELEASED, undefined]) {
      for (let step = 0; step < 3; step += 1) await replay.step();
      await replay.restart(next);
    }
    await replay.step();
    await replay.deleteAll();
    expect([...replay.violations.values()]).toEqual([]);
  },
);
