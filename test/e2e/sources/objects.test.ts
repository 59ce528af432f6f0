import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, onTestFinished, test } from "vitest";
import { startConsole } from "../../support/console-process.js";
import { CLIENT_FILE, type Finished, runClient } from "../../support/node-process.js";
import {
  accessLog,
  LARGE,
  LARGE_LINES,
  logmr,
  MIXED,
  processes,
  rows,
  SUM,
  server,
  sumOf,
} from "../../support/servers/object-fixture.js";
import { awsEnvironment, sendError } from "../../support/servers/object-server.js";

describe("A local query", () => {
  test("reads every kind of object under a prefix, across pages, and downloads a small one once", async () => {
    server.pageSize = 3;
    expect(await rows(SUM, "s3://logs/mixed")).toEqual(sumOf(...MIXED));
    expect(server.downloads.filter((name) => name.endsWith("small.gz"))).toHaveLength(1);
  });

  test("downloads adjacent chunks in requests that end at multiples of 8 MiB", async () => {
    server.put("logs/long.log", LARGE.repeat(3));
    expect(await rows(SUM, "s3://logs/long.log", "--threads", "1")).toEqual(
      sumOf(LARGE_LINES, LARGE_LINES, LARGE_LINES),
    );
    const ranges = server.requests.map(({ headers }) => headers.range);
    expect(ranges).toContain(`bytes=${2 ** 24}-${3 * 2 ** 23 - 1}`);
    server.delete("logs/long.log");
  });

  test("matches globs, names the object in _file, and converts CloudTrail's documents", async () => {
    server.put("logs/trail/a.json.gz", gzipSync(JSON.stringify({ Records: [{ eventName: "a" }, { eventName: "b" }] })));
    expect(await rows("SELECT _file, count(eventName) AS n FROM 's3://logs/tr*/*.gz' GROUP BY 1")).toEqual([
      { _file: "s3://logs/trail/a.json.gz", n: 2 },
    ]);
  });

  test("skips the date partitions outside its time range, and says so", async () => {
    server.pageSize = 1;
    const { stdout, stderr } = await logmr(
      "query",
      SUM,
      "s3://logs/AWSLogs/",
      "--since",
      "2026-03-09",
      "--until",
      "2026-03-11",
    );
    expect([JSON.parse(stdout)]).toEqual(sumOf(5, 5, 5));
    expect(stderr).toContain("Skipped 2 date partitions outside the time range: AWSLogs/1/alb/2026/03/02/, AWSLogs/1");
    expect(server.downloads.map((name) => name.slice(-7)).sort()).toEqual(["10/1.gz", "10/2.gz", "10/3.gz"]);
    expect(server.requests.length - server.downloads.length).toBeLessThan(9);
    expect(await rows(SUM, "s3://logs/AWSLogs/", "--since", "2027-01-01")).toEqual([{ n: 0, total: null }]);
  });

  test("explains its downloads after sampling one object", async () => {
    const steps = await rows(SUM, "s3://logs/AWSLogs/", "--explain");
    expect(steps).toContainEqual({ step: "download", detail: expect.stringMatching(/KiB in 9 requests/) });
    expect(server.downloads).toHaveLength(1);
  });

  test("searches with context, and refuses to follow", async () => {
    const found = await logmr("search", "bytes:77777", "-B", "1", "s3://logs/mixed/large.log", "--output", "ndjson");
    const raws = found.stdout.split("\n", 2).map((line) => JSON.parse(line).raw);
    expect(raws).toEqual(LARGE.split("\n").slice(77_776, 77_778));
    expect(await logmr("tail", "s3://logs/mixed/")).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("cannot be followed"),
    });
  });

  test.each([
    ["s3://logs/absent.log", 3, "404 NoSuchKey"],
    ["s3://logs/mixed/lar", 3, "To read the keys that start with this text, append *"],
    ["s3://logs/*.absent", 3, "matches no object"],
    ["s3://key:hunter2/x@logs/a.log", 2, '"s3://logs/a.log" must not contain credentials'],
  ])("refuses %s", async (input, code, message) => {
    expect(await logmr("query", SUM, input)).toMatchObject({ code, stderr: expect.stringContaining(message) });
  });
});

