/** People and programs sign in to a secured cluster, and query it within their permissions. */

import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { AuditEntry } from "../../../src/node/data-dir/audit-log.js";
import { type Finished, type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
const { directory } = processes;
const LINE = '10.0.0.1 - - [10/Oct/2024:13:00:00 +0000] "GET / HTTP/1.1" 200 7\n';
const lines = (source: string): string => `SELECT count(*) AS lines FROM '${source}:*.log'`;
let first: NodeProcess;
let second: NodeProcess;

const dataDir = (name: string): string => join(directory, name);
const sourceFlags = ["web", "app"].flatMap((name) => ["--logs", `${name}=${join(directory, name)}`]);

/** Runs as a user on another machine, with only a configuration directory. */
const as = (user: string, ...command: readonly string[]): Promise<Finished> =>
  runClient(command, { XDG_CONFIG_HOME: join(directory, user), XDG_DATA_HOME: join(directory, "none") });

const token = async (...flags: readonly string[]): Promise<string> =>
  (await runClient(["cluster", "token", "--data-dir", dataDir("first"), ...flags])).stdout.trim();

async function signIn(user: string, ...grant: readonly string[]): Promise<Finished> {
  return await as(user, "login", first.listen, "--token", await token("--user", user, ...grant));
}

beforeAll(async () => {
  for (const [name, count] of [["web", 3] as const, ["app", 5] as const]) {
    mkdirSync(join(directory, name));
    writeFileSync(join(directory, name, "access.log"), LINE.repeat(count));
  }
  first = await processes.node(["--new-cluster", "--name", "first", "--data-dir", dataDir("first"), ...sourceFlags]);
  const joinFlags = ["--join", first.listen, "--token", await token()];
  second = await processes.node([...joinFlags, "--name", "second", "--data-dir", dataDir("second"), ...sourceFlags]);
  await eventually(async () => {
    const { stdout } = await runClient(["members", "--data-dir", dataDir("first")]);
    return { found: JSON.parse(stdout).length === 2 ? true : undefined, seen: stdout };
  });
});
afterAll(() => processes.close());

test("A user who has not signed in gets instructions", async () => {
  expect(await as("nobody", "members", "--node", first.grpc)).toMatchObject({
    code: 6,
    stderr: `logmr: ${first.grpc} requires a certificate; run logmr cluster token --user NAME on a node, then logmr login here\n`,
  });
  expect(await as("nobody", "members")).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/no node was specified/),
  });
});

