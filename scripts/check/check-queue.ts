/**
 * Checks the job queue while nodes are killed and the NATS server restarts. On three local nodes, each job must have
 * exactly one result, and the right one. Exits with code 1 otherwise. Needs nats-server.
 *
 *     npm run tool -- check-queue
 */

import { isDeepStrictEqual } from "node:util";
import { hasNats, QueueCluster } from "../../test/support/clusters/queue-cluster.js";
import { onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";

const HELP = `Usage: npm run tool -- check-queue [options]

  --jobs N     the number of jobs (default 200)
  --kills N    how often a node is killed with SIGKILL and restarted (default 4)
`;
const TIMEOUT_MS = 600_000;

await run("check-queue", async () => {
  const flags = readFlags(HELP, { jobs: { type: "string", default: "200" }, kills: { type: "string", default: "4" } });
  const [jobs, kills] = [wholeNumber("--jobs", flags.jobs, 1), wholeNumber("--kills", flags.kills, 0)];
  if (!hasNats) throw new ScriptError("nats-server is not on the PATH");
  const cluster = new QueueCluster(["web-1", "web-2", "web-3"]);
  onSignals((code) => void cluster.close().finally(() => process.exit(code)));
  try {
    await cluster.start();
    await cluster.stopServer();
    await cluster.startServer();
    const startedMs = performance.now();
    const { results, expected } = await cluster.runWithKills(jobs, kills, TIMEOUT_MS);
    const seconds = Math.round((performance.now() - startedMs) / 1000);
    const wrong = results.filter((result) => !expected.some((right) => isDeepStrictEqual(result, right)));
    const answered = new Set(results.map(({ id }) => id)).size;
    for (const result of wrong.slice(0, 10)) process.stdout.write(`wrong: ${JSON.stringify(result)}\n`);
    const counts = `${jobs - answered} missing, ${results.length - answered} duplicated, ${wrong.length} wrong`;
    process.stdout.write(`${jobs} jobs and ${kills} kills in ${seconds} s: ${results.length} results, ${counts}\n`);
    if (!isDeepStrictEqual(results, expected)) process.exitCode = 1;
  } finally {
    await cluster.close();
  }
});
