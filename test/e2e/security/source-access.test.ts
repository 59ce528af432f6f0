/** A node reads every file that a query names, or says which one it did not read. */

import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Finished, type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { freeListeners, nodeFile } from "../../support/spawn-node.js";

const processes = new Processes();
afterAll(() => processes.close());

const at = (path: string): string => join(processes.directory, path);
const count = (from: string): string => `SELECT count(*) AS n FROM '${from}'`;

function writeLog(path: string, lines: number): void {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), "line\n".repeat(lines));
}

/** Root ignores file modes unless it drops these capabilities. */
const WITHOUT_OVERRIDE = ["setpriv", "--bounding-set=-dac_override,-dac_read_search"];
const isRoot = process.getuid?.() === 0;
const obeysModes = !isRoot || spawnSync("setpriv", [...WITHOUT_OVERRIDE.slice(1), "true"]).status === 0;

test("A container's metadata is no log, unless a local command names it", async () => {
  const container = `docker/${"ab12".repeat(16)}`;
  writeLog(`${container}/app-json.log`, 2);
  for (const name of ["config.v2.json", "hostconfig.json", "hosts", "mounts/secrets/key", "userdata/config.json"])
    writeLog(`${container}/${name}`, 100);
  symlinkSync(at(`${container}/config.v2.json`), at("docker/.link"));
  writeLog("docker/hosts", 1);
  writeLog(`runs/${"ab12".repeat(16)}/checkpoints/save.log`, 4);
  spawnSync("tar", ["-cf", at("docker.tar"), "--exclude=.link", "-C", at("docker"), "."]);
  const { grpc } = await processes.node(["--logs", `all=${at("docker")}`, "--logs", `one=${at(container)}`]);
  const lines = async (...words) => (await runClient(["query", "SELECT count(*) AS n", ...words, "--quiet"])).stdout;
  for (const [input, n] of [
    ["docker", 3],
    ["runs", 4],
    ["docker/*/*", 2],
    ["docker.tar", 3],
    ["docker/*/config.v2.json", 100],
    [`${container}/hosts`, 100],
  ])
    expect(await lines(at(input)), input).toBe(`{"n":${n}}\n`);
  for (const [input, n] of [
    ["all:", 3],
    ["one:", 2],
  ])
    expect(await lines(input, "--node", grpc)).toBe(`{"n":${n}}\n`);
  for (const input of ["one:config.v2.json", "all:.link"])
    expect(await lines(input, "--node", grpc)).not.toContain("100");
});

describe("With two hosts", () => {
  let first: NodeProcess;
  const query = (from: string, ...flags: readonly string[]): Promise<Finished> =>
    runClient(["query", count(from), "--node", first.grpc, ...flags]);

  beforeAll(async () => {
    for (const path of ["one/access.log", "one/sub/a.log", "one/loop.log", "one/pipe.log", "two/access.log"]) {
      writeLog(path, 2);
    }
    writeLog("elsewhere/a.log", 3);
    symlinkSync(at("elsewhere"), at("two/sub"));
    symlinkSync("loop.log", at("two/loop.log"));
    spawnSync("mkfifo", [at("two/pipe.log")]);
    const flags = (name: string): readonly string[] => ["--name", name, "--logs", `web=${at(name)}`, "--threads", "1"];
    first = await processes.node(flags("one"));
    const listeners = freeListeners();
    const [command = "", ...rest] = [
      ...(isRoot && obeysModes ? WITHOUT_OVERRIDE : []),
      ...[process.execPath, nodeFile(), ...listeners, ...flags("two")],
      ...["--join", first.listen, "--data-dir", at("data-two")],
    ];
    await processes.command(command, rest);
    await eventually(async () => {
      const seen = await query("web:access.log");
      return seen.stdout === '{"n":4}\n' ? { found: true, seen } : { seen };
    });
  });

  test("a file named literally is not dropped when one host cannot open its directory", async ({ skip }) => {
    if (!obeysModes) skip("root ignores file modes, and setpriv is not available");
    chmodSync(at("two"), 0o000);
    const [refused, partial] = [await query("web:access.log"), await query("web:access.log", "--allow-incomplete")];
    chmodSync(at("two"), 0o755);
    expect(refused).toMatchObject({ code: 5, stdout: "", stderr: expect.stringMatching(/web:\S* on two .*EACCES/) });
    expect(partial).toMatchObject({ code: 4, stdout: '{"n":2}\n' });
  });

  test.each([
    ["loop.log", /web:loop\.log on two .*ELOOP/],
    ["pipe.log", /web:pipe\.log on two .*not a regular file/],
  ])("%s is not dropped when it is not a readable file on one host", async (name, message) => {
    expect(await query(`web:${name}`)).toMatchObject({ code: 5, stdout: "", stderr: expect.stringMatching(message) });
  });

  test.each(["sub/*.log", "sub/a.log", "*/a.log", "**/a.log"])(
    "%s names a directory that links out of the source",
    async (glob) => {
      expect(await query(`web:${glob}`)).toMatchObject({
        code: 0,
        stdout: '{"n":2}\n',
        stderr: expect.stringMatching(/web on two: "sub" was skipped: .*elsewhere.*--follow-links/),
      });
    },
  );
});

