/**
 * Kills one of three nodes during a query, and shows that the result is exact. It is compared with that of a local query.
 * Only the generated log remains afterward.
 *
 *     npm run tool -- demo-kill --runs 10
 */

import { mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { formatByteSize } from "../../src/base/byte-size.js";
import { packageRoot } from "../../src/base/package-root.js";
import { DEFAULT_LOG_OPTIONS } from "../../test/support/logs/generator/log-generator.js";
import { ensureLog } from "../../test/support/logs/generator/write-log.js";
import { byteSize, onSignals, readFlags, run, wholeNumber } from "../command-line.js";
import { runDemo } from "./lib/killing.js";
import { repeatLog } from "./lib/repeat-log.js";
import { Workspace } from "./lib/workspace.js";

const HELP = `Usage: npm run tool -- demo-kill [options]

  --log FILE     uncompressed log of any format, whose copy is repeated or cut to --size
                 (default: a generated access log, cached in .cache/demo between runs)
  --size SIZE    size of the log (default 256MiB)
  --copies N     number of temporary copies of the log, to make the job longer (default 6)
  --runs N       number of runs, each with a fresh cluster (default 1)
  --seed N       seed that picks the nodes and the time of the kill (default 1); run r uses seed + r - 1
`;

const topUrls = (from: string): string =>
  `SELECT url, count(*) AS hits, sum(bytes) AS bytes FROM ${from} WHERE status < 500 ` +
  "GROUP BY url ORDER BY bytes DESC LIMIT 20";

/** Uses only columns that every format has. */
const topMessages = (from: string): string =>
  `SELECT message_template(coalesce(_message, _raw)) AS pattern, count(*) AS hits FROM ${from} ` +
  "GROUP BY 1 ORDER BY 2 DESC, 1 LIMIT 20";

interface Options {
  readonly userLog: string | undefined;
  readonly sizeBytes: number;
  readonly copies: number;
  readonly runs: number;
  readonly seed: number;
}

function parseOptions(): Options {
  const values = readFlags(HELP, {
    log: { type: "string" },
    size: { type: "string", default: "256MiB" },
    copies: { type: "string", default: "6" },
    runs: { type: "string", default: "1" },
    seed: { type: "string", default: "1" },
  });
  return {
    // npm runs scripts in the package's root, and sets INIT_CWD to the user's directory.
    userLog: values.log === undefined ? undefined : resolve(process.env.INIT_CWD ?? "", values.log),
    sizeBytes: byteSize("--size", values.size),
    copies: wholeNumber("--copies", values.copies, 1),
    runs: wholeNumber("--runs", values.runs, 1),
    seed: wholeNumber("--seed", values.seed, 0),
  };
}

const print = (text: string): void => void process.stdout.write(`${text}\n`);

/** Returns the path of a log below `directory`. The copy of a user's log is removed when this process exits. */
async function prepareLog(directory: string, { userLog, sizeBytes, copies }: Options): Promise<string> {
  const size = `${formatByteSize(sizeBytes)}, copied ${copies} times`;
  if (userLog === undefined) {
    print(`A generated access log of ${size}.\n`);
    return await ensureLog(directory, { ...DEFAULT_LOG_OPTIONS, length: { bytes: sizeBytes } }, () => undefined);
  }
  mkdirSync(directory, { recursive: true });
  const log = join(new Workspace(directory).directory, "repeated.log");
  await repeatLog(userLog, log, sizeBytes);
  print(`The lines of ${userLog}, repeated or cut to about ${size}.\n`);
  return log;
}

async function main(): Promise<void> {
  const options = parseOptions();
  const { copies, runs, seed } = options;
  const directory = join(packageRoot(), ".cache/demo");
  onSignals();
  const log = await prepareLog(directory, options);
  const query = options.userLog === undefined ? topUrls : topMessages;
  let equal = 0;
  for (let run = 1; run <= runs; run += 1) {
    if (runs > 1) print(`── run ${run} of ${runs}, seed ${seed + run - 1} ──`);
    const workspace = new Workspace(directory);
    try {
      if (await runDemo(workspace, { seed: seed + run - 1, log, copies, query, print })) equal += 1;
    } finally {
      workspace.clear();
    }
    print("");
  }
  print(`${equal} of ${runs} answers were equal, each with a node killed.`);
  process.exitCode = equal === runs ? 0 : 1;
}

await run("demo-kill", main);
