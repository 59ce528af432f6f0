/** The HTTP API of `logmr ui` over local files. */

import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import { connect } from "node:net";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type RunningConsole, startConsole } from "../../support/console-process.js";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
const at = (name: string): string => join(processes.directory, name);
const line = (index: number): string =>
  `10.0.0.1 - - [10/Oct/2024:13:00:${String(index % 60).padStart(2, "0")} +0000] "GET /${index} HTTP/1.1" ${index % 4 === 0 ? 500 : 200} 7\n`;
let ui: RunningConsole;

const errorOf = async (response: Response): Promise<object> => ({
  status: response.status,
  ...((await response.json()) as { error: object }).error,
});
const childrenOf = (pid: number): readonly string[] =>
  readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ").filter(Boolean);

beforeAll(async () => {
  mkdirSync(at("logs"));
  writeFileSync(at("logs/access.log"), `${Array.from({ length: 40 }, (_, index) => line(index)).join("")}garbage\n`);
  writeFileSync(at("logs/.hidden.csv"), "status,name\n500,hidden\n");
  writeFileSync(at("names.csv"), "status,name\n500,broken\n200,fine\n");
  writeFileSync(at("secret.csv"), "status,name\n500,secret\n200,secret\n");
  writeFileSync(
    at("wide.log"),
    Array.from({ length: 100_000 }, (_, index) => line(index).replace("GET /", `GET /${"x".repeat(300)}`)).join(""),
  );
  ui = await startConsole(processes, [at("logs"), at("names.csv"), at("wide.log"), "--threads", "1"]);
});
afterAll(() => processes.close());

test("The lines around a record can be those of a machine that is only a directory", async () => {
  const position = { node: "logs", file: at("logs/access.log"), offset: 0, scope: "node", count: 2 };
  const [event = ""] = (await (await ui.call("explore/context", position)).text()).split("\n");
  const lines: { file: string }[] = JSON.parse(event).lines;
  expect(lines.map(({ file }) => file)).toEqual([position.file, position.file, position.file]);
});