test("A local query names a symlinked directory that ** does not follow, unless its files are read anyway", async () => {
  writeLog("local/real/a.log", 2);
  writeLog("outside/a.log", 3);
  symlinkSync(at("outside"), at("local/sub"));
  symlinkSync("real", at("local/current"));
  expect(await runClient(["query", "SELECT count(*) AS n", at("local"), "--format", "plain"])).toEqual({
    code: 0,
    stdout: '{"n":2}\n',
    stderr: `logmr: "${at("local/sub")}" was skipped: ** does not follow symlinks to directories. Name it to read it.\n`,
  });
});

describe("With symlinks from one source into another", () => {
  const as = (user: string, ...command: readonly string[]): Promise<Finished> =>
    runClient(command, { XDG_CONFIG_HOME: at(user), XDG_DATA_HOME: at("none") });

  beforeAll(async () => {
    writeLog("web/access.log", 2);
    writeLog("app/secret.log", 5);
    symlinkSync(at("app/secret.log"), at("web/link.log"));
    symlinkSync(at("app"), at("web/linked"));
    const sources = ["web", "app"].flatMap((name) => ["--logs", `${name}=${at(name)}`]);
    const dataDir = ["--data-dir", at("secured")];
    // An enclosing --follow-links must not override the rights to a source.
    const flags = ["--new-cluster", "--threads", "1", "--follow-links", processes.directory, ...dataDir, ...sources];
    const node = await processes.node(flags);
    for (const [user, permitted] of [["ada", "web"] as const, ["bob", "web,app"] as const]) {
      const grant = ["--user", user, "--roles", "read,submit", "--sources", permitted];
      const token = await runClient(["cluster", "token", ...dataDir, ...grant]);
      expect(await as(user, "login", node.listen, "--token", token.stdout.trim())).toMatchObject({ code: 0 });
    }
  });

  test("a user without rights to the target's source can neither read nor list it", async () => {
    expect(await as("ada", "query", count("web:*.log"))).toMatchObject({
      code: 0,
      stdout: '{"n":2}\n',
      stderr: expect.stringContaining('"link.log" was skipped: it is a symlink into a source that you may not read.'),
    });
    const throughDirectory = await as("ada", "query", count("web:linked/*.log"));
    expect(throughDirectory).toMatchObject({ stdout: "", stderr: expect.stringContaining('"linked" was skipped') });
    const listed = await as("ada", "sources", "--output", "json");
    expect(JSON.parse(listed.stdout)).toMatchObject([{ path: "access.log" }]);
    expect(listed.stderr).not.toContain("secret");
  });

  test("a user with rights to both reads it, and the result stays hidden from the other user", async () => {
    const job = (await as("bob", "submit", count("web:*.log"))).stdout.trim();
    expect(await as("bob", "result", job)).toMatchObject({ code: 0, stdout: '{"n":7}\n' });
    expect(await as("ada", "result", job)).toMatchObject({ code: 2, stdout: "" });
  });

  test("only an administrator may clear the cache, and both attempts are audited", async () => {
    expect(await as("bob", "cache", "clear")).toMatchObject({ code: 2, stdout: "" });
    expect(await runClient(["cache", "clear", "--data-dir", at("secured")])).toMatchObject({ code: 0 });
    const entries = readFileSync(at("secured/audit.log"), "utf8").trim().split("\n");
    expect(entries.filter((entry) => entry.includes("ClearCache")).map((entry) => JSON.parse(entry))).toMatchObject([
      { name: "bob", outcome: "PERMISSION_DENIED" },
      { name: null, outcome: "OK" },
    ]);
  });

  test("only an admin may remove kept records, and the audit log has the search", async () => {
    expect(await as("bob", "forget", "ann@example.com", "web:", "--yes")).toMatchObject({ code: 2, stdout: "" });
    const own = await runClient([
      "forget",
      "ann@example.com",
      "web:",
      "--since",
      "2026-03-02",
      "--data-dir",
      at("secured"),
    ]);
    expect(own).toMatchObject({ code: 2, stderr: expect.stringContaining("no node keeps web:") });
    const entries = readFileSync(at("secured/audit.log"), "utf8").trim().split("\n");
    expect(entries.filter((entry) => entry.includes("Forget")).map((entry) => JSON.parse(entry))).toMatchObject([
      { name: "bob", outcome: "PERMISSION_DENIED" },
      { name: null, search: "ann@example.com", since: "2026-03-02T00:00:00.000Z", dryRun: true, outcome: "STARTED" },
      { name: null, search: "ann@example.com", outcome: "OK" },
    ]);
  });
});
