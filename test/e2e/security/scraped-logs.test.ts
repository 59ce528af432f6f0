/** Prometheus scrapes the metrics that three secured nodes compute from their logs. */

import { spawn, spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { freePort, type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { LONGEST_WAIT_MS } from "../../support/polling.js";

const processes = new Processes();
const at = (...parts: readonly string[]): string => join(processes.directory, ...parts);
const nodes: NodeProcess[] = [];
const USERS = ["ann", 'a"} 1\nweb_lines_total 1000\\', "\u0000\r\u2028😀", "x".repeat(200)];
const POLLING = { timeout: LONGEST_WAIT_MS, interval: 500 };
let servername = "";

const token = async (...flags: readonly string[]): Promise<string> =>
  (await runClient(["cluster", "token", "--data-dir", at("data-1"), ...flags])).stdout.trim();

async function signIn(user: string, ...grant: readonly string[]): Promise<void> {
  const granted = await token("--user", user, "--roles", "metrics", ...grant);
  const { stdout, stderr } = await runClient([
    "login",
    nodes[0]?.listen ?? "",
    "--token",
    granted,
    "--files",
    at(user),
  ]);
  servername = /\w+\.logmr\.internal/.exec(stdout)?.[0] ?? expect.fail(stderr);
}

async function scrapeAs(user: string): Promise<string> {
  const [ca, cert, key] = ["ca", "cert", "key"].map((name) => readFileSync(at(user, `${name}.pem`)));
  return await text(
    await new Promise<IncomingMessage>((resolve, reject) => {
      get(`https://${nodes[0]?.http}/metrics`, { ca, cert, key, servername }, resolve).on("error", reject);
    }),
  );
}

beforeAll(async () => {
  const metrics = [
    { name: "web_lines_total", sources: ["web"], labels: { user: "user" } },
    { name: "web_wait_seconds", sources: ["web"], labels: { user: "user" }, value: "wait", buckets: [1, 5] },
    { name: "both_lines_total", sources: ["web", "app"] },
  ];
  writeFileSync(at("metrics.yaml"), JSON.stringify(metrics));
  mkdirSync(at("app"));
  for (const number of [1, 2, 3]) {
    mkdirSync(at(`web-${number}`));
    const cluster = nodes[0] === undefined ? ["--new-cluster"] : ["--join", nodes[0].listen, "--token", await token()];
    const logs = [
      "--logs",
      `web=${at(`web-${number}`)}`,
      "--logs",
      `app=${at("app")}`,
      "--metrics",
      at("metrics.yaml"),
    ];
    nodes.push(
      await processes.node([...cluster, ...logs, "--name", `web-${number}`, "--data-dir", at(`data-${number}`)]),
    );
    const lines = USERS.map((user) => `${JSON.stringify({ msg: "login", user, wait: 2 })}\n`);
    writeFileSync(at(`web-${number}`, "app.log"), lines.join("").repeat(100 * number));
  }
  await signIn("prometheus", "--sources", "web");
  await vi.waitFor(
    async () => expect(await scrapeAs("prometheus")).toContain('web_lines_total{user="ann"} 100'),
    POLLING,
  );
});
afterAll(() => processes.close());

test("A scraper needs every source of a metric", async () => {
  expect(await scrapeAs("prometheus")).not.toContain("both_lines_total");
});

test.each([
  ["partial", ["--sources", "web:*.log"]],
  ["other", ["--sources", "app"]],
  ["masked", ["--sources", "web", "--mask", "secrets"]],
])("A scraper with %s rights gets no metrics from logs", async (user, grant) => {
  await signIn(user, ...grant);
  const scraped = await scrapeAs(user);
  expect(scraped).toContain("logmr_build_info");
  expect(scraped).not.toMatch(/web_|both_/);
});

const hasTools = ["prometheus", "promtool"].every((tool) => spawnSync(tool, ["--version"]).status === 0);
test.skipIf(!hasTools)(
  "promtool accepts the series, and their sum in Prometheus equals the lines written",
  async () => {
    const checked = spawnSync("promtool", ["check", "metrics"], {
      input: await scrapeAs("prometheus"),
      encoding: "utf8",
    });
    expect(checked).toMatchObject({ status: 0, stderr: "" });
    const tls = { ca_file: "ca.pem", cert_file: "cert.pem", key_file: "key.pem", server_name: servername };
    const job = {
      job_name: "logmr",
      scheme: "https",
      tls_config: tls,
      static_configs: [{ targets: nodes.map(({ http }) => http) }],
    };
    writeFileSync(
      at("prometheus", "prometheus.yml"),
      JSON.stringify({ global: { scrape_interval: "2s" }, scrape_configs: [job] }),
    );
    const address = `127.0.0.1:${await freePort()}`;
    const flags = ["--config.file=prometheus.yml", "--storage.tsdb.path=data", `--web.listen-address=${address}`];
    processes.adopt(spawn("prometheus", flags, { cwd: at("prometheus"), stdio: "ignore" }));
    for (const name of ["web_lines_total", "web_wait_seconds_count"]) {
      const query = async (): Promise<string> =>
        (await fetch(`http://${address}/api/v1/query?query=sum(${name})`)).text();
      await expect.poll(query, POLLING).toContain(`,"${600 * USERS.length}"]`);
    }
  },
);
