/** The life of a restricted node: gateways come and go, it is cut off, the issuer is replaced, and it is retired. The tests run in order. */

import { spawn } from "node:child_process";
import { cpSync, readdirSync, rmSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { MixedCluster } from "../../support/clusters/mixed-cluster.js";
import { CLIENT_FILE, runNode } from "../../support/node-process.js";
import { eventually, until } from "../../support/polling.js";

const cluster = new MixedCluster();
afterAll(() => cluster.processes.close());

const KEEP = ["--keep", "app=1d", "--keep-delay", "200ms", "--keep-min-free", "0%", "--keep-in"];
const addFull = (name: string) => cluster.addFull(name, ["app"], [...KEEP, cluster.path("bucket")]);
const written: string[] = [];

function log(file = "app.log"): void {
  written.push(`${new Date().toISOString()} INFO event${written.length}x`);
  cluster.append("edge", `app/${file}`, `${written.at(-1)}\n`);
}

/** Omits the gaps of the dead gateways. */
const linesOf = (ndjson: string): string[] =>
  ndjson
    .split("\n")
    .slice(0, -1)
    .flatMap((line) => JSON.parse(line).raw ?? (line.includes("edge") ? line : []));

async function search(node = cluster.entry) {
  const { code, stdout, stderr } = await cluster.run(["search", "node:edge", "app:", "--output", "ndjson"], node);
  return { code, lines: linesOf(stdout), stderr };
}

const untilAllFound = () =>
  eventually(async () => {
    const seen = await search();
    return { found: seen.lines.join() === written.join() ? seen : undefined, seen };
  });

const segmentsIn = (...parts: string[]) =>
  readdirSync(cluster.path(...parts), { recursive: true }).filter((name) => /edge.*\.zst$/.test(name));

beforeAll(async () => {
  log();
  await addFull("a");
  await cluster.addRestricted("edge", ["app"], [...KEEP, "cluster"]);
});

test.each([
  [["--name", "A"], "a member is already named a"],
  [["--logs", "secret=/"], 'may offer only app, but --logs declares "secret"'],
  [["--allow-code"], "a restricted node cannot use --allow-code"],
  [["--data-dir", cluster.path("a")], "belongs to a full node"],
])("Enrollment with %j is refused", async (flags, message) => {
  const token = await cluster.token("--restricted", "--sources", "app", "--reusable");
  const ended = await runNode([
    "--join",
    cluster.nodes.a.listen,
    "--token",
    token,
    "--data-dir",
    cluster.path("other"),
    ...flags,
  ]);
  expect([ended.code, ended.stderr]).toEqual([2, expect.stringContaining(message)]);
});

test("It finds new full nodes, and a tail and searches through another one survive the loss of its gateways", async () => {
  await Promise.all([addFull("b"), addFull("c")]);
  await cluster.members(({ edge }) => edge.gateways.length === 3);
  await addFull("d");
  cluster.entry = "d";
  expect((await cluster.members()).edge.gateways).not.toContain(cluster.nodes.d.id);
  expect(await search()).toMatchObject({ code: 0, lines: written });
  const tail = spawn(process.execPath, [
    CLIENT_FILE,
    "tail",
    "event",
    "app:",
    "--output",
    "ndjson",
    "--data-dir",
    cluster.path("d"),
  ]);
  cluster.processes.adopt(tail);
  let followed = "";
  tail.stdout.on("data", (data) => (followed += data));
  const caughtUp = () =>
    until(
      () => followed.includes(written.at(-1)),
      () => followed,
    );
  await caughtUp();
  const writing = setInterval(log, 50);
  try {
    for (const gateway of ["a", "b", "c"]) {
      await cluster.stop(gateway, "SIGKILL");
      const before = [...written];
      expect((await search()).lines.slice(0, before.length)).toEqual(before);
    }
  } finally {
    clearInterval(writing);
  }
  await caughtUp();
  tail.kill();
  expect(linesOf(followed)).toEqual(written);
  await cluster.members((all) => ["a", "b", "c"].every((name) => all[name].state === "dead"));
  expect(await cluster.run(["members", "retire", "--dead", "--yes"])).toMatchObject({ code: 0 });
});

test("While it is cut off, it restarts and keeps its logs, and then it links without its seed", async () => {
  expect((await cluster.run(["doctor"], "edge")).stdout).not.toContain("no link");
  await cluster.stop("d", "SIGKILL");
  const { problems } = JSON.parse((await cluster.run(["doctor", "--output", "json"], "edge")).stdout);
  expect(problems[0]).toMatchObject({ code: "node-not-joined", detail: expect.stringContaining("no link") });
  expect(await cluster.stop("edge", "SIGTERM")).toBe(0);
  const before = segmentsIn("edge", "kept");
  log("short-lived.log");
  await cluster.start("edge");
  await until(() => segmentsIn("edge", "kept").some((name) => !before.includes(name)), cluster.nodes.edge.log);
  rmSync(cluster.path("logs", "edge", "app", "short-lived.log"));
  cluster.dropSeed("d");
  await cluster.start("d");
  await untilAllFound();
});

test("forget removes its kept records", async () => {
  const word = written.pop().split(" ").at(-1);
  await eventually(async () => {
    const seen = await cluster.run(["forget", word, "app:", "--yes"]);
    return { found: seen.code === 0 || undefined, seen };
  });
  expect(await search()).toMatchObject({ code: 0, lines: written });
});

test("It gets a certificate from a new issuer, but never that issuer's key", async () => {
  expect(await cluster.run(["cluster", "renew", "--recovery", cluster.path("a", "recovery.key")])).toMatchObject({
    code: 0,
  });
  await cluster.members(({ edge }) => edge.state === "alive" && edge.incarnation > 0);
  expect(await search()).toMatchObject({ code: 0, lines: written });
  expect(readdirSync(cluster.path("edge", "trust")).sort()).toEqual(["admin.sock", "restricted.json"]);
});

test("A copy of its data directory is refused and reported", async () => {
  for (const file of ["identity.key", "name", "trust/restricted.json"])
    cpSync(cluster.path("edge", file), cluster.path("copy", file));
  const copy = await cluster.processes.nodeWith(["--join", cluster.nodes.d.listen, "--data-dir", cluster.path("copy")]);
  await cluster.members(({ edge }) => edge.twins?.length === 1);
  expect(copy.log()).toContain("another process is linked as edge");
  expect((await search()).lines).toEqual(written);
  copy.process.kill("SIGKILL");
});

test("Without its own copies, it reads its segments through a gateway", async () => {
  expect(await cluster.stop("edge", "SIGTERM")).toBe(0);
  await cluster.members(({ edge }) => edge.away === true);
  for (const path of [
    ["edge", "kept"],
    ["logs", "edge", "app", "app.log"],
  ])
    rmSync(cluster.path(...path), { recursive: true });
  await cluster.start("edge");
  await untilAllFound();
  expect(new Set(segmentsIn("bucket").map((name) => name.split("/")[1]))).toEqual(
    new Set([`edge%40${cluster.nodes.edge.id}`]),
  );
});

test("Retiring stops it, a full node serves its kept logs, and a namesake cannot read them", async () => {
  expect(await cluster.run(["members", "retire", "edge", "--yes"])).toMatchObject({ code: 0 });
  await cluster.nodes.edge.ended;
  expect(cluster.nodes.edge.log()).toContain("this node was retired");
  await untilAllFound();
  rmSync(cluster.path("edge"), { recursive: true });
  await cluster.addRestricted("edge", ["app"], [...KEEP, "cluster"]);
  expect((await search("edge")).lines).toEqual([]);
  expect((await search()).lines).toEqual(written);
});
