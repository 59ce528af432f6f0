/** A request that is in the access logs of a proxy and of its backend counts once in a report. A ledger has the right count. */

import { execFileSync } from "node:child_process";
import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { SeededRandom } from "../../../src/base/seeded-random.js";
import { Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
afterAll(() => processes.close());

const START_MS = Date.parse("2026-03-02T10:00:00Z");
const BACKEND = { peer: "127.0.0.1", protocol: "HTTP/1.0" };

function line({
  second,
  url,
  peer,
  protocol = "HTTP/1.1",
  bytes = 512,
  agent = "Mozilla/5.0",
  status = 200,
  tail = "",
}) {
  const clock = new Date(START_MS + second * 1000).toISOString().slice(11, 19);
  return `${peer} - - [02/Mar/2026:${clock} +0000] "GET ${url} ${protocol}" ${status} ${bytes} "-" "${agent}"${tail}\n`;
}

/** Returns 900 requests in five minutes, half of them for one URL. */
function traffic(seed: number) {
  const random = new SeededRandom(seed);
  return Array.from({ length: 900 }, (_, index) => ({
    second: Math.floor(index / 3),
    url: random.below(2) === 0 ? "/" : `/products/${random.below(400)}`,
    peer: `192.0.2.${random.below(200)}`,
  }));
}

function folder(name: string, files) {
  const directory = join(processes.directory, name);
  for (const [file, requests] of Object.entries(files)) {
    const [path, text] = [join(directory, file), requests.map(line).join("")];
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, file.endsWith(".gz") ? gzipSync(text) : text);
    utimesSync(path, new Date("2026-03-03"), new Date("2026-03-03"));
  }
  return directory;
}

async function report(...args: readonly string[]) {
  const { stdout, stderr } = await runClient(["report", "--output", "json", ...args]);
  const { summary, verdict, panels } = JSON.parse(stdout);
  const busiest = panels.find(({ id }) => id === "hosts").rows[0].label;
  const slowest = panels.find(({ id }) => id === "slowest")?.rows[0];
  return {
    requests: summary.requests,
    busiest,
    slowest,
    findings: verdict.findings,
    notes: verdict.notes.join("\n"),
    stderr,
  };
}

const requests = traffic(1);
const served = requests.map((request) => ({ ...request, ...BACKEND }));
const alternate = (all, rest: number) => all.filter((_, index) => index % 3 === rest);
const stack = { "nginx/access.log": requests, "app/1.log": alternate(served, 0), "app/2.log": alternate(served, 1) };

test("a report counts only the proxy's log, and names the logs that it omits", async () => {
  const found = await report(folder("plain", stack));
  expect(found).toMatchObject({ requests: 900, busiest: expect.stringMatching(/^192/) });
  expect(found.notes).toMatch(
    /app\/1\.log, .*app\/2\.log have the same requests as .*nginx\/access\.log, so the report/,
  );
  expect(found.stderr).toContain("the same requests");
});

test("health checks that bypass the proxy are counted, and rotated files are omitted too", async () => {
  const checks = [3, 50, 120].map((second) => ({ ...BACKEND, second, url: "/healthz", agent: "curl/8.5.0" }));
  const backend = [...served, ...checks].sort((left, right) => left.second - right.second);
  const files = { "access.log": requests, "app.log.1.gz": backend.slice(0, 400), "app.log": backend.slice(400) };
  const directory = folder("checked", files);
  expect(await report(directory)).toMatchObject({ requests: 903, notes: expect.stringContaining("3 requests") });
  expect((await report(directory, "--since", "2026-03-02T10:01:00Z")).requests).toBe(900 - 180 + 1);
  expect((await report(directory, "--where", "_file LIKE '%app.log%'")).requests).toBe(903);
});

test("a condition that selects other records of the backend than of the proxy loses none", async () => {
  const directory = folder("selected", stack);
  const selecting = (where: string) => report(directory, "--where", where);
  expect(await selecting("remote_addr = '127.0.0.1'")).toMatchObject({ requests: 600, stderr: "" });
  const home = requests.filter(({ url }) => url === "/").length;
  expect(await selecting("protocol = 'HTTP/1.0' OR url = '/'")).toMatchObject({
    requests: 600 + home,
    notes: expect.stringContaining("twice"),
  });
  expect((await selecting("url = '/' -- the home page")).requests).toBe(home);
});