describe("A query", () => {
  const sql = "SELECT status, count(*) AS hits, min(time) AS first GROUP BY 1 ORDER BY 1";

  test.each(["json", "ndjson", "csv"])("returns what logmr query prints as %s", async (output) => {
    const response = await ui.call("query", { sql, inputs: [at("logs")], output });
    expect(await response.text()).toBe((await runClient(["query", sql, at("logs"), "--output", output])).stdout);
    expect(response.headers.get("Logmr-Unparsed")).toBe("1");
  });

  test("follows the Accept header and the time range", async () => {
    const body = { sql: "SELECT count(*) AS n", inputs: [at("logs")], since: "2024-10-10T13:00:30Z" };
    expect(await (await ui.call("query", body, { headers: { Accept: "text/csv" } })).text()).toBe("n\r\n10\r\n");
  });

  test("may join and name the inputs of the console", async () => {
    const joined = `SELECT name, count(*) AS n FROM '${at("logs/acc*.log")}' JOIN '${at("names.csv")}' USING (status) GROUP BY 1 ORDER BY 1`;
    expect(await (await ui.call("query", { sql: joined })).json()).toEqual([
      { name: "broken", n: 10 },
      { name: "fine", n: 30 },
    ]);
  });

  test.each([
    `SELECT * FROM '${at("secret.csv")}'`,
    `SELECT * FROM '${at("absent.csv")}'`,
    `SELECT * FROM '${at("logs/../secret.csv")}'`,
    `SELECT * FROM '${at("logs/.hidden.csv")}'`,
    `SELECT * FROM '${at("s*.csv")}'`,
    `SELECT _raw FROM records('${at("secret.csv")}')`,
    `SELECT _raw FROM unparsed('${at("secret.csv")}')`,
    `SELECT name FROM logs JOIN '${at("secret.csv")}' USING (status)`,
    `SELECT count(*) FROM '${at("names.csv")}' WHERE status IN (SELECT status FROM '${at("secret.csv")}')`,
    `SELECT name FROM '${at("names.csv")}' UNION ALL SELECT name FROM '${at("secret.csv")}'`,
    "SELECT * FROM '-'",
    "SELECT * FROM 'web:access.log'",
  ])("reads no other input: %s", async (other) => {
    expect(await errorOf(await ui.call("query", { sql: other, allowIncomplete: true }))).toMatchObject({
      status: 403,
      code: "forbidden",
    });
  });

  test("reads no URL, and selects no other input", async () => {
    for (const body of [{ sql: `SELECT * FROM '${ui.url}'` }, { sql, inputs: [at("secret.csv")] }]) {
      expect(await errorOf(await ui.call("query", body))).toMatchObject({ status: 403, code: "forbidden" });
    }
  });

  test("with a wide glob reads only the matches that are inputs", async () => {
    const response = await ui.call("query", { sql: `SELECT DISTINCT _file FROM '${at("*.csv")}'` });
    expect(await response.json()).toEqual([{ _file: at("names.csv") }]);
  });

  test.each([
    [{ sql: "SELECT stauts", inputs: [at("logs")] }, /status/],
    [{}, /"sql" is required/],
    [{ sql: 1 }, /"sql" must be a string/],
    [{ sql, input: [] }, /unknown parameter "input"; use "inputs"/],
    [{ sql, output: "xml" }, /one of json, ndjson, csv/],
    [{ sql, since: "soon" }, /since/],
    [[sql], /must be a JSON object/],
  ])("with a mistake gets status 400: %j", async (body, message) => {
    expect(await errorOf(await ui.call("query", body))).toMatchObject({
      status: 400,
      message: expect.stringMatching(message),
    });
  });

  test.skipIf(process.platform !== "linux")(
    "that nobody reads blocks no other, and ends when its connection closes (Linux only)",
    async () => {
      const controller = new AbortController();
      const stalled = await ui.call(
        "query",
        { sql: "SELECT _raw", inputs: [at("wide.log")] },
        { signal: controller.signal },
      );
      expect(stalled.status).toBe(200);
      expect(await (await ui.call("query", { sql: "SELECT count(*) AS n", inputs: [at("logs")] })).json()).toEqual([
        { n: 40 },
      ]);
      const workers = childrenOf(ui.pid);
      controller.abort();
      await eventually(async () => ({
        found: workers.find((pid) => !childrenOf(ui.pid).includes(pid)),
        seen: workers,
      }));
    },
  );
});

test.skipIf(process.platform !== "linux")(
  "Pipelined requests end when their connection closes (Linux only)",
  async () => {
    const { url, token, pid } = await startConsole(processes, [at("logs")]);
    const [requests, maxIdleWorkers] = [6, 4];
    const workersUntil = (isDone: (count: number) => boolean): Promise<number> =>
      eventually(async () => {
        const seen = childrenOf(pid).length;
        return isDone(seen) ? { found: seen, seen } : { seen };
      });
    const { host, hostname, port } = new URL(url);
    const headers = `Host: ${host}\r\nAuthorization: Bearer ${token}\r\nContent-Length: 0`;
    const socket = connect(Number(port), hostname).resume();
    socket.write(`POST /api/v1/explore/tail HTTP/1.1\r\n${headers}\r\n\r\n`.repeat(requests));
    await workersUntil((count) => count > requests);
    socket.destroy();
    expect(await workersUntil((count) => count <= maxIdleWorkers)).toBeGreaterThan(0);
  },
);

test("A search returns the records of logmr search, page by page", async () => {
  const body = { text: "status:500", inputs: [at("logs")], limit: 6, output: "ndjson" };
  const newer = await ui.call("search", body);
  const older = await ui.call("search", { ...body, cursor: newer.headers.get("Logmr-Cursor") });
  const { stdout } = await runClient(["search", "status:500", at("logs"), "--output", "ndjson"]);
  expect((await older.text()) + (await newer.text())).toBe(stdout);
  expect(older.headers.has("Logmr-Cursor")).toBe(false);
});

test("A route with events reports a failure as its last event", async () => {
  const response = await ui.call("query/events", { sql: `SELECT * FROM '${at("secret.csv")}'` });
  expect(await response.json()).toMatchObject({ type: "error", code: "forbidden" });
});

