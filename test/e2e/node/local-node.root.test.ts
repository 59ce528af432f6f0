/** The node's own user needs no address and no setup: commands use a socket in the data directory. */

import { spawnSync } from "node:child_process";
import { mkdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { credentials } from "@grpc/grpc-js";
import { afterAll, beforeAll, expect, test } from "vitest";
import { builtFile } from "../../../src/base/package-root.js";
import { AdminClient } from "../../../src/generated/logmr/v1/admin.js";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { environment } from "../../support/spawn-node.js";

const processes = new Processes();
const logs = join(processes.directory, "logs");
const home = join(processes.directory, "home");
const dataDir = join(home, "logmr");
const QUERY = "SELECT count(*) AS lines FROM 'web:*.log'";
let node: NodeProcess;

beforeAll(async () => {
  mkdirSync(logs);
  writeFileSync(join(logs, "access.log"), '10.0.0.1 - - [10/Oct/2024:13:00:00 +0000] "GET / HTTP/1.1" 200 7\n');
  node = await processes.node(["--logs", `web=${logs}`, "--data-dir", dataDir]);
});
afterAll(() => processes.close());

test("Commands use the node of --data-dir", async () => {
  const members = await runClient(["members", "--data-dir", dataDir]);
  expect(members).toMatchObject({ code: 0, stderr: "" });
  expect(JSON.parse(members.stdout)).toMatchObject([{ id: node.id }]);
  const result = await runClient(["query", QUERY, "--data-dir", dataDir]);
  expect(result).toMatchObject({ code: 0, stdout: '{"lines":1}\n' });
});

test("Without --node and --data-dir, they use the node with the default data directory", async () => {
  const commands = [["members"], ["query", QUERY], ["submit", QUERY, "--wait"], ["report", "web:*.log"]];
  for (const command of commands) expect(await runClient(command, { XDG_DATA_HOME: home })).toMatchObject({ code: 0 });
});

test("LOGMR_DATA_DIR selects the node, and never falls back to another one", async () => {
  const members = await runClient(["members"], { LOGMR_DATA_DIR: dataDir });
  expect(JSON.parse(members.stdout)).toMatchObject([{ id: node.id }]);
  const token = await runClient(["cluster", "token"], { LOGMR_DATA_DIR: dataDir });
  expect(token.stderr).toMatch(/this node has no credentials/);
  const elsewhere = await runClient(["members"], { LOGMR_DATA_DIR: logs, XDG_DATA_HOME: home });
  expect(elsewhere).toMatchObject({ code: 6, stderr: expect.stringContaining(logs) });
});

const canMount = spawnSync("unshare", ["--map-root-user", "--mount", "true"]).status === 0;

test.skipIf(!canMount)(`Commands find the node of the systemd service${canMount ? "" : " (needs unshare)"}`, () => {
  // In a private mount namespace, this test's node has the data directory /var/lib/logmr.
  const client = [process.execPath, builtFile("bin/logmr.js"), "members"];
  const script = `mount --bind ${home} /var/lib && exec "$@"`;
  const { stdout } = spawnSync("unshare", ["--map-root-user", "--mount", "sh", "-c", script, "sh", ...client], {
    env: { ...environment(), XDG_DATA_HOME: logs, XDG_CONFIG_HOME: logs },
    encoding: "utf8",
  });
  expect(JSON.parse(stdout)).toMatchObject([{ id: node.id }]);
});

test("members retire accepts --data-dir before and after the subcommand", async () => {
  for (const name of ["lost-1", "lost-2"]) await processes.node(["--name", name, "--join", node.listen]);
  await eventually(async () => {
    const { stdout } = await runClient(["members", "--data-dir", dataDir]);
    return JSON.parse(stdout).length === 3 ? { found: true, seen: stdout } : { seen: stdout };
  });
  const after = await runClient(["members", "retire", "lost-1", "--yes", "--data-dir", dataDir]);
  expect(after).toMatchObject({ code: 0, stdout: expect.stringContaining("Retired lost-1") });
  const before = await runClient(["members", "--data-dir", dataDir, "retire", "lost-2", "--yes"]);
  expect(before).toMatchObject({ code: 0, stdout: expect.stringContaining("Retired lost-2") });
});

test("No other user can open the socket", () => {
  expect(statSync(join(dataDir, "trust")).mode & 0o777).toBe(0o700);
});

test.each([
  [["--data-dir", "/no/such/directory"], 6, /no node is running with the data directory \/no\/such\/directory/],
  [["--data-dir", dataDir, "--node", "localhost:1"], 2, /--node and --data-dir cannot be used together/],
])("A command that cannot connect gives the reason: %j", async (flags, code, message) => {
  expect(await runClient(["members", ...flags])).toMatchObject({ code, stderr: expect.stringMatching(message) });
});

test("A token needs a node with credentials", async () => {
  const client = new AdminClient(`unix:${join(dataDir, "trust/admin.sock")}`, credentials.createInsecure());
  const refused = await new Promise((resolve) =>
    client.createToken(
      { uses: undefined, redeemMs: undefined, user: undefined, reusable: false, restrictedSources: [] },
      resolve,
    ),
  );
  client.close();
  expect(refused).toMatchObject({ details: expect.stringMatching(/this node has no credentials/) });
});
