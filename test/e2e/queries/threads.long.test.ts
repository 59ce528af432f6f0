/** On a log large enough for helper threads, the number of threads never affects the result. */

import { execFileSync } from "node:child_process";
import { closeSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { builtFile, packageRoot } from "../../../src/base/package-root.js";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("threads");
const file = join(directory, "access.log");
afterAll(() => removeDirectory(directory));

/** Threads take 4 MiB chunks, and a second thread is used from 96 MiB. */
const BLOCKS = 120;

function block(random: SeededRandom): string {
  let text = "";
  while (text.length < 1024 * 1024) {
    const bytes = random.chance(0.1) ? "-" : random.below(1 << 20);
    const tail = random.chance(0.01) ? "" : ` "-" "agent ${random.below(50)}"`;
    const time = `10/Oct/2000:13:${10 + random.below(50)}:${10 + random.below(50)} +0000`;
    text += random.chance(0.01)
      ? "no access log\n"
      : `10.0.${random.below(256)}.${random.below(256)} - - [${time}] "GET /${random.below(5000)} HTTP/1.1" ${200 + random.below(5)} ${bytes}${tail}\n`;
  }
  return text;
}

beforeAll(() => {
  const random = new SeededRandom(7);
  const blocks = Array.from({ length: 16 }, () => block(random));
  const descriptor = openSync(file, "w");
  for (let index = 0; index < BLOCKS; index += 1) writeSync(descriptor, blocks[random.below(blocks.length)] ?? "");
  closeSync(descriptor);
});

function output(sql: string, threads: number, nodeOptions = ""): string {
  const args = ["query", sql, file, "--output", "json", "--threads", String(threads), "--quiet"];
  return execFileSync(process.execPath, [builtFile("bin/logmr.js"), ...args], {
    encoding: "utf8",
    env: { ...process.env, NODE_OPTIONS: nodeOptions },
    maxBuffer: 256 * 1024 * 1024,
  });
}

/** Enough groups for a parallel merge, with a small LIMIT. */
const MANY_GROUPS =
  "SELECT remote_addr, url, sum(bytes), count(*) AS hits, max(time) FROM logs GROUP BY remote_addr, url, bytes";

describe("one, two and five threads give the same bytes", () => {
  it.each([
    "SELECT status, count(*), sum(bytes), avg(bytes), min(time), max(url) FROM logs GROUP BY status",
    "SELECT url, count(*) AS n, sum(bytes) FROM logs GROUP BY url ORDER BY n DESC LIMIT 100",
    `${MANY_GROUPS} HAVING sum(bytes) > 1000000 ORDER BY remote_addr DESC, sum(bytes), url LIMIT 50 OFFSET 7`,
    `${MANY_GROUPS} ORDER BY 3 DESC NULLS LAST, 4 DESC, url, remote_addr LIMIT 100`,
    "SELECT status, count(DISTINCT remote_addr), approx_count_distinct(url), stddev(bytes), median(bytes) FROM logs GROUP BY 1",
    "SELECT user_agent, first(url), last(url), any_value(bytes), mode(url), p99(bytes), sum(bytes::double / 3) FROM logs GROUP BY 1",
    "SELECT histogram(status), quantile(bytes, 0.9), count(*) FILTER (WHERE bytes IS NULL) FROM logs",
    "SELECT * FROM logs WHERE bytes % 1000 = 7 ORDER BY bytes DESC, url LIMIT 50",
    "SELECT _raw FROM logs WHERE status = 204 LIMIT 20 OFFSET 5",
    "SELECT count(*) FROM unparsed()",
    `SELECT url, count(*), sum(hits), count(DISTINCT remote_addr), max(url) FROM (${MANY_GROUPS}) AS pairs GROUP BY url ORDER BY 2 DESC, url`,
    "SELECT place % 5, sum(step), count(*) FROM (SELECT bytes - lag(bytes) OVER w AS step, row_number() OVER w AS place FROM logs WINDOW w AS (PARTITION BY remote_addr ORDER BY bytes)) AS steps GROUP BY 1",
    `SELECT hits, count(*) FROM (${MANY_GROUPS} HAVING sum(bytes) % 3 = 1) AS pairs GROUP BY hits ORDER BY row_number() OVER (ORDER BY hits)`,
  ])("for %s", (sql) => {
    const alone = output(sql, 1);
    expect(alone.length).toBeGreaterThan(10);
    expect(output(sql, 2)).toBe(alone);
    expect(output(sql, 5)).toBe(alone);
  });
});

it.each([
  `${MANY_GROUPS} ORDER BY 3 DESC NULLS LAST, 4 DESC, url, remote_addr LIMIT 10`,
  `SELECT count(*) FROM (${MANY_GROUPS}) AS pairs`,
  "SELECT sum(step) FROM (SELECT bytes - lag(bytes) OVER (PARTITION BY url ORDER BY bytes) AS step FROM logs) AS steps",
])("gives the same bytes when a thread dies while it merges, for %s", (sql) => {
  const deadly = `--require ${join(packageRoot(), "test/faults/deadly-merges.cjs")}`;
  expect(output(sql, 3, deadly)).toBe(output(sql, 1));
});