test("The OpenAPI description has the parameters of each route", async () => {
  const { paths } = (await (await ui.call("openapi.json")).json()) as { paths: object };
  const schema = {
    required: ["sql"],
    properties: { sql: { type: "string" }, output: { enum: ["json", "ndjson", "csv"] } },
  };
  expect(paths).toMatchObject({
    "/api/v1/query": { post: { requestBody: { content: { "application/json": { schema } } } } },
    "/api/v1/status": { get: {} },
  });
});

describe("Access", () => {
  const statusWith = (
    headers: Readonly<Record<string, string>>,
    url = ui.url,
    ca?: Buffer,
  ): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      const send = ca === undefined ? httpRequest : httpsRequest;
      send(new URL("api/v1/status", url), { headers, ca, servername: "" }, (response) =>
        resolve(response.resume().statusCode),
      )
        .on("error", reject)
        .end();
    });

  test("needs the token on every route", async () => {
    const { paths } = (await (await ui.call("openapi.json")).json()) as { paths: object };
    for (const path of Object.keys(paths))
      expect((await fetch(new URL(path, ui.url), { method: "POST" })).status).toBe(401);
    expect(await statusWith({ Authorization: `Bearer ${ui.token}x` })).toBe(401);
  });

  test.each([
    [{}, 200],
    [{ Host: "localhost:9000", Origin: "http://localhost:9000" }, 200],
    [{ Origin: "https://other.example" }, 403],
    [{ Origin: "http://127.0.0.1:1" }, 403],
    [{ Origin: "null" }, 403],
    [{ Host: "other.example", Origin: "http://other.example" }, 403],
  ])("with the token and %j gets status %i", async (headers, status) => {
    expect(await statusWith({ Authorization: `Bearer ${ui.token}`, ...headers })).toBe(status);
  });

  test("the page forbids inline scripts, frames and HTML from strings", async () => {
    const policy = (await fetch(ui.url)).headers.get("Content-Security-Policy");
    expect(policy).toMatch(
      /^default-src 'none'; script-src 'self';.*frame-ancestors 'none'.*require-trusted-types-for/,
    );
  });

  test.skipIf(process.platform !== "linux")("the token is in no argument or variable (Linux only)", () => {
    const files = [ui.pid, ...childrenOf(ui.pid)].flatMap((pid) => [`/proc/${pid}/cmdline`, `/proc/${pid}/environ`]);
    expect(ui.token).toMatch(/^[0-9a-f]{48}$/);
    expect(files.filter((file) => readFileSync(file, "utf8").includes(ui.token))).toEqual([]);
  });

  const hasOpenSsl = spawnSync("openssl", ["version"]).status === 0;
  test.skipIf(!hasOpenSsl)(
    `a shared console has TLS, a token file and a public name${hasOpenSsl ? "" : " (needs openssl)"}`,
    async () => {
      const subject = ["-subj", "/CN=logs.example", "-addext", "subjectAltName=IP:127.0.0.1"];
      const newKey = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"];
      spawnSync("openssl", ["req", "-x509", ...newKey, ...subject, "-keyout", at("key.pem"), "-out", at("cert.pem")]);
      const tls = ["--tls-cert", at("cert.pem"), "--tls-key", at("key.pem")];
      const shared = await startConsole(processes, [
        at("logs"),
        ...tls,
        "--token-file",
        at("token"),
        "--url",
        "https://logs.example",
      ]);
      expect(shared.url).toBe("https://logs.example/");
      expect(statSync(at("token")).mode & 0o777).toBe(0o600);
      const headers = {
        Authorization: `Bearer ${readFileSync(at("token"), "utf8").trim()}`,
        Host: "logs.example",
        Origin: "https://logs.example",
      };
      expect(await statusWith(headers, `https://${shared.listen}`, readFileSync(at("cert.pem")))).toBe(200);
      await shared.stop();
    },
  );
});

test.each([
  [[at("logs"), "--listen", "0.0.0.0:0"], 2, /--token-file/],
  [[at("logs"), "--tls-cert", at("cert.pem")], 2, /--tls-key/],
  [[at("absent")], 3, /No such file/],
])("logmr ui %j does not start", async (args, code, message) => {
  expect(await runClient(["ui", ...args])).toMatchObject({ code, stdout: "", stderr: expect.stringMatching(message) });
});
