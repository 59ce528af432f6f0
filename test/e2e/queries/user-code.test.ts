/** `logmr run` and the library's `run()`, on local files and on a secured cluster. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { builtFile } from "../../../src/base/package-root.js";
import { type Finished, type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
const { directory } = processes;
afterAll(() => processes.close());

function write(name: string, text: string): string {
  const path = join(directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

const lineOf = (index: number): string =>
  `10.0.0.1 - - [10/Oct/2024:13:00:00 +0000] "GET /f${index % 7}/é${index % 9001} HTTP/1.1" ${index % 5 === 0 ? 404 : 200} ${index % 1000}\n`;
const linesOf = (count: number): string => Array.from({ length: count }, (_, index) => lineOf(index)).join("");
const SMALL = write("small.log", linesOf(20));
const LARGE = write("web/access.log", linesOf(60_000));

const SUM = "reduce: (a, b) => a + b";
let jobCount = 0;
const job = (body: string): string => write(`job${++jobCount}/job.ts`, `export default {\n${body}\n};`);
const FOLDERS = job(`rows: "SELECT url, bytes WHERE status < 400",
  map(row, emit) { emit(row.url.split("/")[1], row.bytes ?? 0); }, ${SUM}`);
const FOLDERS_SQL =
  "SELECT split_part(url, '/', 2) AS key, sum(bytes) AS value WHERE status < 400 GROUP BY 1 ORDER BY 1";
const URLS_SQL = "SELECT url AS key, count(*) AS value GROUP BY 1 ORDER BY 1";

describe("A local job", () => {
  test("equals the same query in SQL", async () => {
    expect(await runClient(["run", FOLDERS, LARGE])).toEqual(await runClient(["query", FOLDERS_SQL, LARGE]));
  });

  test("spills, and reduces values that were spilled apart", async () => {
    const many =
      job(`rows: "SELECT _offset AS at", map({ at }, emit) { for (let key = 0; key < 10000; key++) emit(key + (at % 4) * 10000, [at]); },
      reduce: (a, b) => [...a, ...b], finalize: (ats, key) => key % 10000 === 7 ? ats.length : undefined, checkReduce: false`);
    const log = write("lines.log", "ab\n".repeat(24));
    const { stdout, stderr } = await runClient(["run", many, log, "--memory", "64MiB", "--stats", "--output", "csv"]);
    expect(stdout).toBe("key,value\r\n7,6\r\n10007,6\r\n20007,6\r\n30007,6\r\n");
    expect(stderr).toMatch(/"groups":40000,"spilledBytes":[1-9]/);
    expect(stderr).toContain("a job with many keys may exceed a --memory below 512.0 MiB");
  });

  test("imports TypeScript, JSON, CommonJS and ES packages, and the library returns its values unchanged", async () => {
    write("app/node_modules/old/index.js", "sloppy = 2; module.exports = (n) => n * sloppy; // require('missing')");
    write("app/node_modules/new/package.json", '{ "type": "module", "exports": { "import": "./main.js" } }');
    write("app/node_modules/new/main.js", "export const big = 2n ** 70n;");
    write("app/lib/names.json", '["__proto__"]');
    write("app/lib/kind.ts", "export enum Kind { Request = 4 }");
    const file = write(
      "app/job.ts",
      `import { defineJob } from "logmr"; import double from "old"; import { big } from "new";
      import names from "./lib/names.json" with { type: "json" }; import { Kind } from "./lib/kind.js";
      export default defineJob({
        map(row, emit) {
          const shared = new Set([row.status]);
          emit(names[0], shared);
          if (row.status === 200) emit(double(Kind.Request), shared);
          if (row.bytes === 0) emit([row.time, big], { bits: Uint8Array.of(1), env: new Map(Object.entries(process.env)) });
        },
        reduce(a: Set<number>, b: Set<number>) { for (const one of a) b.add(one); return b; },
      });`,
    );
    const { run }: typeof import("../../../src/client/library/query.js") = createRequire(import.meta.url)(
      builtFile("library/query.js"),
    );
    const pairs = [];
    for await (const pair of run(file, { files: SMALL })) pairs.push(pair);
    expect(pairs).toEqual([
      { key: 8, value: new Set([200]) },
      { key: "__proto__", value: new Set([200, 404]) },
      { key: ["2024-10-10T13:00:00Z", 2n ** 70n], value: { bits: Uint8Array.of(1), env: new Map([["TZ", "UTC"]]) } },
    ]);
    const { stdout } = await runClient(["run", file, SMALL]);
    expect(stdout).toContain(
      '{"key":["2024-10-10T13:00:00Z",1180591620717411303424],"value":{"bits":[1],"env":{"TZ":"UTC"}}}\n',
    );
  });

  test.each([
    ["map(row, emit) { emit(1, row.bytes / 7); }, reduce: (a, b) => a + b", 0, ""],
    ["map(row, emit) { emit(1, [row.url]); }, reduce: (a, b) => a.concat(b), finalize: (all) => all.sort()", 0, ""],
    [
      "map(row, emit) { emit(1, 1); }, reduce: (a, b) => a + 1",
      5,
      "reduce(reduce(1, 1), 1) gives 3\n  reduce(1, reduce(1, 1)) gives 2",
    ],
    ["map(row, emit) { emit(1, row.bytes); }, reduce: (a, b) => b", 5, "not commutative"],
    [
      `map(row) {\nif (row.bytes === 1) row.no.such; }, ${SUM}`,
      5,
      `job.ts:3: map threw TypeError: Cannot read properties of undefined (reading 'such') (record at offset ${Buffer.byteLength(lineOf(0))} of ${SMALL})`,
    ],
    ["map(row, emit) { emit(1, 1); }, reduce(a, b) { a + b; }", 5, "reduce returned undefined"],
    [`map(row, emit) { emit(1, /a/); }, ${SUM}`, 5, "job.ts:2: cannot store an instance of RegExp"],
    [`map() { process.exit(0); }, ${SUM}`, 5, "exited with code 0"],
    [`map(row, emit) { setTimeout(() => emit(1, 1)); }, ${SUM}`, 5, "but it created a timer"],
    [`map(row, emit) { Promise.resolve().then(() => emit(1, 1)); }, ${SUM}`, 5, "but it created a promise"],
    [`map(row, emit) { process.nextTick(() => emit(1, 1)); }, ${SUM}`, 5, "but it created a callback"],
    [`async map() {}, ${SUM}`, 2, "map must be a synchronous function"],
    [`map() {}, ${SUM}, finalise() {}`, 2, 'a job has no property "finalise"'],
    [`map() {}, ${SUM},\n)`, 2, "job.ts:3: loading it threw SyntaxError"],
    [`rows: "SELECT url LIMIT 3", map() {}, ${SUM}`, 2, "may only select and filter rows"],
  ])("%s exits with %i", async (body, code, message) => {
    expect(await runClient(["run", job(body), SMALL])).toMatchObject({
      code,
      stderr: expect.stringContaining(message),
    });
  });
});

describe("On a cluster", () => {
  const nodes = new Map<string, NodeProcess>();
  const dataDir = (name: string): string => join(directory, name);
  const local = (...command: string[]): Promise<Finished> => runClient([...command, "--data-dir", dataDir("first")]);
  const token = async (...flags: string[]): Promise<string> =>
    (await local("cluster", "token", ...flags)).stdout.trim();
  const as = (user: string, ...command: string[]): Promise<Finished> =>
    runClient(command, { XDG_CONFIG_HOME: join(directory, user), XDG_DATA_HOME: join(directory, "none") });
  const run = (user: string, file: string, input = "web:", node = "first"): Promise<Finished> =>
    as(user, "run", file, input, "--node", nodes.get(node)?.grpc ?? "");

  async function start(name: string, ...flags: string[]): Promise<NodeProcess> {
    const shared = ["--shared-logs", `web=${dirname(LARGE)}`, "--threads", "1", "--memory", "512MiB"];
    const node = await processes.node(["--name", name, "--data-dir", dataDir(name), ...shared, ...flags]);
    nodes.set(name, node);
    return node;
  }

  beforeAll(async () => {
    const { listen } = await start("first", "--new-cluster", "--allow-code");
    const own = ["--logs", `own=${dirname(write("own/access.log", linesOf(3)))}`];
    await Promise.all([
      start("second", "--join", listen, "--token", await token(), "--allow-code"),
      start("plain", "--join", listen, "--token", await token(), ...own),
      as("ada", "login", listen, "--token", await token("--user", "ada", "--roles", "code")),
      as("boss", "login", listen, "--token", await token("--user", "boss", "--roles", "admin")),
    ]);
    await eventually(async () => {
      const { stdout } = await local("members");
      return { found: JSON.parse(stdout).length === 3 ? true : undefined, seen: stdout };
    });
  });

  test("a job needs the role code, and --allow-code wherever it must run", async () => {
    expect(await run("boss", FOLDERS)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("needs the role code"),
    });
    const refusal = "logmr: plain does not run user code; start it with --allow-code\n";
    expect(await run("ada", FOLDERS, "web:", "plain")).toMatchObject({ code: 2, stderr: refusal });
    expect(await run("ada", FOLDERS, "own:")).toMatchObject({
      code: 5,
      stderr: expect.stringMatching(/plain .* user code.*--allow-code/),
    });
  });

  test.each([
    ["throws", 'throw new Error("no");', /job.ts:2: map threw Error: no \(record at offset \d+ of web:access.log\)/],
    ["loops", "for (;;);", /map timed out after 2 s \(record at offset/],
    ["fills its memory", "for (const all = []; ; ) all.push(new Uint8Array(2 ** 24).fill(1));", /ran out of memory/],
    [
      "reads the data directory",
      `require("node:fs").readdirSync(${JSON.stringify(dataDir("first"))});`,
      /access to .*first.* was denied/,
    ],
  ])("a job that %s fails with the reason", async (what, code, reason) => {
    const failing = job(`map() { ${code} }, ${SUM}, timeoutMs: ${what === "loops" ? 2_000 : 60_000}`);
    expect(await run("ada", failing)).toMatchObject({ code: 5, stdout: "", stderr: expect.stringMatching(reason) });
  });

  test("a job equals the same query in SQL, other code misses its cache, and the audit log has the digests", async () => {
    expect(await run("ada", FOLDERS)).toEqual(await runClient(["query", FOLDERS_SQL, LARGE]));
    const doubled = write("doubled/job.ts", readFileSync(FOLDERS, "utf8").replace("row.bytes ?? 0", "2 * row.bytes"));
    expect(await run("ada", doubled)).toEqual(await runClient(["query", FOLDERS_SQL.replace("sum", "2 * sum"), LARGE]));
    const audited = [...readFileSync(join(dataDir("first"), "audit.log"), "utf8").matchAll(/"code":"([0-9a-f]{32})"/g)];
    const [earlier, later] = audited.slice(-2).map(([, digest]) => digest);
    expect(earlier).not.toBe(later);
    expect((await local("jobs")).stdout).toContain(`run job.ts (${later})`);
  });

  test("a job with many keys survives the loss of a node", async () => {
    const slow = job(`rows: "SELECT url", ${SUM}, map({ url }, emit) {
      if (url.endsWith("00")) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 4);
      emit(url, 1);
    }`);
    const running = run("ada", slow);
    await eventually(async () => {
      const { stdout } = await local("jobs");
      return { found: stdout.includes("RUNNING") ? true : undefined, seen: stdout };
    });
    nodes.get("second")?.process.kill("SIGKILL");
    expect(await running).toEqual(await runClient(["query", URLS_SQL, LARGE]));
  });
});