describe("A faulty server", () => {
  const LARGE_OBJECTS = ["s3://logs/mixed/large.log", "s3://logs/mixed/large-stored.gz"];
  const isLate = (range = ""): boolean => /^bytes=[4-9]\d{6}-/.test(range) && !/^bytes=4[6-9]/.test(range);

  test("that throttles, fails and drops connections gives the right answer", async () => {
    const seen = new Set<string>();
    server.intercept = ({ url, headers }, response) => {
      if (seen.has(`${url} ${headers.range}`)) return false;
      seen.add(`${url} ${headers.range}`);
      if (seen.size % 4 === 0) return sendError(response, 503, "SlowDown");
      if (seen.size % 4 === 1) return sendError(response, 500, "InternalError");
      if (seen.size % 4 === 2) response.destroy();
      else {
        const end = (body: Buffer | string): unknown => response.write(body.slice(0, 10), () => response.destroy());
        Object.assign(response, { end });
      }
      return response.destroyed;
    };
    expect(await rows(SUM, "s3://logs/mixed/")).toEqual(sumOf(...MIXED));
  });

  test("that keeps failing gives an error that names the object", async () => {
    server.intercept = ({ name }, response) =>
      name?.endsWith("20/2.gz") === true && sendError(response, 500, "InternalError");
    expect(await logmr("query", SUM, "s3://logs/AWSLogs/")).toMatchObject({
      code: 3,
      stdout: "",
      stderr: expect.stringMatching(
        /"s3:.*20\/2.gz": 127\.0\.0\.1:\d+ responded with 500 InternalError, in the last of 8 attempts/,
      ),
    });
  });

  test.each([
    ["replaced", "large.log", false],
    ["replaced", "large-stored.gz", true],
    ["deleted", "large.log", false],
  ])("fails the read of an object that is %s: %s", async (change, file, ignoresIfMatch) => {
    const name = `logs/changing/${file}`;
    const encode = (text: string): Buffer | string => (file.endsWith(".gz") ? gzipSync(text, { level: 0 }) : text);
    server.put(name, encode(LARGE));
    const replacement = encode(LARGE.replace("200", "500"));
    server.intercept = ({ headers }) => {
      if (ignoresIfMatch) delete headers["if-match"];
      if (isLate(headers.range) && change === "deleted") server.delete(name);
      else if (isLate(headers.range)) server.put(name, replacement);
      return false;
    };
    expect(await logmr("query", SUM, `s3://${name}`)).toMatchObject({
      code: 3,
      stdout: "",
      stderr: expect.stringContaining(`Cannot read "s3://${name}": it was ${change} while it was being read`),
    });
  });

  test("that presents a prefix as an empty object and cannot list it gives an error or a note", async () => {
    server.put("logs/marker", "");
    server.intercept = ({ name }, response) => name === undefined && sendError(response, 400, "InvalidRequest");
    expect(await logmr("query", "SELECT count(*)", "s3://logs/marker")).toMatchObject({
      code: 3,
      stdout: "",
      stderr: expect.stringContaining("400 InvalidRequest"),
    });
    const denial = "User: reader is not authorized to perform: kms:Decrypt on resource: key/1";
    server.intercept = ({ name }, response) => name !== undefined && sendError(response, 403, "AccessDenied", denial);
    expect((await logmr("query", "SELECT count(*)", "s3://logs/marker")).stderr).toContain(
      "need kms:Decrypt on the KMS key",
    );
    server.intercept = ({ name }, response) => name === undefined && sendError(response, 403, "AccessDenied");
    expect(await logmr("query", "SELECT count(*)", "s3://logs/marker")).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("If it is a prefix, the credentials need s3:ListBucket"),
    });
  });

  test("that ignores ranges gives the right answer", async () => {
    server.intercept = ({ headers }) => !delete headers.range;
    expect(await rows(SUM, ...LARGE_OBJECTS)).toEqual(sumOf(LARGE_LINES, LARGE_LINES));
  });

  test("gets requests for the region that it names, and new credentials after the old ones expire", async () => {
    const credentials = join(processes.directory, "credentials");
    const save = (key: string): void =>
      writeFileSync(credentials, `[ops]\naws_access_key_id=${key}\naws_secret_access_key=s\n`);
    save("old");
    let isRenewed = false;
    server.intercept = ({ name, headers: { authorization = "" } }, response) => {
      if (!authorization.includes("/eu-west-1/s3/")) {
        return sendError(response.setHeader("x-amz-bucket-region", "eu-west-1"), 301, "PermanentRedirect");
      }
      if (name === undefined || authorization.includes("Credential=new/")) return false;
      if (!isRenewed) save("new");
      isRenewed = true;
      return sendError(response, 400, "ExpiredToken");
    };
    const variables = { ...awsEnvironment(server.url), AWS_SHARED_CREDENTIALS_FILE: credentials, AWS_PROFILE: "ops" };
    const { stdout, stderr } = await runClient(["query", "SELECT count(*) AS n", "s3://logs/AWSLogs/"], variables);
    expect({ stdout, stderr }).toEqual({ stdout: '{"n":45}\n', stderr: "" });
  });

  test("is read without credentials if it is public, and says how to set them otherwise", async () => {
    const query = (input: string): Promise<Finished> => runClient(["query", SUM, input], awsEnvironment(server.url));
    server.intercept = ({ name }, response) =>
      name !== "logs/mixed-secret.log" && sendError(response, 403, "AccessDenied");
    expect([JSON.parse((await query("s3://logs/mixed-secret.log")).stdout)]).toEqual(sumOf(9));
    expect(await query("s3://logs/mixed/")).toMatchObject({
      code: 3,
      stderr: expect.stringContaining("set AWS_PROFILE"),
    });
    expect(server.requests.filter(({ headers }) => headers.authorization !== undefined)).toEqual([]);
  });
});

