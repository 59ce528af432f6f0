/** `logmr forget` during an upgrade. `LOGMR_PREVIOUS_RELEASE` names a built checkout of the previous release. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { KeepCluster, numberedLines, QUICKLY } from "../../support/clusters/keep-cluster.js";

const RELEASED = process.env.LOGMR_PREVIOUS_RELEASE;
const KEEP = ["--keep", "web=7d", ...QUICKLY];
const FIRST_LINE = "Traceback (most recent call last):\n";
const TRACEBACK = `${FIRST_LINE}  File "a.py", line 3, in main\nKeyError: 7\n`;

test.skipIf(RELEASED === undefined)(
  "forget selects a whole crash only while a search shows it as one record (skipped without LOGMR_PREVIOUS_RELEASE)",
  async () => {
    const cluster = new KeepCluster();
    onTestFinished(() => cluster.close());
    // The previous release does not notice a traceback at this place, so each of its lines is a record there.
    const served = (count: number): string => "[worker-1] request served\n".repeat(count);
    writeFileSync(join(cluster.logs("new"), "app.log"), served(300) + TRACEBACK + served(100));
    await cluster.start("new", KEEP);
    const selects = (text: string): Promise<void> =>
      expect
        .poll(async () => (await cluster.run("new", ["forget", "Traceback", "web:", "--dry-run"])).stdout, {
          timeout: 60_000,
          interval: 500,
        })
        .toContain(`web on new: 1 record, ${text.length} B`);
    await selects(TRACEBACK);

    writeFileSync(join(cluster.logs("previous"), "app.log"), numberedLines(0, 10));
    cluster.checkout = RELEASED;
    await cluster.start("previous", KEEP);
    await cluster.converge();
    await selects(FIRST_LINE);
  },
);
