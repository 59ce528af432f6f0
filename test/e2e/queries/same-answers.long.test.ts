import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../support/logs/generator/log-generator.js";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const BYTES_PER_FILE = 5_000_000;
/** A rotated set: two compressed files, one of them with two gzip members, and the active log. */
const FILES = ["a.log", "a.log.1.gz", "a.log.2.gz"] as const;

/** Not at a line boundary, since a member may end anywhere. */
const MEMBER_BYTES = 1_234_567;

const CONTENT_OF: Readonly<Record<(typeof FILES)[number], (text: Buffer) => Buffer>> = {
  "a.log": (text) => text,
  "a.log.1.gz": (text) => gzipSync(text),
  "a.log.2.gz": (text) =>
    Buffer.concat([gzipSync(text.subarray(0, MEMBER_BYTES)), gzipSync(text.subarray(MEMBER_BYTES))]),
};

/** Written in India's time zone. */
const ZONED = "zoned.log";

const QUERIES = [
  "SELECT status, count(*), sum(bytes), avg(bytes), min(url), max(time) {from} GROUP BY status",
  "SELECT url, count(*) AS hits {from} GROUP BY url ORDER BY hits DESC LIMIT 20",
  `SELECT date_trunc('hour', time) AS hour, approx_quantile(bytes, 0.99), median(bytes), stddev(bytes), count(DISTINCT remote_addr),
     approx_count_distinct(url) {from} GROUP BY hour`,
  "SELECT time, url, status {from} WHERE status >= 500 LIMIT 50",
  "SELECT * {from} ORDER BY bytes DESC, time, url, remote_addr LIMIT 10",
  "SELECT regexp_extract(user_agent, '([A-Za-z]+)/', 1) AS name, count(*) {from} GROUP BY name",
  "SELECT url_path(url) AS path, ua_browser(user_agent) AS browser, count(*) AS hits {from} GROUP BY 1, 2 ORDER BY hits DESC LIMIT 30",
  "SELECT count(*) {from} WHERE url LIKE '%no such thing%'",
] as const;

const processes = new Processes();
const logs = join(processes.directory, "logs");
let nodes: readonly NodeProcess[] = [];

beforeAll(async () => {
  mkdirSync(logs);
  for (const [index, file] of FILES.entries()) {
    const options = { ...DEFAULT_LOG_OPTIONS, seed: index + 1, length: { bytes: BYTES_PER_FILE } };
    const text = Buffer.concat([...generateLog(options)].map((block) => Buffer.from(block)));
    writeFileSync(join(logs, file), CONTENT_OF[file](text));
    if (index === 0)
      writeFileSync(join(logs, ZONED), text.subarray(0, 500_000).toString().replaceAll("+0000", "+0530"));
  }
  // Its last line is unterminated, and a node skips such a line while the file may still be written.
  const anHourAgo = new Date(Date.now() - 3_600_000);
  utimesSync(join(logs, ZONED), anHourAgo, anHourAgo);
  const flags = ["--shared-logs", `web=${logs}`, "--threads", "1"];
  const first = await processes.node(flags);
  const others = [
    await processes.node([...flags, "--join", first.listen]),
    await processes.node([...flags, "--join", first.listen]),
  ];
  nodes = [first, ...others];
  await eventually(async () => {
    const seen = await runClient(["members", "--node", first.grpc, "--output", "json"]);
    const members = JSON.parse(seen.stdout || "[]") as readonly { readonly state: string }[];
    return members.filter(({ state }) => state === "alive").length === nodes.length ? { found: true, seen } : { seen };
  });
});
afterAll(() => processes.close());

describe("A query gives byte-identical results on three nodes and locally", () => {
  test.each(QUERIES)("%s", async (query) => {
    const node = nodes[QUERIES.indexOf(query) % nodes.length];
    const local = await runClient([
      "query",
      query.replace("{from}", "FROM logs"),
      ...FILES.map((file) => join(logs, file)),
      "--output",
      "json",
    ]);
    const cluster = await runClient([
      "query",
      query.replace("{from}", "FROM 'web:a.log*'"),
      "--node",
      node?.grpc ?? "",
      "--output",
      "json",
    ]);
    expect(local.code).toBe(0);
    expect(local.stdout.length).toBeGreaterThan(2);
    expect(cluster).toMatchObject({ code: 0, stdout: local.stdout });
  });
});

test.each(["Europe/Berlin", "-03:30", "log"])("Days and times are the same with --tz %s", async (zone) => {
  const query = "SELECT date_trunc('day', time) AS day, count(*), max(time), min(hour(time)) {from} GROUP BY day";
  const flags = ["--tz", zone, "--output", "json"];
  const path = join(logs, ZONED);
  const local = await runClient(["query", query.replace("{from}", `FROM '${path}'`), ...flags]);
  expect(local.code).toBe(0);
  expect(local.stdout).toContain(zone === "log" ? "+05:30" : zone === "-03:30" ? zone : "+01:00");
  for (const { grpc } of nodes) {
    const sql = query.replace("{from}", `FROM 'web:${ZONED}'`);
    expect(await runClient(["query", sql, "--node", grpc, ...flags])).toMatchObject({
      code: 0,
      stdout: local.stdout,
    });
  }
});
