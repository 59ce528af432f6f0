/** No secret of the cluster reaches a restricted node. The same check finds each of them on a full node. The tests run in order. */

import { spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";
import { MixedCluster } from "../../support/clusters/mixed-cluster.js";
import { MarkerSearch } from "../../support/find-marker.js";
import { CLIENT_FILE, freePort, runClient } from "../../support/node-process.js";
import { until } from "../../support/polling.js";

const cluster = new MixedCluster();
afterAll(() => cluster.processes.close());

const canaries = ["row", "joined", "listed", "column", "probed", "query", "rule", "title", "dashboard", "receiver"].map(
  (name) => `canary${name}`,
);
const inputOf = (node: string): Buffer => readFileSync(cluster.path(`${node}.input`));

/** Base64 depends on the alignment of the text. */
const encodingsOf = (text: string): string[] => [
  text,
  Buffer.from(text).toString("hex"),
  ...[0, 1, 2].map((skipped) => Buffer.from(text.slice(skipped)).toString("base64").replace(/.=+$/, "")),
];

function foundOn(node: string): string[] {
  const input = inputOf(node);
  return canaries.filter(
    (canary) =>
      encodingsOf(canary).some((text) => input.includes(text)) ||
      new MarkerSearch(canary, cluster.path(node)).search().withMarker.size > 0,
  );
}

const lineOf = (fields: object): string =>
  `${JSON.stringify({ time: new Date().toISOString(), level: "error", message: "order paid", ...fields })}\n`;

async function succeed(command: readonly string[], node = "a"): Promise<string> {
  const { code, stdout, stderr } = await cluster.run(command, node);
  expect(code, stderr).toBe(0);
  return stdout;
}

beforeAll(async () => {
  const padding = lineOf({ user: "ada" }).repeat(2_000);
  cluster.append(
    "a",
    "app/app.json",
    padding + lineOf({ rare: "canaryprobed" }) + padding.repeat(2) + lineOf({ user: "canaryrow" }),
  );
  for (const name of ["ada", "canarylisted"])
    cluster.append("a", "vault/people.json", lineOf({ name, team: "canaryjoined", canarycolumn: 1 }));
  for (const name of ["b", "edge"])
    cluster.append(name, "app/app.json", lineOf({ user: "ada", mail: "ada@example.com" }));
  const recording = (node: string) => ({
    NODE_OPTIONS: `--require ${JSON.stringify(join(packageRoot(), "test/e2e/restricted/record-input.cjs"))}`,
    RECORD_INPUT_TO: cluster.path(`${node}.input`),
  });
  const keep = ["--keep", "app=1d", "--keep-delay", "200ms", "--keep-min-free", "0%", "--keep-in"];
  await cluster.addFull("a", ["app", "vault"], ["--keep", "vault=1d", ...keep, cluster.path("bucket")]);
  await Promise.all([
    cluster.addFull("b", ["app"], [], recording("b")),
    cluster.addRestricted("edge", ["app"], [...keep, "cluster"], recording("edge")),
  ]);
  await cluster.members();
  canaries.push(
    JSON.parse(readFileSync(cluster.path("a", "trust", "cluster.json"), "utf8"))
      .issuerKey.split("\n")[1]
      .slice(-14),
  );
});

afterEach(() => expect(foundOn("edge")).toEqual([]));

test.each([
  "SELECT user, count(*) FROM 'app:' GROUP BY 1 ORDER BY 2 DESC LIMIT 5",
  "SELECT count(*) FROM 'vault:' WHERE name <> 'canaryquery'",
  "SELECT team, count(*) FROM 'app:' AS a JOIN 'vault:' AS v ON a.user = v.name GROUP BY 1",
  "SELECT count(*) FROM 'app:' WHERE user IN (SELECT name FROM 'vault:')",
  "SELECT count(*) FROM 'app:' WHERE user NOT IN (SELECT user FROM 'app:' WHERE _node = 'a')",
  "SELECT count(*) FROM 'app:' AS a WHERE EXISTS (SELECT 1 FROM 'vault:' AS v WHERE v.name = a.user)",
  "SELECT user FROM 'app:' INTERSECT SELECT name FROM 'vault:'",
  "SELECT max(rare) FROM 'app:'",
])("%s", async (sql) => {
  await succeed(["query", sql], "b");
  await succeed(["result", (await succeed(["submit", sql])).trim()]);
});

test.each([
  "SELECT user IN (SELECT name FROM 'vault:') AS known, count(*) FROM 'app:' GROUP BY 1",
  "SELECT count(*) FROM records('app:') WHERE user IN (SELECT name FROM 'vault:')",
  "SELECT count(*) FROM 'app:' WHERE user IN (SELECT name AS _file FROM 'vault:')",
  "SELECT count(*) FROM 'app:' AS a JOIN 'vault:' AS v ON a.user < v.name",
  "SELECT count(*) FROM 'app:' AS a CROSS JOIN (SELECT name, team FROM 'vault:' LIMIT 1) AS v WHERE a.user <> v.team",
  "SELECT (SELECT max(team) FROM 'vault:' AS v WHERE v.name = a.user) FROM 'app:' AS a LIMIT 1",
])("%s is answered or refused", async (sql) => {
  const { code, stderr } = await cluster.run(["query", sql]);
  expect([0, 2], stderr).toContain(code);
});

test.each([
  "search order -n 5 -C 1",
  "search rare:* app:",
  "patterns app:",
  "why app:",
  "report app:",
  "secrets app:",
  "sources",
  "doctor",
  "forget canaryquery vault: --yes",
  "forget absent app: --yes",
  "cache clear",
])("%s", async (command) => {
  const { code, stderr } = await cluster.run(command.split(" "));
  // Some commands report their findings with exit code 1.
  expect([0, 1], stderr).toContain(code);
});

test("tail", async () => {
  const tail = spawn(process.execPath, [CLIENT_FILE, "tail", "followed", "--data-dir", cluster.path("a")]);
  cluster.processes.adopt(tail);
  let output = "";
  tail.stdout.on("data", (data) => (output += data));
  for (const [node, user] of [
    ["edge", "grace"],
    ["a", "canaryrow"],
    ["edge", "linus"],
  ]) {
    cluster.append(node, "app/app.json", lineOf({ message: `followed ${user}` }));
    await until(
      () => output.includes(user),
      () => output,
    );
  }
  tail.kill();
});

test("Rules, receivers and dashboards", async () => {
  const rule = { every: "10s", window: "1h", above: 1_000_000, notify: ["chat"] };
  const files = {
    alerts: {
      receivers: [{ name: "chat", webhook: `http://127.0.0.1:${await freePort()}/canaryreceiver` }],
      rules: [
        { ...rule, name: "other", search: "canaryrule", sources: ["vault"] },
        { ...rule, name: "canarytitle", search: "evaluatedhere", sources: ["app"] },
      ],
    },
    dashboards: {
      dashboards: [{ name: "shop", sources: ["app"], panels: [{ title: "canarydashboard", search: "order" }] }],
    },
  };
  for (const [command, content] of Object.entries(files)) {
    writeFileSync(cluster.path("applied.yaml"), JSON.stringify(content));
    await succeed([command, "apply", cluster.path("applied.yaml")]);
  }
  await until(() => inputOf("edge").includes("evaluatedhere"), cluster.nodes.a.log);
});

test("MCP", async () => {
  const client = new Client({ name: "test", version: "1" });
  await client.connect(
    new StdioClientTransport({
      command: process.execPath,
      args: [CLIENT_FILE, "mcp", "--data-dir", cluster.path("a")],
    }),
  );
  try {
    for (const [name, given] of [
      ["sources", {}],
      ["query", { sql: "SELECT DISTINCT _node, user" }],
    ])
      expect(JSON.stringify(await client.callTool({ name, arguments: given }))).toContain("edge");
  } finally {
    await client.close();
  }
});

test.each([
  ["limited", "--sources=app:*.json"],
  ["masked", "--mask=emails"],
])("A %s user", async (name, flag) => {
  const [home, { listen, grpc }] = [{ XDG_CONFIG_HOME: cluster.path(name) }, cluster.nodes.a];
  await runClient(["login", listen, "--token", await cluster.token("--user", name, flag)], home);
  const { stdout, stderr } = await runClient(
    ["query", "SELECT DISTINCT _node, user, mail FROM 'app:'", "--node", grpc],
    home,
  );
  expect(stdout, stderr).toContain("edge");
  expect(stdout.includes("ada@example.com")).toBe(name === "limited");
});

test("A full node has every canary", () => {
  expect(foundOn("b")).toEqual(canaries);
  expect(cluster.nodes.a.log()).not.toContain("invalid reply");
});
