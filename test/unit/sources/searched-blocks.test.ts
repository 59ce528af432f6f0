import { appendFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import { fileLocator } from "../../../src/sources/reading/open-reader.js";
import { type SearchedBlocks, sampleKeys } from "../../../src/sources/sampling/sample-keys.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { pick } from "./growing-logs.js";

const FORMAT = 'json:[["n","i64"],["msg","string"]]';

test.each([1, 2, 3])("Searching only the new lines of each block finds the same keys (seed %d)", (seed) => {
  const [random, directory] = [new SeededRandom(seed), temporaryDirectory("keys")];
  onTestFinished(() => removeDirectory(directory));
  const path = join(directory, "app.log");
  const [searched, formats]: [SearchedBlocks, Set<string>] = [new Map(), new Set()];
  for (let step = 0; step < 60; step += 1) {
    const lines = Array.from({ length: step === 0 ? 2000 : pick(random, [1, 10, 100, 400]) }, (_, n) => {
      const rare = random.chance(0.002) && { [`key${random.below(9)}`]: 1 };
      return `${JSON.stringify({ n, msg: "x".repeat(random.below(300)), ...rare })}\n`;
    });
    appendFileSync(path, lines.join(""));
    const sampled = { format: FORMAT, isEmpty: false, isFullySampled: false, hasInvalidUtf8: false };
    const input = {
      ...sampled,
      path,
      locator: fileLocator(path),
      size: statSync(path).size,
      mtimeMs: 0,
      version: undefined,
    };
    const maxBytes = pick(random, [80_000, 270_000, 270_000, 270_000]);
    const { format } = sampleKeys(input, FORMAT, maxBytes, searched);
    expect(format, `step ${step}`).toBe(sampleKeys(input, FORMAT, maxBytes).format);
    formats.add(format);
  }
  expect(formats.size).toBeGreaterThan(3);
});