describe("Once signed in", () => {
  beforeAll(async () => {
    const signedIn = await signIn("ada", "--roles", "read,submit", "--sources", "web");
    const until = /^Signed in to [0-9a-f]{20} as ada until \d{4}-\d\d-\d\d: read, submit; sources web\.\n$/;
    expect(signedIn).toMatchObject({ code: 0, stdout: expect.stringMatching(until) });
  });

  test("a user can query without an address, or any node by its address", async () => {
    expect(await as("ada", "query", lines("web"))).toMatchObject({ code: 0, stdout: '{"lines":6}\n', stderr: "" });
    const explicit = await as("ada", "query", lines("web"), "--node", second.grpc);
    expect(explicit).toMatchObject({ code: 0, stdout: '{"lines":6}\n', stderr: "" });
  });

  test("other sources are forbidden and not listed", async () => {
    const refused = await as("ada", "query", lines("app"));
    expect(refused).toMatchObject({ code: 2, stderr: "logmr: ada may not read app (allowed: web)\n" });
    const listed = await as("ada", "sources", "--output", "json");
    expect(JSON.parse(listed.stdout)).toMatchObject([{ name: "web", path: "access.log" }, { name: "web" }]);
  });

  test("a search covers only the sources that the user may read", async () => {
    expect(await as("ada", "search", "GET")).toMatchObject({ code: 0, stdout: LINE.repeat(6) });
    expect(await as("ada", "search", "GET", "web:", "app:")).toMatchObject({ code: 2, stdout: "" });
  });

  test("the error for a mistyped source does not show whether it exists", async () => {
    const { stderr } = await as("ada", "query", lines("ap"));
    expect(stderr).toContain("ada may not read ap (allowed: web)");
    expect(stderr.replace("read ap ", "read app ")).toBe((await as("ada", "query", lines("app"))).stderr);
  });

  test("members lists only the sources that the user may read", async () => {
    const members = JSON.parse((await as("ada", "members")).stdout) as { sources: { name: string }[] }[];
    expect(members.map(({ sources }) => sources.map(({ name }) => name))).toEqual([["web"], ["web"]]);
  });

  test("the same client key from two users creates two jobs, and each user sees one", async () => {
    await signIn("bob", "--roles", "submit");
    const submitted = (user: string, source: string) => as(user, "submit", lines(source), "--id", "nightly");
    const [ada, bob] = [await submitted("ada", "web"), await submitted("bob", "app")];
    expect(ada.stdout).toMatch(/^[0-9a-f]{20}\n$/);
    expect(bob.stdout).toMatch(/^[0-9a-f]{20}\n$/);
    expect(bob.stdout).not.toBe(ada.stdout);
    const job = bob.stdout.trim();
    expect(await as("bob", "result", job)).toMatchObject({ code: 0, stdout: '{"lines":10}\n' });
    const message = `logmr: ada does not have permission to access job ${job}\n`;
    expect(await as("ada", "result", job)).toMatchObject({ code: 2, stderr: message });
    expect(await as("ada", "cancel", job, "--node", second.grpc)).toMatchObject({ code: 2, stderr: message });
  });

  test("only the user can read the key, and all nodes are known, including those that join later", async () => {
    const [name = ""] = readdirSync(join(directory, "ada/logmr"));
    const file = join(directory, "ada/logmr", name);
    const text = readFileSync(file, "utf8");
    expect(text.split("\n").slice(0, 2)).toEqual([`node ${first.grpc}`, `node ${second.grpc}`]);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    writeFileSync(file, text.replace(`node ${second.grpc}\n`, ""));
    expect(await as("ada", "query", lines("web"))).toMatchObject({ code: 0 });
    expect(readFileSync(file, "utf8")).toBe(text);
    expect(statSync(file).mode & 0o777).toBe(0o600);
  });
});

test("A program gets credential files and the TLS server name", async () => {
  const files = join(directory, "files");
  const secret = await token("--user", "prometheus", "--roles", "metrics");
  const { code, stdout } = await as("prometheus", "login", first.listen, "--token", secret, "--files", files);
  expect({ code, names: readdirSync(files).sort() }).toEqual({ code: 0, names: ["ca.pem", "cert.pem", "key.pem"] });
  expect(stdout).toMatch(/server name of every node is [0-9a-f]{20}\.logmr\.internal\.\n$/);
  for (const name of readdirSync(files)) expect(statSync(join(files, name)).mode & 0o777).toBe(0o600);
});

test("A token works only once, and is never logged", async () => {
  const secret = await token("--user", "eve");
  expect(await as("eve", "login", first.listen, "--token", secret)).toMatchObject({ code: 0 });
  const again = await as("mallory", "login", first.listen, "--token", secret);
  expect(again).toMatchObject({ code: 6, stderr: expect.stringMatching(/the token was already used by/) });
  const key = readFileSync(join(directory, "eve/logmr", readdirSync(join(directory, "eve/logmr"))[0] ?? ""), "utf8");
  for (const text of [secret, key.split("\n")[2] ?? "?"]) {
    expect(first.log() + second.log() + again.stderr).not.toContain(text);
  }
});

test("The audit log records who ran what, and who was denied", async () => {
  await signIn("dora", "--roles", "submit", "--sources", "web");
  const explicit = ["query", lines("web"), "--node", first.grpc] as const;
  expect(await as("dora", ...explicit)).toMatchObject({ code: 0 });
  await as("dora", "query", lines("app"), "--node", first.grpc);
  await runClient(["query", lines("app"), "--data-dir", dataDir("first")]);
  const text = readFileSync(join(dataDir("first"), "audit.log"), "utf8");
  const entries = text
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line) as AuditEntry);
  const hers = entries.filter(({ name }) => name === "dora");
  const submit = { call: "Jobs.Submit", sources: ["web"], from: expect.stringMatching(/^127\.0\.0\.1:\d+$/) };
  expect(hers).toEqual([
    expect.objectContaining({
      ...submit,
      sql: lines("web"),
      job: expect.stringMatching(/^[0-9a-f]{20}$/),
      outcome: "OK",
    }),
    expect.objectContaining({ call: "Jobs.GetResult", job: hers[0]?.job, outcome: "OK" }),
    expect.objectContaining({ ...submit, sql: lines("app"), job: null, outcome: "PERMISSION_DENIED" }),
  ]);
  const local = { name: null, from: null, sources: null, outcome: "OK" };
  expect(entries).toContainEqual(expect.objectContaining({ ...local, call: "Jobs.Submit", sql: lines("app") }));
  expect(entries).toContainEqual(expect.objectContaining({ ...local, call: "Admin.CreateToken", sql: null }));
  expect(text).not.toContain("logmr-join-");
  expect(statSync(join(dataDir("first"), "audit.log")).mode & 0o777).toBe(0o600);
});

