import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { KeepCluster } from "../../test/support/clusters/keep-cluster.js";
import { Processes } from "../../test/support/node-process.js";
import { startOutageProxy } from "../../test/support/servers/outage-proxy.js";
import { BUCKET, hasSeaweed, startSeaweed, useEndpoint } from "../../test/support/servers/seaweed.js";
import { runCampaign } from "../check/keep/campaign.js";

const [cluster, servers] = [new KeepCluster(), new Processes()];
afterAll(() => Promise.all([cluster.close(), servers.close()]));

// Without SeaweedFS, the destination is a directory, and has no outage.
test.skipIf(spawnSync("logrotate", ["--version"]).error)(
  "Through rotation, crashes and an outage, no line counts twice, and every loss is reported (skipped without logrotate)",
  async () => {
    const proxy = hasSeaweed() ? await startOutageProxy((await startSeaweed(servers)).port) : undefined;
    if (proxy !== undefined) useEndpoint(proxy.port);
    const outcome = await runCampaign({
      cluster,
      destination: proxy === undefined ? join(cluster.directory, "shared") : `s3://${BUCKET}/kept`,
      setDown: (isDown) => proxy?.setDown(isDown),
      ...{ linesPerSecond: 300, durationMs: 30_000, delayMs: 1_000 },
    }).finally(() => proxy?.close());
    expect(outcome).toMatchObject({ findings: [], repeated: 0, lostOutsideGaps: 0, isLossReported: true });
    expect(outcome.answered).toBeGreaterThan(0);
  },
);
