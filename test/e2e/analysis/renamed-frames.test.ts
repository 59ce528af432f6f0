import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Processes, runClient } from "../../support/node-process.js";

const processes = new Processes();
afterAll(() => processes.close());

test.each([
  ["at the same rate is no incident", 12, 0],
  ["at a much higher rate is an incident", 1, 1],
])("an exception whose frame a deployment renames %s", async (_name, laterInterval, incidents) => {
  const lines = Array.from({ length: 600 }, (_, second) => {
    const time = new Date(Date.UTC(2026, 2, 2, 10, 0, second)).toISOString();
    const [interval, lambda] = second < 400 ? [12, 1] : [laterInterval, 2];
    const trace = `java.lang.IllegalArgumentException: expired\n\tat com.shop.Coupons.lambda$check$${lambda}(Coupons.java:9)`;
    return `${time} INFO Order loaded\n${second % interval === 0 ? `${time} ERROR Coupon rejected\n${trace}\n` : ""}`;
  });
  const path = join(processes.directory, `orders-${laterInterval}.log`);
  writeFileSync(path, lines.join(""));
  const { stdout } = await runClient(["why", path, "--output", "json"]);
  expect(JSON.parse(stdout).incidents).toHaveLength(incidents);
});
