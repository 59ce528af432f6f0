/** Produces the segments of many short-lived pods, with the real keeper and parser on a simulated disk and clock. */

import { setImmediate } from "node:timers/promises";
import { digestOf } from "../../../src/base/digest.js";
import { DAY_MS, MINUTE_MS } from "../../../src/base/time-units.js";
import { SourceCopier } from "../../../src/keep/copying/source-copier.js";
import { Keeper } from "../../../src/keep/keeper.js";
import { SegmentArchive } from "../../../src/keep/segments/segment-archive.js";
import type { StreamFormat } from "../../../src/keep/segments/segment-format.js";
import type { TextParser } from "../../../src/keep/streams/keeper-ports.js";
import { engineParser } from "../../../src/keep/streams/stream-format.js";
import { loadZstd } from "../../../src/sources/kept/zstd-codec.js";
import { SimulatedDisk } from "./simulated-disk.js";
import { memoryStore } from "./simulated-ports.js";

const STEP_MS = 10 * MINUTE_MS;
export const LINES_PER_POD = 10;
const ignore = (): undefined => undefined;

export const requestIdOf = (pod: number, line: number): string => digestOf(`${pod} ${line}`).slice(0, 16);

export const podPathOf = (pod: number): string =>
  `team${pod % 7}_job-${pod}_${digestOf(String(pod)).replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-")}/main/0.log`;

function textOf(pod: number, endMs: number): Buffer {
  const lines = Array.from({ length: LINES_PER_POD }, (_, line) => {
    const time = new Date(endMs - (LINES_PER_POD - line) * 1000).toISOString();
    const record = { time, level: "info", msg: "step done", request_id: requestIdOf(pod, line), took: line };
    return `${time} stdout F ${JSON.stringify(record)}\n`;
  });
  return Buffer.from(lines.join(""));
}

/** All pods have one format, and detecting it for each would take most of the time. */
function sharedFormatParser(): TextParser {
  const parser = engineParser(undefined);
  let format: StreamFormat | undefined;
  return {
    ...parser,
    async detect(text, before, offset) {
      format ??= await parser.detect(text, before, offset);
      return format && { ...format, sampledBytes: text.size };
    },
  };
}

/** Returns the segment files by name. The history ends at the Unix time `endMs`. */
export async function podHistory(history: {
  readonly source: string;
  readonly node: string;
  readonly pods: number;
  readonly days: number;
  readonly endMs: number;
}): Promise<ReadonlyMap<string, Buffer>> {
  await loadZstd();
  const { source, node, pods, days, endMs } = history;
  const steps = Math.ceil((days * DAY_MS) / STEP_MS);
  let [nowMs, changes, streams, pod] = [0, 0, 0, 0];
  const disk = new SimulatedDisk(() => endMs - steps * STEP_MS + nowMs);
  // No file comes and goes while the clock jumps.
  disk.lastChangeMs = () => 0;
  const clock = { nowMs: () => nowMs, wallMs: disk.wallMs, setTimer: () => ignore, pause: async () => undefined };
  const objects = new Map<string, Buffer>();
  const local = memoryStore("local", objects, ignore);
  const keeper = new Keeper({
    ...{ source, node, zone: "", ageMs: (days + 1) * DAY_MS, maxBytes: 2 ** 34, delayMs: 10_000, minFreeShare: 0 },
    ...{ archive: new SegmentArchive({ local }, ignore, clock), local, clock, files: disk, onStatus: ignore },
    parser: sharedFormatParser(),
    log: { info: ignore, warn: ignore, error: ignore },
    newStreamId: () => digestOf(`stream ${streams++}`).slice(0, 16),
    openCopier: (context) => new SourceCopier(context, disk, () => ++changes),
  });
  const after = async (delayMs: number): Promise<void> => {
    nowMs += delayMs;
    await setImmediate();
    await keeper.step();
  };
  for (let step = 0; step < steps; step += 1) {
    nowMs = step * STEP_MS;
    for (; pod < (pods * (step + 1)) / steps; pod += 1) disk.write(podPathOf(pod), 0, textOf(pod, disk.wallMs()));
    await after(200);
    for (const path of [...disk.names.keys()]) disk.remove(path);
    await after(3000);
    await after(12_000);
    // The segments stay in the store. Comparing each new log with all earlier ones would take most of the time.
    const { set } = keeper.options.archive;
    set.remove(set.segments.filter(({ isMerged }) => isMerged).slice(0, -1));
  }
  await keeper.stop();
  return objects;
}
