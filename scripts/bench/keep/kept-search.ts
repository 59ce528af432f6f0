/** Keeps one large log, and searches its segments for IDs. VictoriaLogs does the same if it is given. */

import { createReadStream, existsSync, linkSync, mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { formatByteSize } from "../../../src/base/byte-size.js";
import { columnsDirectory } from "../../../src/keep/columns/column-directory.js";
import { BLOCK_BYTES } from "../../../src/keep/columns/stream-blocks.js";
import { keptDirectory } from "../../../src/keep/keep-settings.js";
import { nextMerge } from "../../../src/keep/retention.js";
import { SegmentArchive } from "../../../src/keep/segments/segment-archive.js";
import type { Segment } from "../../../src/keep/segments/segment-set.js";
import { DirectoryStore } from "../../../src/keep/stores/directory-store.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import type { Workspace } from "../../demo/lib/workspace.js";
import { BenchError, median, timeText } from "../local/measure.js";
import { COUNT_QUERIES, measureCounts } from "./count-queries.js";
import { BenchNode, type Cost, directoryBytes, type Figure, until } from "./server-process.js";
import { measureVictoriaLogs, type PeerCosts } from "./victoria-logs.js";

/** Each run searches for another ID, so that nothing is cached. */
const RUNS = 3;
const GIB = 2 ** 30;
const AGE_MS = 30 * 86_400_000;

const sumOf = (segments: readonly Segment[], bytesOf: (segment: Segment) => number): number =>
  segments.reduce((sum, segment) => sum + bytesOf(segment), 0);
const percent = (share: number): string => `${(share * 100).toFixed(1)}%`;
const costText = ({ seconds, cpuSeconds }: Cost): string =>
  `${seconds.toFixed(2)} s, ${cpuSeconds.toFixed(2)} s of CPU`;

/** `log` is the `service` log, on the file system of the workspace. */
export async function keptSearch(
  workspace: Workspace,
  log: string,
  victoriaLogs: string | undefined,
): Promise<readonly Figure[]> {
  const { size } = statSync(log);
  const { lines, ids } = await linesAndIds(log, size);
  const [logs, dataDir] = [join(workspace.directory, "large"), join(workspace.directory, "large-data")];
  mkdirSync(logs);
  const start = (): Promise<BenchNode> =>
    BenchNode.start(workspace, dataDir, logs, ["--keep", `web=30d:${size}`, "--keep-min-free", "0"]);
  const node = await start();
  await loadZstd();
  let segments: readonly Segment[] = [];
  const ingestion = await node.measure(async () => {
    linkSync(log, join(logs, "service.log"));
    segments = await untilKept(dataDir, size);
    rmSync(join(logs, "service.log"));
    await until("the columns to be built", 600, async () => hasColumns(dataDir, size));
  });
  const columnBytes = directoryBytes(columnsDirectory(dataDir));
  const search = async (id: string, text: string, ...flags: readonly string[]): Promise<Cost & { bytes: number }> => {
    let bytes = 0;
    const cost = await node.measure(async () => {
      const { stdout, stderr } = await node.run("search", text, "web:", "--stats", ...flags);
      if (!stdout.includes(id)) throw new BenchError(`logmr search did not find ${text}`);
      ({ bytes } = JSON.parse(stderr.trim().split("\n").at(-1) ?? ""));
    });
    return { ...cost, bytes };
  };
  const medianOf = async (
    some: readonly string[],
    textOf: (id: string) => string,
  ): Promise<Cost & { bytes: number }> => {
    const runs = [];
    for (const id of some) runs.push(await search(id, textOf(id)));
    return {
      seconds: median(runs.map(({ seconds }) => seconds)),
      cpuSeconds: median(runs.map(({ cpuSeconds }) => cpuSeconds)),
      bytes: median(runs.map(({ bytes }) => bytes)),
    };
  };
  const [first = "", second = "", ...others] = ids;
  await search(first, first);
  const scan = await search(second, second, "--no-index");
  // The IDs of this log have 16 digits, which is half of a W3C trace ID.
  const whole = await medianOf(others.slice(0, RUNS), (id) => id);
  const half = await medianOf(others.slice(RUNS), (id) => id.slice(8));
  const searchText = (cost: typeof whole): string =>
    `${costText(cost)} = ${percent(cost.cpuSeconds / scan.cpuSeconds)}; read ${formatByteSize(cost.bytes)}`;
  const counts = await measureCounts(node, ({ sql }, since) => node.run("query", sql, "--since", since));
  await node.stop();
  const diskBytes = sumOf(segments, ({ storedBytes }) => storedBytes) + columnBytes;
  const addedBytes = directoryBytes(columnsDirectory(dataDir)) - columnBytes;
  const builderBytes = await builderMemory(await start(), dataDir, size);
  const indexedBytes = sumOf(segments, ({ index, textBytes }) => (index === undefined ? 0 : textBytes));
  const indexShare = sumOf(segments, ({ index }) => index?.bytes ?? 0) / indexedBytes;
  return [
    {
      name: `keeping ${formatByteSize(size)}`,
      figure: `${((ingestion.cpuSeconds * GIB) / size).toFixed(1)} s of CPU per GiB, ${formatByteSize(diskBytes)} on disk`,
    },
    { name: "columns that the queries added", figure: formatByteSize(addedBytes) },
    { name: "text without an index", figure: formatByteSize(size - indexedBytes) },
    {
      name: "size of the indexes",
      figure: `${percent(indexShare)} of their text`,
      bar: "≤ 6%",
      holds: indexShare <= 0.06,
    },
    { name: "one ID, with --no-index", figure: costText(scan) },
    {
      name: "one ID of 16 digits",
      figure: searchText(whole),
      bar: "≤ 5% and 1 s, at 10 GiB",
      holds: whole.cpuSeconds <= 0.05 * scan.cpuSeconds && whole.seconds < 1,
    },
    { name: "8 digits of an ID", figure: searchText(half), bar: "read ≤ 5%", holds: half.bytes <= 0.05 * size },
    ...COUNT_QUERIES.map(({ name }, at) => ({ name, figure: `${timeText(counts[at] ?? [])} of the node's CPU` })),
    {
      name: "memory for building columns",
      figure: `${(builderBytes / 1e6).toFixed(0)} MB`,
      bar: "≤ 60 MB",
      holds: builderBytes <= 60e6,
    },
    ...(victoriaLogs === undefined
      ? []
      : compared(
          { ingestion, diskBytes, counts },
          await measureVictoriaLogs(workspace, victoriaLogs, log, lines, first),
        )),
  ];
}

async function untilKept(dataDir: string, size: number): Promise<readonly Segment[]> {
  let segments: readonly Segment[] = [];
  await until("the log to be kept", 600 + (600 * size) / GIB, async () => {
    const archive = new SegmentArchive(
      { local: new DirectoryStore(keptDirectory(dataDir)).below("web/bench") },
      () => undefined,
    );
    await archive.load();
    segments = archive.set.segments;
    return (
      sumOf(segments, ({ textBytes }) => textBytes) === size &&
      nextMerge(segments, { ageMs: AGE_MS, maxBytes: size }, Date.now()).length === 0
    );
  });
  return segments;
}

function hasColumns(dataDir: string, textBytes: number): boolean {
  const directory = columnsDirectory(dataDir);
  return (
    existsSync(directory) && readdirSync(directory, { recursive: true }).length > Math.floor(textBytes / BLOCK_BYTES)
  );
}

/** Returns how much the resident memory of a new node grows while it builds all columns again. Stops the node. */
async function builderMemory(node: BenchNode, dataDir: string, textBytes: number): Promise<number> {
  await node.untilIdle();
  const before = node.residentBytes;
  let peak = before;
  await node.run("cache", "clear");
  await until("the columns to be built again", 600, async () => {
    peak = Math.max(peak, node.residentBytes);
    return hasColumns(dataDir, textBytes);
  });
  await node.stop();
  return peak - before;
}

function compared(own: Pick<PeerCosts, "ingestion" | "diskBytes" | "counts">, peer: PeerCosts): readonly Figure[] {
  const [cpu, disk] = [own.ingestion.cpuSeconds / peer.ingestion.cpuSeconds, own.diskBytes / peer.diskBytes];
  return [
    {
      name: "VictoriaLogs: ingestion",
      figure: `${costText(peer.ingestion)}; logmr needs ${cpu.toFixed(2)} ×`,
      bar: "≤ 0.7 ×",
      holds: cpu <= 0.7,
    },
    {
      name: "VictoriaLogs: disk",
      figure: `${formatByteSize(peer.diskBytes)}; logmr needs ${disk.toFixed(2)} ×`,
      bar: "≤ 1.6 ×",
      holds: disk <= 1.6,
    },
    { name: "VictoriaLogs: one ID in its field", figure: costText(peer.wholeId) },
    { name: "VictoriaLogs: half an ID in its field", figure: costText(peer.halfId) },
    ...COUNT_QUERIES.map(({ name }, at) => {
      const [ours, theirs] = [median(own.counts[at] ?? []), median(peer.counts[at] ?? [])];
      const figure = `${theirs.toFixed(2)} s of CPU; logmr needs ${(ours / theirs).toFixed(1)} ×`;
      return { name: `VictoriaLogs: ${name}`, figure, bar: "≤ 2 ×, at 2 GiB", holds: ours <= 2 * theirs };
    }),
  ];
}

/** Counts the lines, and picks trace IDs from evenly spaced places. */
async function linesAndIds(
  log: string,
  size: number,
): Promise<{ readonly lines: number; readonly ids: readonly string[] }> {
  const ids: string[] = [];
  let [lines, offset] = [0, 0];
  for await (const chunk of createReadStream(log, { highWaterMark: 2 ** 20 }) as AsyncIterable<Buffer>) {
    for (let at = chunk.indexOf(0x0a); at >= 0; at = chunk.indexOf(0x0a, at + 1)) lines += 1;
    if (offset >= (ids.length * size) / (2 * RUNS + 2))
      ids.push(/"trace_id":"(\w+)"/.exec(chunk.toString())?.[1] ?? "");
    offset += chunk.length;
  }
  return { lines, ids };
}
