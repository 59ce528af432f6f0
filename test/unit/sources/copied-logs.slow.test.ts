/** A copy of a log in UTC must not get another zone from the time at which it was made. */

import { appendFileSync, mkdirSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { afterAll, expect, test, vi } from "vitest";
import { DAY_MS } from "../../../src/base/time-units.js";
import { splitZone } from "../../../src/engine/front/formats.js";
import { inspectInputs } from "../../../src/sources/local/inputs.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { pythonLine, syslogLine } from "../../support/logs/local-lines.js";
import { RandomStream } from "../../support/random-stream.js";
import { zipOf } from "../../support/zip-file.js";
import { tarOf } from "./tar-archive.js";

const root = temporaryDirectory("copied-logs");
afterAll(() => removeDirectory(root));

const COPIES = 1000;
const MACHINES = ["UTC", "Europe/Berlin", "America/New_York", "America/Los_Angeles", "Asia/Kolkata"];
/** The modification time of the members of {@link tarOf}. */
const TAR_MS = 0o14700000000 * 1000;
/** Longer than a copy that counts as written at once. */
const DOWNLOAD_MS = 2500;

function logUntil(random: RandomStream, lastMs: number): string {
  const [count, stepMs] = [random.integer(1, 30), random.pick([10, 1000, 60_000, 600_000])];
  const lineAt = random.pick([pythonLine, syslogLine]);
  return Array.from({ length: count }, (_, line) => lineAt(lastMs - (count - 1 - line) * stepMs, "UTC")).join("");
}

test("Of 1,000 copies at random delays of up to a day, at most five get another zone", async () => {
  const random = new RandomStream(Number(process.env.LOGMR_SEED ?? 1), "copies");
  const downloads: (() => void)[] = [];
  const copies = Array.from({ length: COPIES }, (_, index) => {
    const way = random.pick(["cp", "cp -p", "download", "tar", "zip"]);
    const delayMs = random.between(0, DAY_MS);
    const lastMs = (way === "tar" ? TAR_MS : Date.now()) - delayMs;
    const text = logUntil(random, lastMs);
    mkdirSync(join(root, String(index)));
    const path = join(root, String(index), way === "tar" || way === "zip" ? `logs.${way}` : "app.log");
    if (way === "tar") writeFileSync(path, tarOf([{ name: "app.log", text }]));
    else if (way === "zip") writeFileSync(path, zipOf([{ name: "app.log", content: text }]));
    else writeFileSync(path, way === "download" ? "" : text);
    if (way === "download") downloads.push(() => appendFileSync(path, text));
    if (way === "cp -p") utimesSync(path, lastMs / 1000, lastMs / 1000);
    return { path, way, machine: random.pick(MACHINES) };
  });
  await setTimeout(DOWNLOAD_MS);
  for (const finish of downloads) finish();
  const misread: string[] = [];
  for (const { path, way, machine } of copies) {
    vi.stubEnv("TZ", machine);
    const [input] = await inspectInputs([path]);
    expect(input?.zoneReason, path).toMatch(/^(?:modified|created|none)$/);
    const { zone } = splitZone(input?.format ?? "");
    if (zone !== undefined)
      misread.push(`${way} in ${machine}, modified ${statSync(path).mtime.toISOString()}: ${zone}`);
  }
  vi.unstubAllEnvs();
  console.log(`${misread.length} of ${COPIES} copies got another zone`, misread);
  expect(misread.length).toBeLessThanOrEqual(5);
});
