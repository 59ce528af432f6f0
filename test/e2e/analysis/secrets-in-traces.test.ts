import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Processes, runClient } from "../../support/node-process.js";
import { recordedTrace } from "../../unit/engine/traces/recorded-traces.js";

const processes = new Processes();
afterAll(() => processes.close());

test.each([
  ["", 0],
  ["password=tr0ub4dor3 ", 1],
])("secrets finds only what the text of a stack trace has: %j", async (before, count) => {
  const path = join(processes.directory, `${count}.log`);
  writeFileSync(path, `2026-03-02 10:00:00 ERROR ${before}${recordedTrace("php-uncaught")}`);
  expect(JSON.parse((await runClient(["secrets", path, "--output", "json"])).stdout)).toHaveLength(count);
});
