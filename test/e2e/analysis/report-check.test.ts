import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { freePort, Processes, runClient } from "../../support/node-process.js";

const processes = new Processes();
afterAll(() => processes.close());

function accessLog(status: number): string {
  const path = join(processes.directory, `${status}.log`);
  writeFileSync(path, `10.0.0.1 - - [10/Oct/2024:13:00:00 +0000] "GET / HTTP/1.1" ${status} 5 "-" "-"\n`.repeat(200));
  return path;
}

test.each([
  ["ok", 0, [accessLog(200)]],
  ["bad", 7, [accessLog(500)]],
  ["unknown", 8, [accessLog(200), "--since", "1h"]],
])("report --check prints the verdict %s and exits with %i", async (tone, expected, flags) => {
  const { code, stdout } = await runClient(["report", "--check", "--output", "json", ...flags]);
  expect({ code, tone: JSON.parse(stdout).verdict.tone }).toEqual({ code: expected, tone });
  expect((await runClient(["report", ...flags])).code).toBe(0);
});

test("report --check fails if the logs cannot be read", async () => {
  expect((await runClient(["report", "--check", join(processes.directory, "missing.log")])).code).toBe(3);
  expect((await runClient(["report", "--check", "web:*", "--node", `127.0.0.1:${await freePort()}`])).code).toBe(6);
});
