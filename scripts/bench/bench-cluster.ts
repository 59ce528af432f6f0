/**
 * Measures small jobs, repeated queries and restarts on a cluster. The nodes run on loopback. Exits with code 1 if a
 * target is missed. Needs /proc to count the bytes that nodes read.
 *
 *     npm run tool -- bench-cluster --size 256MiB --only small
 */

import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../src/base/package-root.js";
import { DEFAULT_LOG_OPTIONS } from "../../test/support/logs/generator/log-generator.js";
import { ensureLog } from "../../test/support/logs/generator/write-log.js";
import { byteSize, choice, onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";
import { Workspace } from "../demo/lib/workspace.js";
import { cpuTime } from "./cluster/cpu-time.js";
import { type Figure, type Inputs, joining, largeLog, restart, smallJob } from "./cluster/targets.js";
import { textTable } from "./local/text-table.js";

const TARGETS: Readonly<Record<string, (inputs: Inputs) => Promise<readonly Figure[]>>> = {
  small: smallJob,
  large: largeLog,
  restart,
  joining,
  cpu: cpuTime,
};

const HELP = `Usage: npm run tool -- bench-cluster [options]

  --size SIZE   size of the large log, which is generated and cached in .cache/bench (default 1GiB)
  --log FILE    use this access log instead
  --runs N      rounds; the median is shown (default 5)
  --threads N   threads for a single node and for logmr query (default 2)
  --only NAME   ${Object.keys(TARGETS).join(", ")}
`;

const SMALL_BYTES = 10_000_000;

function parseOptions() {
  const values = readFlags(HELP, {
    size: { type: "string", default: "1GiB" },
    log: { type: "string" },
    runs: { type: "string", default: "5" },
    threads: { type: "string", default: "2" },
    only: { type: "string" },
  });
  if (!existsSync("/proc/self/io")) throw new ScriptError("this benchmark needs Linux, because it reads /proc");
  return {
    sizeBytes: byteSize("--size", values.size),
    log: values.log,
    runs: wholeNumber("--runs", values.runs, 1),
    threads: wholeNumber("--threads", values.threads, 1),
    bars: choice("--only", values.only, Object.entries(TARGETS), ([name]) => name),
  };
}

async function main(): Promise<void> {
  const { sizeBytes, log, runs, threads, bars } = parseOptions();
  const cache = join(packageRoot(), ".cache/bench");
  mkdirSync(cache, { recursive: true });
  const generate = (bytes: number): Promise<string> =>
    ensureLog(cache, { ...DEFAULT_LOG_OPTIONS, length: { bytes } }, () => undefined);
  onSignals();
  const workspace = new Workspace(cache);
  try {
    const smallLog = await generate(SMALL_BYTES);
    const inputs = { workspace, smallLog, largeLog: log ?? (await generate(sizeBytes)), runs, threads };
    const figures: Figure[] = [];
    for (const [name, measure] of bars) {
      process.stderr.write(`${name} …\n`);
      figures.push(...(await measure(inputs)));
    }
    const rows = figures.map(({ name, bar, figure, holds }) => [name, bar, figure, holds ? "met" : "missed"]);
    process.stdout.write(`${textTable(["", "target", "measured", ""], rows)}\n`);
    process.exitCode = figures.every(({ holds }) => holds) ? 0 : 1;
  } finally {
    workspace.clear();
  }
}

await run("bench-cluster", main);
