/** Small files and queries that expand enormously are refused or answered quickly, locally and on a node. */

import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { builtFile } from "../../../src/base/package-root.js";
import { type NodeProcess, Processes } from "../../support/node-process.js";

const MIB = 2 ** 20;
const LINE = '10.0.0.1 - - [10/Oct/2024:13:55:36 +0000] "GET /a/b HTTP/1.1" 200 7 "-" "agent"\n';
const BY_STATUS = "SELECT status, count(*) AS n FROM logs GROUP BY status";

const processes = new Processes();
const logs = join(processes.directory, "logs");
let node: NodeProcess;
beforeAll(async () => {
  mkdirSync(logs);
  node = await processes.node(["--logs", `app=${logs}`, "--threads", "1", "--memory", "64MiB"]);
});
afterAll(() => processes.close());

interface Outcome {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

function logmr(args: readonly string[], input?: Uint8Array): Outcome {
  const command = [builtFile("bin/logmr.js"), "query", ...args, "--output", "ndjson"];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, {
    encoding: "utf8",
    input,
    timeout: 100_000,
  });
  return { code: status, stdout: stdout.trim(), stderr };
}

function write(name: string, content: string | Uint8Array): string {
  writeFileSync(join(logs, name), content);
  return name;
}

const isMissing = (tool: string): boolean => spawnSync(tool, ["--help"]).error !== undefined;
const compress = (tool: string, input: string | Uint8Array, ...flags: readonly string[]): Buffer =>
  tool === "gzip" ? gzipSync(input, { level: 1 }) : spawnSync(tool, ["-c", ...flags], { input }).stdout;
const repeated = (bytes: Uint8Array, count: number): Buffer =>
  Buffer.concat(Array.from({ length: count }, () => bytes));
const refusal = (code: number, message: string) => ({ code, stdout: "", stderr: expect.stringContaining(message) });

const PLACES = [
  {
    place: "locally",
    inputCode: 3,
    query: (sql: string, file: string): Outcome => logmr([sql, join(logs, file), "--memory", "64MiB"]),
  },
  {
    place: "on a node",
    inputCode: 5,
    query: (sql: string, file: string): Outcome =>
      logmr([sql.replaceAll("FROM logs", `FROM 'app:${file}'`), "--node", node.grpc]),
  },
];

