/**
 * Every node compiles a job's plan by itself, so beside a node of the previous release this build must plan and scan exactly as
 * that release does. To record it again, as after editing a log of the corpus, set `LOGMR_RECORD_RELEASE` to its built checkout.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { casesOf, digestsOf, type Recording } from "./recordings.js";

const RECORDINGS = join(import.meta.dirname, "fixtures/0.8/plans.ndjson");
const THIS_CHECKOUT = join(import.meta.dirname, "../../..");

beforeAll(async () => {
  const released = process.env.LOGMR_RECORD_RELEASE;
  if (released === undefined) return;
  const lines: string[] = [];
  for (const planned of await casesOf(released)) {
    const digests = await digestsOf(released, planned);
    if (typeof digests === "string") lines.push(`${JSON.stringify({ ...planned, digests })}\n`);
  }
  writeFileSync(RECORDINGS, lines.join(""));
});

test.each([
  ["query cases", false],
  ["logs of the corpus", true],
])("beside the previous release, the %s have its manifests, plans, vertex keys and values", async (_, hasLog) => {
  const all: Recording[] = readFileSync(RECORDINGS, "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
  const recordings = all.filter(({ log }) => (log !== undefined) === hasLog);
  expect(recordings.length).toBeGreaterThan(100);
  for (const recording of recordings)
    expect.soft(await digestsOf(THIS_CHECKOUT, recording), recording.log ?? recording.sql).toBe(recording.digests);
});