const balanced = requests.map((one, index) => ({ ...one, peer: "10.0.0.2", status: index % 10 === 0 ? 504 : 200 }));
const probes = requests.slice(0, 60).map((one, index) => ({ ...one, url: `/${index}.php`, status: 404 }));

test.each([
  ["logs the clients of a balanced proxy", { "access.log": balanced, "app.log": requests }, 1800],
  [
    "logs them with HTTP/1.0",
    { "access.log": balanced, "app.log": requests.map((one) => ({ ...one, protocol: "HTTP/1.0" })) },
    1800,
  ],
  ["has older requests", { "access.log": requests.slice(300), "app.log": served }, 1500],
  ["has other clients", { "access.log": requests, "app.log": [...served.slice(0, 450), ...served.slice(400)] }, 1850],
  ["has the same clients", { "a.log": requests, "b.log": requests.map((one) => ({ ...one, bytes: 700 })) }, 1800],
])("if the backend %s, both logs are counted, with a note", async (name, files, total) => {
  expect(await report(folder(name, files))).toMatchObject({ requests: total, notes: expect.stringContaining("twice") });
});

test.each([
  [
    "a redirect and its target",
    { "a.log": requests, "b.log": requests.map((one) => ({ ...one, status: 301, bytes: 169 })) },
  ],
  [
    "two sites that a scanner visits",
    {
      "a.log": [...probes, ...traffic(4).slice(60)],
      "b.log": [
        ...probes.map((one) => ({ ...one, bytes: 153 })),
        ...served.slice(60).map((one) => ({ ...one, url: "/" })),
      ],
    },
  ],
  [
    "two servers whose URLs differ in a prefix",
    {
      "a.log": requests.map((one) => ({ ...one, url: `/api${one.url}` })),
      "b.log": traffic(3).map((one) => ({ ...one, ...BACKEND })),
    },
  ],
  ["two servers of one site", { "a.log": requests, "b.log": traffic(2) }],
  [
    "a public and an internal server",
    { "a.log": requests, "b.log": traffic(3).map((one) => ({ ...one, ...BACKEND })) },
  ],
  [
    "one URL",
    { "a.log": requests.map((one) => ({ ...one, url: "/" })), "b.log": served.map((one) => ({ ...one, url: "/" })) },
  ],
])("the logs of %s are both counted, without a note", async (name, files) => {
  expect(await report(folder(name, files))).toMatchObject({ requests: 1800, stderr: "" });
});

test("an aggregate query counts both logs and says so, unless it tells them apart", async () => {
  const directory = folder("queried", stack);
  const counted = await runClient(["query", "SELECT count(*) AS n", directory, "--stats"]);
  expect(JSON.parse(counted.stdout)).toEqual({ n: 1500 });
  expect(JSON.parse(counted.stderr.trim().split("\n").at(-1)).notes).toMatchObject([{ code: "proxied-requests" }]);
  expect((await runClient(["query", "SELECT _file, count(*) GROUP BY 1", directory])).stderr).toBe("");
});

const under = (prefix: string, all) => all.map((one) => ({ ...one, url: prefix + one.url }));

test.each([
  ["removes a prefix", { "access.log": under("/api", requests), "app.log": served }],
  ["adds a prefix", { "access.log": requests, "app.log": under("/shop/v2", served) }],
  ["rewrites the URLs for one backend", { ...stack, "app/2.log": under("/shop", stack["app/2.log"]) }],
])("if the proxy %s, each request counts once", async (name, files) => {
  expect(await report(folder(name, files))).toMatchObject({ requests: 900, busiest: expect.stringMatching(/^192/) });
});

/** Each third of these is larger than the sample from the end of a log. */
const long = Array.from({ length: 39_000 }, (_, second) => ({
  second,
  url: `/products/${second % 5000}`,
  peer: `192.0.2.${second % 97}`,
}));
const third = (index: number) =>
  long.slice(13_000 * index, 13_000 * (index + 1)).map((one) => ({ ...one, ...BACKEND }));