describe.each(PLACES)("$place", ({ query, inputCode }) => {
  for (const tool of ["gzip", "zstd", "xz", "bzip2"]) {
    describe.skipIf(tool !== "gzip" && isMissing(tool))(`${tool} (needs the ${tool} command)`, () => {
      it("refuses gigabytes of newlines", () => {
        const file = write(`newlines.${tool}`, repeated(compress(tool, "\n".repeat(4 * MIB)), 500));
        expect(query("SELECT count(*) FROM logs", file)).toEqual(refusal(inputCode, "nearly empty lines"));
      });

      it("reads a log that starts with a hole", () => {
        const hole = repeated(compress(tool, Buffer.alloc(4 * MIB)), 20);
        const file = write(`hole.${tool}`, Buffer.concat([hole, compress(tool, LINE.repeat(3))]));
        expect(query(BY_STATUS, file)).toMatchObject({ code: 0, stdout: '{"status":200,"n":3}' });
      });
    });
  }

  it("refuses a line that would not fit in memory", () => {
    const file = write("line.gz", Buffer.concat([gzipSync(LINE), repeated(gzipSync("a".repeat(4 * MIB)), 40)]));
    expect(query("SELECT count(*) FROM logs", file)).toEqual(refusal(inputCode, "has a line longer than 120 MiB"));
  });

  describe.skipIf(isMissing("zstd"))("zstd (needs the zstd command)", () => {
    it("refuses gigabytes of NUL bytes", () => {
      const file = write("zeros.zst", repeated(compress("zstd", Buffer.alloc(16 * MIB)), 1200));
      expect(query("SELECT count(*) FROM logs", file).stderr).toContain("1 GiB without line breaks");
    });

    it("reads a log of identical lines", () => {
      const file = write("same.zst", compress("zstd", LINE.repeat(1_000_000)));
      expect(query(BY_STATUS, file)).toMatchObject({ code: 0, stdout: '{"status":200,"n":1000000}' });
    });

    it("refuses a window that outgrows --memory, but not in a small file", () => {
      const [large = "", small = ""] = [1_000_000, 3].map((lines) =>
        write(`window-${lines}.zst`, compress("zstd", LINE.repeat(lines), "--long=27")),
      );
      expect(query(BY_STATUS, large)).toEqual(refusal(inputCode, "needs 128 MiB to decompress"));
      expect(query(BY_STATUS, small)).toMatchObject({ code: 0, stdout: '{"status":200,"n":3}' });
    });
  });

  it("replaces all matches of an ambiguous pattern in a line of 1 MiB", () => {
    const sql = "SELECT regexp_replace(_raw, 'a*b|a', 'x', 'g') = repeat('x', 1048576) AS same FROM logs";
    expect(query(sql, write("run.log", `${"a".repeat(MIB)}\n`))).toMatchObject({ code: 0, stdout: '{"same":true}' });
  });

  it("refuses CTEs that double their rows", () => {
    const ctes = Array.from({ length: 30 }, (_, n) => `c${n + 1} AS (FROM c${n} UNION ALL FROM c${n})`);
    const sql = `WITH c0 AS (SELECT * FROM logs), ${ctes.join(", ")} SELECT count(*) FROM c30`;
    expect(query(sql, write("short.log", LINE))).toEqual(refusal(2, "expands to 512 SELECTs"));
  });

  it.each([
    ["length(_raw)", "_raw", "10"],
    ["strlen(_raw)", "_raw", "23"],
    ["1 / (length(_raw) * 0 * -0.5) > 0", "length(_raw) * 0 * -0.5", "true"],
  ])("computes %s equally before and after grouping", (expression, key, value) => {
    // The valid characters keep the file from being read as Windows-1252.
    const file = write(
      "invalid.log",
      Buffer.concat([Buffer.from("\x80\x80a\xc0\xaf", "latin1"), Buffer.from("ééééé\n")]),
    );
    const results = [`max(${expression}) AS v FROM logs`, `${expression} AS v FROM logs GROUP BY ${key}`];
    expect(results.map((sql) => query(`SELECT ${sql}`, file).stdout)).toEqual([`{"v":${value}}`, `{"v":${value}}`]);
  });
});

it("skips a hole at the start of standard input", () => {
  const input = Buffer.concat([Buffer.alloc(3 * MIB), Buffer.from(LINE)]);
  expect(logmr([BY_STATUS, "-"], input)).toMatchObject({ code: 0, stdout: '{"status":200,"n":1}' });
});

it("refuses an endless line on standard input", () => {
  expect(logmr(["SELECT count(*)", "-"], Buffer.alloc(125 * MIB, "a"))).toEqual(refusal(3, "longer than 120 MiB"));
});

it.skipIf(isMissing("tar"))("refuses a bomb in an archive (needs the tar command)", () => {
  const header = spawnSync("tar", ["-c", "-C", logs, write("member.log", LINE)]).stdout.subarray(0, 512);
  const file = write("bomb.tar.gz", Buffer.concat([gzipSync(header), repeated(gzipSync("\n".repeat(4 * MIB)), 100)]));
  expect(logmr(["SELECT count(*)", join(logs, file)])).toEqual(refusal(3, "decompression bomb"));
});

it.each(["replace(@, '/', '////')", "regexp_replace(@, '.+', '\\0\\0\\0\\0')", "repeat(@, 4)"])(
  "refuses a string that nested calls of %s keep multiplying",
  (call) => {
    const nested = Array.from({ length: 20 }).reduce((inner: string) => call.replace("@", inner), "url");
    const file = join(logs, write("short.log", LINE));
    expect(logmr([`SELECT max(length(${nested}))`, file])).toEqual(refusal(2, "is longer than 64 MiB"));
  },
);
