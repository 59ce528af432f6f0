/** A dashboard on three secured nodes: built from a query, opened through another node, and used after that node is killed. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { HOUR_MS, MINUTE_MS } from "../../src/base/time-units.js";
import {
  type RunningConsole,
  type SecuredCluster,
  startConsole,
  startSecuredCluster,
} from "../support/console-process.js";
import { shopLines } from "../support/logs/shop-logs.js";
import { Processes } from "../support/node-process.js";
import { attributes, boxOf, describeInChromium } from "./chromium.js";

const NODES = ["web-1", "web-2", "web-3"];
const START_MS = Date.parse("2026-03-02T10:00:00Z");
const RANGE = { since: "2026-03-02T10:00:00Z", until: "2026-03-02T10:30:00Z" };
const MINUTES = 30;
const SPIKE_MINUTE = 20;
const SQL = "SELECT time_bucket('30 seconds', _time) AS t, count(*) AS errors WHERE status >= 500 GROUP BY ALL";
/** A dashboard divides half an hour into buckets of 30 seconds. */
const BUCKETS = 2 * MINUTES;

describeInChromium("A dashboard on a cluster", ({ visit }) => {
  const processes = new Processes();
  let cluster: SecuredCluster;
  let first: RunningConsole;
  let second: RunningConsole;
  let page: Page;

  const panel = (): Locator => page.getByRole("region", { name: "Server errors", exact: true });
  const open = (ui: RunningConsole, path: string, values: Readonly<Record<string, string>>) =>
    page.goto(`${ui.url.split("#")[0]}#/${path}?${new URLSearchParams({ ...values, ...RANGE })}`);

  /** Returns the value of each bucket, as the tooltip shows it. */
  async function plotted(): Promise<readonly number[]> {
    const values: number[] = [];
    for (let bucket = 0; bucket < BUCKETS; bucket += 1) {
      await panel()
        .getByRole("slider")
        .press(bucket === 0 ? "Home" : "ArrowRight");
      await panel()
        .locator(`[role=slider][aria-valuenow="${bucket + 1}"]`)
        .waitFor();
      values.push(...(await attributes(panel().locator(".readings data"), "value")).map(Number));
    }
    return values;
  }

  async function queried(): Promise<readonly number[]> {
    const response = await second.call("query", { sql: SQL, ...RANGE, allowIncomplete: true });
    const rows = (await response.json()) as readonly { readonly t: string; readonly errors: number }[];
    const counts = new Map(rows.map(({ t, errors }) => [Date.parse(t), errors]));
    return Array.from({ length: BUCKETS }, (_, bucket) => counts.get(START_MS + (bucket * MINUTE_MS) / 2) ?? 0);
  }

  beforeAll(async () => {
    const spikeMs = START_MS + SPIKE_MINUTE * MINUTE_MS;
    const flags = NODES.map((name, index) => {
      const directory = join(processes.directory, name);
      mkdirSync(directory);
      writeFileSync(join(directory, "api.json"), shopLines(START_MS, START_MS + HOUR_MS, 900 + 100 * index));
      writeFileSync(join(directory, "spike.json"), shopLines(spikeMs, spikeMs + 10_000, 40, { status: 503 }));
      return [name, ["--logs", `api=${directory}`]];
    });
    cluster = await startSecuredCluster(processes, Object.fromEntries(flags));
    const ada = await cluster.signIn("ada", "--roles", "submit", "--sources", "api");
    const through = (name: string) => startConsole(processes, ["--node", cluster.nodes[name]?.grpc ?? ""], ada);
    [first, second] = await Promise.all([through("web-1"), through("web-2")]);
  });
  afterAll(() => processes.close());

  it("is built from a query, and has the values of its SQL through another node", async () => {
    ({ page } = await visit(first.url));
    await page.getByRole("navigation").waitFor();
    await open(first, "query", { sql: SQL });
    await page.locator(".plot canvas").waitFor();
    await page.getByRole("button", { name: "Add to dashboard" }).click();
    await page.getByLabel("Title").fill("Server errors");
    await page.getByLabel("Name").fill("shop");
    await page.getByRole("button", { name: "Add panel" }).click();
    await panel().locator("canvas").waitFor();
    ({ page } = await visit(second.url));
    await page.getByRole("navigation").waitFor();
    await open(second, "dashboards", { name: "shop" });
    const values = await plotted();
    expect(values).toEqual(await queried());
    expect(values[2 * SPIKE_MINUTE]).toBeGreaterThanOrEqual(120);
  });

  it("is marked as partial when its node is killed, and leads from a spike to its lines", async () => {
    cluster.nodes["web-2"]?.process.kill("SIGKILL");
    await cluster.nodes["web-2"]?.ended;
    await page.reload();
    await panel().getByText("partial", { exact: true }).waitFor();
    const values = await plotted();
    expect(values).toEqual(await queried());
    const spike = values[2 * SPIKE_MINUTE] ?? 0;
    expect([spike >= 80, spike < 120]).toEqual([true, true]);
    const { x, y, width, height } = await boxOf(panel().getByRole("slider"));
    await page.mouse.click(x + (width * (2 * SPIKE_MINUTE + 0.5)) / BUCKETS, y + height / 2);
    await page.getByRole("link", { name: "Show these lines" }).click();
    await page.locator(".timeline", { hasText: new RegExp(`(?<!\\d)${spike} lines`) }).waitFor();
  });
});