describe("An HTTP URL", () => {
  test("is read through a redirect, also without a length, and with a Content-Encoding", async () => {
    server.intercept = ({ name }, response) => {
      if (name === "moved") response.writeHead(302, { location: "/logs/mixed/large.log" }).end();
      if (name === "stream") response.writeHead(200, { "content-encoding": "gzip" }).end(gzipSync(accessLog(8)));
      return response.headersSent;
    };
    const inputs = ["moved", "stream?a", "stream?b", "logs/mixed/empty.log"].map((path) => `${server.url}/${path}`);
    expect(await rows(SUM, ...inputs)).toEqual(sumOf(LARGE_LINES, 8, 8));
  });

  test.each([
    ["logs/mixed/*.log", 3, "404 NoSuchKey. HTTP servers cannot be listed"],
    ["index/", 3, "it is a directory index"],
    ["index", 0, "is served as HTML"],
  ])("that is not a log gets a hint: %s", async (path, code, message) => {
    server.intercept = ({ url }, response) =>
      url.pathname.startsWith("/index") &&
      response.writeHead(200, { "content-type": "text/html" }).end("<html>\n").headersSent;
    const finished = await logmr("query", "SELECT count(*)", `${server.url}/${path}`);
    expect(finished).toMatchObject({ code, stderr: expect.stringContaining(message) });
  });

  test.each([
    [["query", "SELECT _file"], "dirty.log", 0],
    [["report", "--output", "html"], "dirty.log", 0],
    [["search", "curl"], "absent.log", 3],
    [["query", SUM, "--node", "127.0.0.1:1"], "dirty.log", 2],
  ])("keeps its password and query out of the output of %j", async (words, file, code) => {
    server.put("logs/dirty.log", `${accessLog(50)}garbage\n`);
    const finished = await logmr(...words, `${server.url.replace("//", "//ada:hunter2@")}/logs/${file}?sig=hunter3`);
    expect(finished.code).toBe(code);
    expect(finished.stdout + finished.stderr).toContain(`${file}?redacted-`);
    expect(finished.stdout + finished.stderr).not.toMatch(/hunter\d/);
    for (const { url, headers } of server.requests) {
      expect([url.search, headers.authorization]).toEqual(["?sig=hunter3", `Basic ${btoa("ada:hunter2")}`]);
    }
  });

  test.each(["SELECT 1 FROM URL WHERE", "SELECT absent FROM URL", "SELECT 1 FROM URL a JOIN URL b USING (absent)"])(
    "keeps its password and query out of the error in %s",
    async (sql) => {
      const url = `'${server.url.replace("//", "//ada:hunter2@")}/logs/mixed-secret.log?sig=hunter3'`;
      const { code, stderr } = await logmr("query", sql.replaceAll("URL", url));
      expect(code).toBe(2);
      expect(stderr).not.toMatch(/hunter/);
    },
  );
});

