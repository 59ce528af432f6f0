/** Searches at the edges of time ranges, record sizes and memory. */

import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { CLIENT_FILE, Processes, runClient } from "../../support/node-process.js";
import { environment } from "../../support/spawn-node.js";

const processes = new Processes();
afterAll(() => processes.close());
const logs = join(processes.directory, "logs");
mkdirSync(logs);

function write(name: string, lines: readonly string[]): string {
  const text = `${lines.join("\n")}\n`;
  writeFileSync(join(logs, name), name.endsWith(".gz") ? gzipSync(text) : text);
  return join(logs, name);
}

const record = (time: string, msg: string): string => JSON.stringify({ time, msg });
const isoAt = (second: number): string => new Date(Date.UTC(2026, 2, 2, 10, 0, second)).toISOString();

const MICROS = ["000099", "000100", "000999", "001000", "001499", "001500"].map((fraction) =>
  record(`2026-03-02T10:00:00.${fraction}Z`, "tick"),
);
const micros = write("micros.json", MICROS);

test("A time range is exact to the microsecond, locally and on a cluster", async () => {
  const { grpc } = await processes.node(["--logs", `web=${logs}`, "--threads", "1"]);
  const range = ["--since", "2026-03-02T10:00:00.0001Z", "--until", "1772445600.0015"];
  for (const input of [[micros], ["web:micros.json", "--node", grpc]]) {
    expect((await runClient(["search", "tick", ...input, ...range])).stdout).toBe(`${MICROS.slice(1, 5).join("\n")}\n`);
    expect((await runClient(["query", "SELECT count(*) AS n", ...input, ...range])).stdout).toBe('{"n":4}\n');
  }
  const { stdout } = await runClient(["patterns", micros, ...range, "--output", "json"]);
  expect(stdout).toMatch(/"lines": ?4\b/);
});

test.each([
  [
    ["--since", "2026-03-02 11:00", "--tz", "UTC"],
    "since 2026-03-02 11:00:00 UTC; the logs that were read go from 2026-03-02 10:00:00 to 2026-03-02 10:00:00 UTC",
  ],
  [
    ["--until", "2026-03-02 04:30", "--tz", "America/New_York"],
    "before 2026-03-02 04:30:00 America/New_York; the logs that were read go from 2026-03-02 05:00:00",
  ],
  [["--since", "2026-03-02 05:00"], undefined],
])("Only an empty time range is explained: %j", async (range, note) => {
  const { code, stderr } = await runClient(["search", "absent", micros, ...range], { TZ: "America/New_York" });
  expect([code, stderr.includes(`there are no records ${note ?? ""}`)], stderr).toEqual([0, note !== undefined]);
});

test.each([
  ["colors.log", 150],
  ["colors.log.gz", 150],
  ["more-colors.log", 400],
])("Context in %s continues after a line with %i colored words", async (name, words) => {
  const messages = ["first", `needle${"\x1b[38;5;196mx\x1b[0m".repeat(words)}`, "one", "two", "three", "last"];
  const path = write(
    name,
    messages.map((message, second) => `${isoAt(second)} INFO ${message}`),
  );
  const { stdout } = await runClient(["search", "needle OR last", path, "-A", "3"]);
  expect(stdout.match(/ INFO [a-w]+/g)).toEqual(["needle", ...messages.slice(2)].map((word) => ` INFO ${word}`));
});

test.each([
  ["long lines", 400, (index: number) => record(isoAt(index), `needle ${"abcdefg ".repeat(25_000)}`)],
  [
    "matches without a timestamp",
    600_000,
    (index: number) => (index % 2 === 0 || index < 2000 ? record(isoAt(index), "hello") : `a needle ${index}`),
  ],
])("A search of %s needs only a small heap", { timeout: 240_000 }, (_, length, lineOf) => {
  const lines = Array.from({ length }, (_, index) => lineOf(index));
  const path = write("large.json", lines);
  const matches = lines.filter((line) => line.includes("needle"));
  for (const limit of [undefined, 3]) {
    const flags = [CLIENT_FILE, "search", "needle", path, "--memory", "128MiB", ...(limit ? ["-n", `${limit}`] : [])];
    const options = { env: environment(), encoding: "utf8", maxBuffer: 2 ** 28 } as const;
    const { stdout, stderr } = spawnSync(process.execPath, ["--max-old-space-size=64", ...flags], options);
    expect(stdout === `${matches.slice(-(limit ?? length)).join("\n")}\n`, stderr).toBe(true);
  }
});
