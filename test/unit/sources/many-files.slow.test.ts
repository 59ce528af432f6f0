import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { afterEach, beforeEach, expect, test } from "vitest";
import { detectFormat } from "../../../src/engine/formats/detection/detect-format.js";
import { inspectInputs } from "../../../src/sources/local/inputs.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc") as (options?: { readonly type: "minor" }) => void;

const LINE = '10.0.0.1 - - [10/Oct/2024:13:00:10 +0000] "GET / HTTP/1.1" 200 7 "-" "-"\n';
const FILES = 4000;
/** More files reduce the noise from the rest of the process. */
const LOOKS = 5;

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory("many");
  for (let file = 0; file < FILES; file += 1) writeFileSync(join(directory, `access-${file}.log`), LINE);
});
afterEach(() => removeDirectory(directory));

/** Bytes on and off the heap. */
async function usedBytes(): Promise<number> {
  await setImmediate();
  // Off-heap memory that a collection frees is counted until the next one.
  for (let time = 0; time < 3; time += 1) collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

test("a query retains at most 200 bytes per input file", async () => {
  const inspect = () => inspectInputs([directory], { threads: 1 });
  // Modules loaded by the first inspections stay in memory.
  for (let look = 0; look < LOOKS; look += 1) await inspect();
  const before = await usedBytes();
  const found = [];
  for (let look = 0; look < LOOKS; look += 1) found.push(await inspect());
  const bytesPerFile = async () => ((await usedBytes()) - before) / (LOOKS * FILES);
  // On a busy machine, the runtime briefly holds the temporary data of the last inspection.
  await expect.poll(bytesPerFile, { timeout: 10_000 }).toBeLessThan(200);
  expect(found.flat()).toHaveLength(LOOKS * FILES);
});

test.each([
  ["an access log", LINE],
  ["JSON", '{"level":"info","ms":7}\n'],
])("the detected format of %s does not retain its sample until a full garbage collection", (_name, text) => {
  const detect = (): void => {
    for (let file = 0; file < FILES; file += 1) {
      detectFormat({ bytes: Buffer.from(text.repeat(10)), isWhole: true, referenceMs: 1 });
    }
  };
  const collectYoung = (): void => {
    for (let time = 0; time < 3; time += 1) collect({ type: "minor" });
  };
  detect();
  collect();
  const before = process.memoryUsage().heapUsed;
  detect();
  collectYoung();
  expect((process.memoryUsage().heapUsed - before) / FILES).toBeLessThan(400);
});