test("The console reads only the URLs that it was started with", async () => {
  const tokenFile = join(processes.directory, "token");
  const token = "t".repeat(32);
  writeFileSync(tokenFile, token, { mode: 0o600 });
  const signed = `${server.url}/logs/AWSLogs/1/alb/2026/03/02/1.gz?sig=hunter2`;
  const flags = ["ui", "s3://logs/mixed/deep/", signed, "--listen", "127.0.0.1:0", "--token-file", tokenFile];
  const { listen } = await processes.command(process.execPath, [CLIENT_FILE, ...flags], server.environment);
  const call = async (route: string, body: unknown): Promise<string> => {
    const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
    const request = { method: "POST", headers, body: JSON.stringify(body) };
    return await (await fetch(`http://${listen}/api/v1/${route}`, request)).text();
  };
  expect(await call("query", { sql: "SELECT 1000 + count(*)" })).toContain("1007");
  expect(await call("query", { sql: "SELECT 1000 + count(*) FROM 's3://logs/mixed/*/*.gz'" })).toContain("1002");
  for (const route of ["status", "sources"]) expect(await call(route, {})).toMatch(/^(?!.*hunter).*redacted/s);
  for (const url of ["s3://logs/mixed-secret.log", `${server.url}/logs/mixed-secret.log`]) {
    for (const sql of [`SELECT * FROM '${url}'`, `SELECT count(*) FROM logs JOIN '${url}' AS s USING (status)`]) {
      expect(await call("query", { sql })).toMatch(/^(?!.*hunter).*is not among the inputs/s);
    }
  }
  expect(server.requests.filter(({ url }) => url.href.includes("secret"))).toEqual([]);
});

test("Objects and archives are read only for their own side of a JOIN", async () => {
  const side = (name: string): string => `'s3://logs/mixed/${name}'`;
  const sql = `SELECT count(*) AS n FROM ${side("deep/small.gz")} AS a JOIN ${side("packed.tar.gz")} AS b USING (bytes)
    JOIN ${side("utf16.log")} AS c USING (bytes)`;
  expect(await rows(sql)).toEqual([{ n: 2 }]);
});

test("The console skips date partitions, also for one record", async () => {
  server.put("logs/AWSLogs/1/alb/2026/03/20/late.gz", gzipSync(accessLog(1, "02")));
  onTestFinished(() => server.delete("logs/AWSLogs/1/alb/2026/03/20/late.gz"));
  const ui = await startConsole(processes, ["s3://logs/AWSLogs/"], server.environment);
  const daysReadBy = async (route: string, body: object): Promise<readonly string[]> => {
    server.reset();
    expect(await (await ui.call(`explore/${route}`, body)).text()).toContain("/Mar/2026:10:00:00");
    return [...new Set(server.downloads.map((name) => name.split("/")[6] ?? ""))].sort();
  };
  expect(await daysReadBy("search", { since: "2026-03-09", until: "2026-03-11" })).toEqual(["10"]);
  // The logs ended long ago, so the range moves back to their end.
  expect(await daysReadBy("search", { since: "1h" })).toContain("20");
  const record = { file: "s3://logs/AWSLogs/1/alb/2026/03/10/1.gz", offset: 0 };
  const timeMs = Date.parse("2026-03-10T10:00Z");
  for (const route of ["record", "context"]) expect(await daysReadBy(route, { ...record, timeMs })).toEqual(["10"]);
  expect(await daysReadBy("record", record)).toEqual(["02", "10", "20"]);
  const late = {
    file: "s3://logs/AWSLogs/1/alb/2026/03/20/late.gz",
    offset: 0,
    timeMs: Date.parse("2026-03-02T10:00Z"),
  };
  expect(await daysReadBy("record", late)).toContain("20");
  await ui.stop();
});
