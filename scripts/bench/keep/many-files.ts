/** Measures what keeping costs a node with many files, and what many segments cost a query over the last hour. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { keptDirectory } from "../../../src/keep/keep-settings.js";
import { type MergedFrame, writeMergedSegment } from "../../../src/keep/segments/merge-segments.js";
import { encodeFrame } from "../../../src/keep/segments/write-segment.js";
import { DirectoryStore } from "../../../src/keep/stores/directory-store.js";
import { boundsOf, detectFormat, textInMemory } from "../../../src/keep/streams/stream-format.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import type { Workspace } from "../../demo/lib/workspace.js";
import { BenchError, median } from "../local/measure.js";
import { BenchNode, type Figure } from "./server-process.js";

const KEEP = ["--keep", "web=90d", "--keep-min-free", "0"];
const HOUR_MS = 3_600_000;
const LINES_PER_LOG = 100;
/** Each hour has this many logs of its own, as if pods were replaced hourly. */
const LOGS_PER_SEGMENT = 20;
const HOURS = [72, 720];
const RUNS = 7;

const logAt = (startMs: number): Buffer =>
  Buffer.from(
    Array.from(
      { length: LINES_PER_LOG },
      (_, line) =>
        `{"time":"${new Date(startMs + line * 1000).toISOString()}","level":"info","msg":"order ${line} was paid"}\n`,
    ).join(""),
  );

/** Runs a node with `--keep` and one without at the same time. Waits `seconds`, and then measures for as long. */
export async function idleFiles(workspace: Workspace, files: number, seconds: number): Promise<readonly Figure[]> {
  const logs = join(workspace.directory, "many");
  for (let file = 0; file < files; file += 1) {
    mkdirSync(join(logs, `pod-${file}`), { recursive: true });
    writeFileSync(join(logs, `pod-${file}`, "0.log"), logAt(Date.now() - HOUR_MS));
  }
  const plain = await BenchNode.start(workspace, `${logs}-plain`, logs, []);
  const keeping = await BenchNode.start(workspace, `${logs}-keeping`, logs, KEEP);
  await setTimeout(seconds * 1000);
  const before = keeping.cpuSeconds - plain.cpuSeconds;
  await setTimeout(seconds * 1000);
  const percent = ((keeping.cpuSeconds - plain.cpuSeconds - before) / seconds) * 100;
  const megabytes = (keeping.residentBytes - plain.residentBytes) / 1e6;
  await Promise.all([plain.stop(), keeping.stop()]);
  return [
    {
      name: `keeping ${files} idle files: memory`,
      figure: `${megabytes.toFixed(0)} MB more`,
      bar: "≤ 80 MB, at 500",
      holds: megabytes <= 80,
    },
    {
      name: `keeping ${files} idle files: CPU`,
      figure: `${percent.toFixed(2)}% of a core more`,
      bar: "≤ 1%, at 500",
      holds: percent <= 1,
    },
  ];
}

/** The CPU time is the node's for the whole query, because the client and the scan do not depend on the segments. */
export async function manySegments(workspace: Workspace): Promise<readonly Figure[]> {
  await loadZstd();
  const cpuMs: number[] = [];
  for (const hours of HOURS) {
    const logs = join(workspace.directory, `hours-${hours}`);
    mkdirSync(logs);
    await writeHours(`${logs}-data`, hours);
    const node = await BenchNode.start(workspace, `${logs}-data`, logs, KEEP);
    const runs: number[] = [];
    for (let run = 0; run < RUNS; run += 1) {
      const before = node.cpuSeconds;
      const { stdout } = await node.run("query", "SELECT count(*) AS n FROM 'web:'", "--since", "1h");
      runs.push((node.cpuSeconds - before) * 1000);
      if (JSON.parse(stdout).n !== LOGS_PER_SEGMENT * LINES_PER_LOG)
        throw new BenchError(`the last hour has ${stdout}`);
    }
    await node.stop();
    cpuMs.push(median(runs));
  }
  const [few = 0, many = 0] = cpuMs;
  const figure = `${few.toFixed(0)} and ${many.toFixed(0)} ms of the node's CPU = ${(many / few).toFixed(2)} ×`;
  return [{ name: `the last hour of ${HOURS.join(" and ")} segments`, figure, bar: "≤ 2 ×", holds: many <= 2 * few }];
}

/** Writes the segments that a keeper would have left after that many hours. */
async function writeHours(dataDir: string, hours: number): Promise<void> {
  const store = new DirectoryStore(keptDirectory(dataDir)).below("web/bench");
  const nowMs = Date.now();
  const format = await detectFormat({ path: "0.log", mtimeMs: nowMs, ...textInMemory(logAt(nowMs)) }, undefined);
  for (let hour = 1; hour <= hours; hour += 1) {
    const endMs = nowMs - (hours - hour) * HOUR_MS;
    const text = logAt(endMs - HOUR_MS / 6);
    const frame = encodeFrame(text, { stream: "", offset: 0, times: boundsOf(text, format) });
    const streams = Array.from({ length: LOGS_PER_SEGMENT }, (_, log) => {
      const path = `pod-${hour}-${log}/0.log`;
      return {
        id: (hour * LOGS_PER_SEGMENT + log).toString(16).padStart(16, "0"),
        log: path,
        path,
        isGone: true,
        mtimeMs: endMs,
        format,
      };
    });
    async function* frames(): AsyncGenerator<MergedFrame> {
      for (const { id } of streams) yield { ...frame, stream: id, text };
    }
    const state = { sinceMs: nowMs - hours * HOUR_MS, retention: { ageMs: 90 * 24 * HOUR_MS }, files: [] };
    const times = { startMs: endMs - HOUR_MS, endMs, watermarkMs: endMs };
    await writeMergedSegment(
      store,
      {
        source: "web",
        node: "bench",
        zone: "",
        first: hour,
        last: hour,
        revision: 0,
        ...times,
        streams,
        gaps: [],
        state,
      },
      frames(),
    );
  }
}
