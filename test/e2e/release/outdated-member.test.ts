/** A cluster of this release, the previous one, and one that is too old. `LOGMR_PREVIOUS_RELEASE` names a built checkout of the previous one. */

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { KeepCluster, numberedLines, QUICKLY } from "../../support/clusters/keep-cluster.js";
import { buildOutdatedRelease } from "../../support/next-release.js";

const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;
const KEEP = ["--keep", "web=7d", ...QUICKLY];
const COUNT = "SELECT count(*) AS n FROM 'web:*.log'";

test.skipIf(RELEASED === undefined)(
  "An outdated member is named in refusals until it is upgraded (skipped without LOGMR_PREVIOUS_RELEASE)",
  async () => {
    const cluster = new KeepCluster();
    onTestFinished(() => cluster.close());
    const outdated = buildOutdatedRelease(RELEASED ?? "", join(cluster.directory, "outdated"));
    const checkouts = { new: undefined, five: RELEASED, old: outdated };
    for (const [name, checkout] of Object.entries(checkouts)) {
      writeFileSync(join(cluster.logs(name), "app.log"), numberedLines(0, 10));
      cluster.checkout = checkout;
      await cluster.start(name, KEEP);
    }
    await cluster.converge();
    const refusal = { code: 5, stdout: "", stderr: expect.stringMatching(/upgrade old/i) };
    // A new member is skipped until the others learn that one of them has reached it.
    for (const name of Object.keys(checkouts))
      await expect
        .poll(() => cluster.run(name, ["query", COUNT]), { timeout: 90_000, interval: 500 })
        .toMatchObject(refusal);
    expect(await cluster.run("new", ["query", COUNT, "--allow-incomplete"])).toMatchObject({
      code: 4,
      stdout: '{"n":20}\n',
    });
    expect(await cluster.run("new", ["forget", "n:3", "web:", "--yes"])).toMatchObject({
      code: 4,
      stderr: expect.stringMatching(/old.* runs a version older than 0\.8/),
    });

    await cluster.kill("old", "SIGTERM");
    cluster.checkout = undefined;
    await cluster.start("old", KEEP);
    await cluster.until("five", COUNT, [{ n: 30 }]);
    for (const name of Object.keys(checkouts)) rmSync(join(cluster.logs(name), "app.log"));
    await cluster.until("new", COUNT, [{ n: 28 }]);
  },
);
