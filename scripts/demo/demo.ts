/**
 * Shows what logmr is for: three nodes answer a question about logs that they share, one of them is killed in the middle,
 * and the answer is the same, byte for byte. Leaves nothing running and nothing behind but the generated log.
 *
 *     npm run demo -- --runs 10
 */

import { join } from "node:path";
import { formatByteSize } from "../../src/base/byte-size.js";
import { packageRoot } from "../../src/base/package-root.js";
import { byteSize, onSignals, readFlags, run, wholeNumber } from "../command-line.js";
import { DEFAULT_LOG_OPTIONS } from "../generate/log/log-generator.js";
import { ensureLog } from "../generate/log/write-log.js";
import { showKilling } from "./lib/killing.js";
import { Workspace } from "./lib/workspace.js";

const HELP = `Usage: npm run demo -- [options]

  --size SIZE    bytes of the generated log, kept in .cache/demo between runs (default 256MiB)
  --copies N     names under which the nodes see it, so that the job lasts (default 12)
  --runs N       showings one after the other, each with a fresh cluster (default 1)
  --seed N       decides who is asked, who is killed and when (default 1); run r uses seed + r - 1
`;

interface Options {
  readonly sizeBytes: number;
  readonly copies: number;
  readonly runs: number;
  readonly seed: number;
}

function parseOptions(): Options {
  const values = readFlags(HELP, {
    size: { type: "string", default: "256MiB" },
    copies: { type: "string", default: "12" },
    runs: { type: "string", default: "1" },
    seed: { type: "string", default: "1" },
  });
  return {
    sizeBytes: byteSize("--size", values.size),
    copies: wholeNumber("--copies", values.copies, 1),
    runs: wholeNumber("--runs", values.runs, 1),
    seed: wholeNumber("--seed", values.seed, 0),
  };
}

const say = (text: string): void => void process.stdout.write(`${text}\n`);

async function main(): Promise<void> {
  const { sizeBytes, copies, runs, seed } = parseOptions();
  const options = { ...DEFAULT_LOG_OPTIONS, length: { bytes: sizeBytes } };
  say(`A generated access log of ${formatByteSize(sizeBytes)}, seen ${copies} times.\n`);
  const directory = join(packageRoot(), ".cache/demo");
  const log = await ensureLog(directory, options, () => undefined);
  onSignals();
  let equal = 0;
  for (let run = 1; run <= runs; run += 1) {
    if (runs > 1) say(`── run ${run} of ${runs}, seed ${seed + run - 1} ──`);
    const workspace = new Workspace(directory);
    try {
      if (await showKilling(workspace, { seed: seed + run - 1, log, copies, say })) equal += 1;
    } finally {
      workspace.clear();
    }
    say("");
  }
  say(`${equal} of ${runs} answers were equal, each with a node killed.`);
  process.exitCode = equal === runs ? 0 : 1;
}

await run("demo", main);
