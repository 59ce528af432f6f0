/**
 * Checks that kept logs have every line exactly once, despite faults. The faults are logrotate, deleted files, `kill -9`,
 * an outage of the bucket and the loss of a machine. Exits with code 1 if a target is missed. Needs logrotate, and
 * SeaweedFS's `weed`.
 *
 *     npm run tool -- check-keep
 */

import { spawnSync } from "node:child_process";
import { DEFAULT_DELAY_MS } from "../../src/keep/keep-settings.js";
import { KeepCluster } from "../../test/support/clusters/keep-cluster.js";
import { Processes } from "../../test/support/node-process.js";
import { startOutageProxy } from "../../test/support/servers/outage-proxy.js";
import { BUCKET, hasSeaweed, startSeaweed, useEndpoint } from "../../test/support/servers/seaweed.js";
import { onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";
import { type Outcome, runCampaign } from "./keep/campaign.js";

const HELP = `Usage: npm run tool -- check-keep [options]

  --rate N       lines per second, over all nodes (default 5000)
  --seconds N    how long lines are written; the bucket is down for a fifth of that (default 300)
`;

const MAX_DESTROYED_MS = 15_000;

function report(outcome: Outcome): boolean {
  const { written, rotations, answered, failures, repeated, lost, lostOutsideGaps, lostUndisturbed, destroyedMs } =
    outcome;
  const targets: readonly (readonly [boolean, string])[] = [
    [
      repeated === 0 && answered > 0,
      `${repeated} lines twice, in ${answered} queries during the faults and 3 afterward`,
    ],
    [lostOutsideGaps === 0, `${lost} lines lost, ${lostOutsideGaps} of them outside the reported gaps`],
    [lostUndisturbed === 0, `${lostUndisturbed} lines lost without copytruncate or downtime`],
    [
      destroyedMs <= MAX_DESTROYED_MS,
      `the last ${(destroyedMs / 1000).toFixed(1)} s of the destroyed machine are missing`,
    ],
    [outcome.isLossReported, "the result says up to when its logs are kept"],
  ];
  const lines = [
    `${written} lines written, ${rotations} rotations of each log`,
    ...targets.map(([isMet, text]) => `${isMet ? "passed" : "FAILED"}: ${text}`),
    ...outcome.findings,
    ...failures.map((message) => `a query failed: ${message}`),
  ];
  process.stdout.write(`${lines.join("\n")}\n`);
  return targets.every(([isMet]) => isMet);
}

await run("check-keep", async () => {
  const flags = readFlags(HELP, {
    rate: { type: "string", default: "5000" },
    seconds: { type: "string", default: "300" },
  });
  const [linesPerSecond, seconds] = [
    wholeNumber("--rate", flags.rate, 12),
    wholeNumber("--seconds", flags.seconds, 60),
  ];
  if (spawnSync("logrotate", ["--version"]).error !== undefined) throw new ScriptError("logrotate is not installed");
  if (!hasSeaweed()) throw new ScriptError("SeaweedFS's weed is not installed");
  const [cluster, servers] = [new KeepCluster(), new Processes()];
  const close = (): Promise<unknown> => Promise.all([cluster.close(), servers.close()]);
  onSignals((code) => void close().then(() => process.exit(code)));
  try {
    const proxy = await startOutageProxy((await startSeaweed(servers)).port);
    useEndpoint(proxy.port);
    const campaign = { cluster, destination: `s3://${BUCKET}/kept`, setDown: proxy.setDown, linesPerSecond };
    const outcome = await runCampaign({ ...campaign, durationMs: seconds * 1000, delayMs: DEFAULT_DELAY_MS }).finally(
      proxy.close,
    );
    if (!report(outcome)) process.exitCode = 1;
  } finally {
    await close();
  }
});