test.each([
  ["replaced", { "access.log": long, "a.log": third(0), "b.log": third(1), "c.log": third(2) }],
  ["compressed", { "access.log.gz": long, "app.log.gz": [0, 1, 2].flatMap(third) }],
  ["both", { "access.log": long, "a.log.gz": third(0), "b.log.gz": third(1), "c.log": third(2) }],
])("the requests of backends whose logs are %s count once, and a query has a note", async (name, files) => {
  const directory = folder(name, files);
  expect((await report(directory)).requests).toBe(long.length);
  const { stderr } = await runClient(["query", "SELECT count(*)", directory]);
  for (const file of Object.keys(files)) expect(stderr).toContain(file.replace(".gz", ""));
});

test("on a cluster, the proxy and the backend can be on different machines", async () => {
  const [front, back] = [folder("front", { "access.log": requests }), folder("back", { "app.log": served })];
  const first = await processes.node(["--name", "proxy-1", "--logs", `web=${front}`]);
  await processes.node(["--name", "app-1", "--logs", `web=${back}`, "--join", first.listen]);
  const source = ["--node", first.grpc, "web:"];
  const { stderr } = await eventually(async () => {
    const counted = await runClient(["query", "SELECT count(*) AS n", ...source]);
    return { found: counted.stdout.includes("1800") ? counted : undefined, seen: counted.stdout };
  });
  expect(stderr).toMatch(/app\.log on app-1 has the same requests as .*access\.log on proxy-1/);
  expect((await report(...source)).requests).toBe(900);
});

test("a report takes the response times from the backend's log if the proxy's lacks them", async () => {
  const hour = [1, 2, 3, 4].flatMap(traffic).map((request, second) => ({ ...request, second }));
  const timed = hour.map((request) => ({
    ...request,
    ...BACKEND,
    tail: ` rt=${request.second > 3240 ? "4.500" : "0.021"}`,
  }));
  const directory = folder("timed", { "nginx/access.log": hour, "app/access.log": timed });
  const [both, backend] = [await report(directory), await report(join(directory, "app"))];
  expect(backend.findings).toMatchObject([{ panel: "slowest" }]);
  expect(both).toMatchObject({ requests: 3600, busiest: expect.stringMatching(/^192/), slowest: backend.slowest });
  expect(both.findings).toMatchObject([{ panel: "slowest", text: expect.stringContaining("rose from 21 ms to 4.5") }]);
  expect(both.notes).toContain("The proxy's log lacks response times.");
});

test("a note names what else only the omitted log has", async () => {
  const anonymous = requests.map((request) => ({ ...request, agent: "-" }));
  const found = await report(folder("agents", { "nginx/access.log": anonymous, "app/access.log": served }));
  expect(found).toMatchObject({ requests: 900, notes: expect.stringContaining("lacks user agents. To see them") });
});

test("a report finds a slow backend even if the proxy logs the times of most requests", async () => {
  const hour = [1, 2, 3, 4].flatMap(traffic).map((request, second) => ({ ...request, second }));
  const proxied = hour.map((request) => ({ ...request, tail: request.second > 3000 ? "" : " rt=0.022" }));
  const timed = hour.map((request) => ({
    ...request,
    ...BACKEND,
    tail: ` rt=${request.second > 3240 ? "4.500" : "0.021"}`,
  }));
  const { findings } = await report(folder("partly-timed", { "nginx/access.log": proxied, "app/access.log": timed }));
  expect(findings).toMatchObject([{ panel: "slowest", text: expect.not.stringContaining("127.0.0.1") }]);
});

test.each([["report"], ["query", "SELECT count(*)"]])(
  "%s does not overwrite the archive that it reads",
  async (...words) => {
    const archive = join(processes.directory, `${words[0]}.tar`);
    execFileSync("tar", ["-cf", archive, "nginx", "app"], { cwd: folder(`archived-${words[0]}`, stack) });
    expect(await runClient([...words, archive])).toMatchObject({ code: 0 });
    const refused = await runClient([...words, archive, "--output", "json", "-o", archive]);
    expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining("one of the input files") });
  },
);
