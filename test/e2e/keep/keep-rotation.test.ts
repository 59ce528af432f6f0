/** Real rotation, and the kinds of text whose end or format is not obvious. Each test has a directory of one source. */

import { execFileSync, spawnSync } from "node:child_process";
import { appendFileSync, mkdirSync, readdirSync, readlinkSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { KeepCluster, numberedLines, QUICKLY } from "../../support/clusters/keep-cluster.js";
import { TailProcess } from "../../support/clusters/tail-cluster.js";
import { eventually, until } from "../../support/polling.js";

const cluster = new KeepCluster();
beforeAll(async () => void (await cluster.start("a", ["--keep", "web=7d", ...QUICKLY])));
afterAll(() => cluster.close());

function at(path: string): string {
  mkdirSync(dirname(join(cluster.logs("a"), path)), { recursive: true });
  return join(cluster.logs("a"), path);
}

/** A busy machine can stall the node, which is a gap of its own. The node also refuses a query until it has copied removed logs. */
async function ask(
  glob: string,
  sql = "SELECT count(*) AS n",
  ...flags: readonly string[]
): Promise<{ rows: unknown; notes: string }> {
  const { code, stdout, stderr } = await eventually(async () => {
    const seen = await cluster.run("a", ["query", sql, `web:${glob}`, "--output", "json", ...flags]);
    const mustRetry = seen.code === 5 && seen.stderr.includes("it was removed, and is still being copied");
    return { ...(!mustRetry && { found: seen }), seen };
  });
  expect(code, stderr).toBe(0);
  return {
    rows: JSON.parse(stdout),
    notes: stderr.replace(/.*: files changed while the node was stopped or stalled\..*\n/, ""),
  };
}

test.skipIf(["logrotate", "xz", "zstd"].some((program) => spawnSync(program, ["--version"]).error))(
  "Every mode of logrotate counts each line once (skipped without logrotate, xz and zstd)",
  async () => {
    const codecs = [
      "",
      ...[
        ["gzip", ".gz"],
        ["xz", ".xz"],
        ["zstd", ".zst"],
      ].map(([program, suffix]) => `compress\ncompresscmd ${program}\ncompressoptions -1\ncompressext ${suffix}`),
    ];
    const logs = ["create", "nocreate", "renamecopy", "copytruncate"]
      .flatMap((mode) =>
        codecs.flatMap((codec) =>
          ["", "olddir old\ncreateolddir", "delaycompress", "dateext\ndateformat -%s"].map((extra) => [
            mode,
            codec,
            extra,
          ]),
        ),
      )
      .map((rules, index) => ({
        rules,
        path: at(`rotated/${rules[0]}/${index}/app.log`),
        lines: index % 3 === 0 ? 100 : 3,
      }));
    const configuration = join(cluster.directory, "logrotate.conf");
    writeFileSync(
      configuration,
      logs.map(({ path, rules }) => `${path} {\nrotate 2\n${rules.join("\n")}\n}\n`).join(""),
    );
    const sql = "SELECT count(*) AS n, count(DISTINCT n) AS different";
    let [count, rotatedAtMs] = [0, 0];
    for (let round = 0; round < 4; round += 1) {
      for (const { path, lines } of logs) {
        appendFileSync(path, numberedLines(count, count + lines));
        count += lines;
      }
      if (round !== 2) await cluster.poll("a");
      await until(() => Date.now() > rotatedAtMs + 1_000, Date.now);
      execFileSync("logrotate", ["--force", "--state", `${configuration}.state`, configuration]);
      rotatedAtMs = Date.now();
      expect((await ask("rotated/**", sql)).rows).toEqual([{ n: count, different: count }]);
    }
    rmSync(at("rotated"), { recursive: true });
    expect((await ask("rotated/**", sql)).rows).toEqual([{ n: count, different: count }]);
    expect((await ask("rotated/{create,nocreate,renamecopy}/**")).notes).toBe("");
  },
);

test.skipIf(spawnSync("logrotate", ["--version"]).error)(
  "The copies of logrotate's copy mode count once after they are removed (skipped without logrotate)",
  async () => {
    const logs = ["", "compress", "compress\ndelaycompress", "olddir old\ncreateolddir"].map((rules, index) => ({
      rules,
      path: at(`copied/${index}/app.log`),
    }));
    const configuration = join(cluster.directory, "copy.conf");
    writeFileSync(configuration, logs.map(({ path, rules }) => `${path} {\nrotate 2\ncopy\n${rules}\n}\n`).join(""));
    const sql = "SELECT count(*) AS n, count(DISTINCT n) AS different";
    let count = 0;
    for (let round = 0; round < 4; round += 1) {
      for (const { path } of logs) {
        appendFileSync(path, numberedLines(100_000 + count, 100_100 + count));
        count += 100;
      }
      await cluster.poll("a");
      execFileSync("logrotate", ["--force", "--state", `${configuration}.state`, configuration]);
      await cluster.poll("a");
    }
    const names = readdirSync(at("copied"), { recursive: true, encoding: "utf8" });
    for (const pattern of [/log\.\d/, /log$/]) {
      for (const name of names.filter((one) => pattern.test(one))) rmSync(at(`copied/${name}`));
      expect(await ask("copied/**", sql)).toEqual({ rows: [{ n: count, different: count }], notes: "" });
    }
  },
);

test("OTLP batches are kept as records, with time bounds and forget", async () => {
  const batch = (first: number): string => {
    const logRecords = Array.from({ length: 500 }, (_, n) => ({
      timeUnixNano: `${1772409600 + first + n}000000000`,
      body: { stringValue: `order ${first + n} ${"paid ".repeat(40)}` },
    }));
    return `${JSON.stringify({ resourceLogs: [{ resource: {}, scopeLogs: [{ logRecords }] }] })}\n`;
  };
  for (const half of [0, 10_000]) {
    for (let first = 0; first < 10_000; first += 500) appendFileSync(at("otel/logs.json"), batch(half + first));
    expect((await ask("otel/*")).rows).toEqual([{ n: half + 10_000 }]);
  }
  rmSync(at("otel/logs.json"));
  const { rows, notes } = await ask("otel/*", undefined, "--until", "2026-03-02T00:01:00Z", "--stats");
  expect([rows, Number(/"lines":\s*(\d+)/.exec(notes)?.[1]) < 10_000]).toEqual([[{ n: 60 }], true]);
  expect((await cluster.run("a", ["forget", '"order 4711 "', "web:otel/*", "--yes"])).code).toBe(0);
  expect(await ask("otel/*")).toEqual({ rows: [{ n: 19_999 }], notes: "" });
});

test("A log that changes its fields gives the same answers once it is removed", async () => {
  writeFileSync(
    at("iis/u.log"),
    `#Fields: date time c-ip sc-status\n${"2026-03-02 10:00:00 10.0.0.1 200\n".repeat(5_000)}`,
  );
  await cluster.poll("a");
  appendFileSync(at("iis/u.log"), `#Fields: sc-status time date\n${"500 11:00:00 2026-03-02\n".repeat(100)}`);
  await cluster.poll("a");
  rmSync(at("iis/u.log"));
  expect(
    (await ask("iis/*", "SELECT status, count(*) AS n GROUP BY 1", "--since", "2026-03-02T10:30:00Z")).rows,
  ).toEqual([{ status: 500, n: 100 }]);
});

test("An archive that is cut short costs only its last lines, and is named", async () => {
  writeFileSync(at("cut/app.log.1.gz"), gzipSync(numberedLines(0, 5_000)).subarray(0, -500));
  // Until the keeper has imported the archive, a query reads the file itself, and fails.
  await cluster.until("a", "SELECT count(*) > 0 AS kept FROM 'web:cut/*'", [{ kept: true }]);
  const sql = "SELECT count(*) BETWEEN 4500 AND 4999 AND count(*) = max(n) + 1 AS most";
  const expected = { rows: [{ most: true }], notes: expect.stringMatching(/app\.log\.1\.gz.*be decoded/) };
  expect(await ask("cut/*", sql)).toEqual(expected);
  rmSync(at("cut/app.log.1.gz"));
  expect(await ask("cut/*", sql)).toEqual({ ...expected, notes: expect.stringContaining("could not be decoded") });
});

test("An edit without timestamps shows the new version, and says how to read the earlier one", async () => {
  writeFileSync(at("job/out.log"), Array.from({ length: 50 }, (_, n) => `step ${n === 7 ? "secret" : n}\n`).join(""));
  await cluster.poll("a");
  execFileSync("sed", ["-i", "s/secret/hidden/", at("job/out.log")]);
  expect(await ask("job/*")).toEqual({ rows: [{ n: 50 }], notes: expect.stringContaining("'web:@kept/job/out.log*'") });
  expect((await cluster.run("a", ["search", "secret", "web:@kept/job/out.log*"])).stdout).toBe("step secret\n");
});

test("Neither tail nor the keeper takes preallocated space for text", async () => {
  const path = at("mapped/app.log");
  writeFileSync(path, numberedLines(0, 5));
  truncateSync(path, 2 ** 22);
  const tail = await cluster.adopt(new TailProcess([path, "-n", "0"])).started();
  for (const end of [10, 100]) {
    writeFileSync(path, numberedLines(0, end), { flag: "r+" });
    await tail.until(() => tail.lines.length >= end - 5);
  }
  expect([`${tail.lines.join("\n")}\n`, tail.gaps]).toEqual([numberedLines(5, 100), []]);
  await cluster.poll("a");
  rmSync(path);
  expect(await ask("mapped/*")).toEqual({ rows: [{ n: 100 }], notes: "" });
});

test.skipIf(process.platform !== "linux")("The node closes a deleted log that a query has read", async () => {
  writeFileSync(at("deleted/app.log"), numberedLines(0, 100));
  await ask("deleted/*");
  rmSync(at("deleted/app.log"));
  const descriptors = `/proc/${cluster.node("a").process.pid}/fd`;
  const isOpen = (name: string): boolean => {
    try {
      return readlinkSync(join(descriptors, name)).includes("deleted/app.log");
    } catch {
      return false;
    }
  };
  await until(
    () => !readdirSync(descriptors).some(isOpen),
    () => "the file is open",
  );
  expect((await ask("deleted/*")).rows).toEqual([{ n: 100 }]);
});
