/**
 * Every node compiles a job's plan by itself, so beside a node of the previous release this build must plan and scan exactly as
 * that release does. To record it again, as after editing a log of the corpus, set `LOGMR_RECORD_RELEASE` to its built checkout.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { RELEASE_REVISION } from "../../../src/job/releases.js";
import { OWN_REVISIONS } from "../../../src/planner/revisions/own-revisions.js";
import { casesOf, digestsOf, type Recording } from "./recordings.js";

const RECORDINGS = join(import.meta.dirname, "fixtures/0.8/plans.ndjson");
const REVISIONS = join(import.meta.dirname, "fixtures/0.8/revisions.json");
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
  const { OWN_REVISIONS: revisions } = await import(join(released, "src/planner/revisions/own-revisions.ts"));
  writeFileSync(REVISIONS, `${JSON.stringify(revisions, undefined, 2)}\n`);
});

test("a restricted node of the previous release lacks only this release's revision, so it is accepted", () => {
  expect(OWN_REVISIONS).toEqual({ ...JSON.parse(readFileSync(REVISIONS, "utf8")), [RELEASE_REVISION]: 1 });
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