test("Every node rejects a revoked user, who can then sign in again", async () => {
  await signIn("carol");
  const revoked = await runClient(["cluster", "revoke", "carol", "--data-dir", dataDir("first")]);
  expect(revoked).toMatchObject({ code: 0, stdout: "Revoked all certificates and tokens of carol on 2 of 2 nodes.\n" });
  for (const node of [first, second]) {
    const message = "logmr: your certificate was revoked; sign in again\n";
    expect(await as("carol", "members", "--node", node.grpc)).toMatchObject({ code: 2, stderr: message });
  }
  await signIn("carol");
  expect(await as("carol", "members")).toMatchObject({ code: 0 });
});

test.each(["first", "second"])("Revoking a user on the %s node invalidates the user's unused tokens", async (node) => {
  const [hers, his] = [await token("--user", `oncall-${node}`), await token("--user", "backup")];
  const revoked = await runClient(["cluster", "revoke", `oncall-${node}`, "--data-dir", dataDir(node)]);
  expect(revoked).toMatchObject({ code: 0, stderr: "" });
  const refused = await as("oncall", "login", first.listen, "--token", hers);
  expect(refused).toMatchObject({ code: 6, stderr: expect.stringContaining("revoked") });
  expect(await as("backup", "login", first.listen, "--token", his)).toMatchObject({ code: 0 });
});

test("Unknown user and source names cause a warning, and invalid source names an error", async () => {
  const cluster = (...flags: string[]) => runClient(["cluster", ...flags, "--data-dir", dataDir("first")]);
  expect(await cluster("revoke", "oncal")).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/warning: .*"oncal"/),
  });
  const createToken = (sources: string) => cluster("token", "--user", "typo", "--sources", sources);
  expect(await createToken("wbe,app")).toMatchObject({
    code: 0,
    stderr: 'logmr: warning: no member offers a source named "wbe"; the sources are: app, web\n',
  });
  expect(await createToken("web+app")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("not a valid source name"),
  });
});

test.each([
  [["127.0.0.1:1", "--token", "logmr-join-x"], 2, /--token is not valid; a token starts with logmr-join-/],
  [["nonsense", "--token", `logmr-join-${"A".repeat(43)}`], 2, /"nonsense" is not HOST:PORT/],
])("login explains invalid input: %j", async (flags, code, message) => {
  expect(await as("nobody", "login", ...flags)).toMatchObject({ code, stderr: expect.stringMatching(message) });
});

test("A client that has seen the new issuer never returns to a removed node", async () => {
  await signIn("frank");
  const recovery = ["--recovery", join(dataDir("first"), "recovery.key"), "--data-dir", dataDir("first")];
  expect(await runClient(["cluster", "remove", "second", "--yes", ...recovery])).toMatchObject({ code: 0 });
  const refused = { code: 6, stdout: "", stderr: expect.stringMatching(/replaced its issuer.*sign in again/) };
  expect(await as("frank", "query", lines("web"))).toMatchObject(refused);
  expect(await as("frank", "query", lines("web"), "--node", second.grpc)).toMatchObject(refused);
  expect(readFileSync(join(dataDir("second"), "audit.log"), "utf8")).not.toMatch(/"frank".*Jobs\.Submit/);

  // The removed node's older issuer does not invalidate the new certificate.
  await signIn("frank");
  expect(await as("frank", "members", "--node", second.grpc)).toMatchObject({ code: 6 });
  expect(await as("frank", "query", lines("web"))).toMatchObject({ code: 0, stdout: '{"lines":3}\n' });
});
