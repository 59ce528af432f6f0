/** `demo-kill` waits for a slow job, and gives up on one that is stuck. */

import { afterEach, expect, test, vi } from "vitest";
import { JobState } from "../../src/generated/logmr/v1/jobs.js";
import { coverageBeyond } from "../demo/lib/job-progress.js";

afterEach(() => vi.restoreAllMocks());

/** A node that reports one of `coverages` every 25 s, and then repeats the last. Undefined means no response. */
function nodeReporting(coverages: (number | undefined)[]) {
  let polls = 0;
  vi.spyOn(performance, "now").mockImplementation(() => polls * 25_000);
  return {
    async status() {
      const coverage = coverages[Math.min(polls++, coverages.length - 1)];
      return coverage === undefined ? undefined : { state: JobState.RUNNING, coverage };
    },
  };
}

test("a job may take minutes while it advances", async () => {
  const node = nodeReporting([0, 0.01, 0.01, undefined, 0.05, 0.1, 0.1, 0.15, 0.25]);
  expect(await coverageBeyond(0.2, [node], "job")).toBe(0.25);
});

test("a job that stops advancing is an error, even if its node responds only at times", async () => {
  const node = nodeReporting([0.1, undefined, 0.1, undefined, 0.1, 0.5]);
  await expect(coverageBeyond(0.2, [node], "job")).rejects.toThrow("the job has been stuck at 10% for 60 s");
});

test("a job that ends first is an error", async () => {
  await expect(coverageBeyond(0.2, [nodeReporting([0.1, 1])], "job")).rejects.toThrow("use a larger --size");
});
