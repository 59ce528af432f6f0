/** Explore's chart and waterfall, the options of panels, and silences with labels or a start. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { COMPLETE } from "../../src/client/combined-status.js";
import { coverageOf } from "../../src/console/explore/lines.js";
import { noteOf } from "../../src/job/note.js";
import { startConsole, startSecuredCluster } from "../support/console-process.js";
import { Processes, runClient } from "../support/node-process.js";
import { LONGEST_WAIT_MS } from "../support/polling.js";
import { describeInChromium } from "./chromium.js";
import { checkLooks } from "./console.js";

const SQL = "SELECT $time, route, p95(duration_ms) GROUP BY ALL";

/** One trace of 12 spans per minute. The fastest route, /r11, slows down, and still stays the fastest. */
function spanLine(index: number, startMs: number): string {
  const [minute, step] = [Math.floor(index / 12), index % 12];
  return JSON.stringify({
    time: new Date(startMs + minute * 60_000 + step * 20),
    level: "info",
    message: `step ${step}`,
    service: `service-${step % 3}`,
    route: `/r${step}`,
    trace_id: `trace-${100 + minute}`,
    span_id: `s${step}`,
    parent_id: step === 0 ? "" : `s${step >> 1}`,
    duration_ms: step === 11 && minute < 30 ? 5 : 1200 - 100 * step,
  });
}

describeInChromium("Views for people on call", ({ visit }) => {
  const processes = new Processes();
  const at = (name: string): string => join(processes.directory, name);
  let ui: Awaited<ReturnType<typeof startConsole>>;
  beforeAll(async () => {
    mkdirSync(at("web"));
    const startMs = Date.now() - 50 * 60_000;
    const lines = Array.from({ length: 48 * 12 }, (_, index) => `${spanLine(index, startMs)}\n`);
    writeFileSync(at("web/app.log"), lines.join(""));
    const cluster = await startSecuredCluster(processes, { one: ["--logs", `web=${at("web")}`] });
    ui = await startConsole(processes, [], await cluster.signIn("ada"));
  }, 60_000);
  afterAll(() => processes.close());

  async function open(path: string) {
    const { page } = await visit(ui.url, { viewport: { width: 1400, height: 900 } });
    await page.goto(`${ui.url.split("#")[0]}#/${path}`);
    const button = (name: string) => page.getByRole("button", { name, exact: true });
    return { page, button, menu: (name: string) => page.getByRole("combobox", { name, exact: true }) };
  }

  it("says that nothing looks wrong in a short log without errors", async () => {
    const lines = Array.from(
      { length: 600 },
      (_, second) => `${new Date(Date.now() - (600 - second) * 1000).toISOString()} INFO done\n`,
    );
    writeFileSync(at("short.log"), lines.join(""));
    const { page } = await visit((await startConsole(processes, [at("short.log")])).url);
    await expect.poll(() => page.locator("main").textContent(), { timeout: 30_000 }).toContain("Nothing looks wrong.");
  });

  it("says up to when an absent node is included, and what was not checked", async () => {
    const { page } = await open("explore?tz=UTC");
    const time = new Date(Date.now() - 60_000).toISOString();
    const notes = [noteOf("kept-until", "", [], { node: "web-2", time })];
    const coverage = coverageOf({
      status: { ...COMPLETE, absentHolders: ["web-2", "web-3"] },
      bytes: 1,
      skippedBytes: 0,
      notes,
    });
    await page.route(/explore\/(?:search|why)$/, async (route) => {
      const response = await route.fetch();
      const replaced: Readonly<Record<string, unknown>> = { coverage, unchecked: ["Silence was not checked."] };
      const body = (await response.text()).replace(/.+/g, (line) =>
        JSON.stringify(JSON.parse(line), (key, value) => replaced[key] ?? value),
      );
      await route.fulfill({ response, body });
    });
    await page.reload();
    await expect
      .poll(() => page.locator("main").textContent(), { timeout: LONGEST_WAIT_MS })
      .toMatch(
        new RegExp(
          `web-3 is not included. web-2 is down, and included up to .*${time.slice(11, 16)}.* Silence was not checked.`,
        ),
      );
    // The page retries an incomplete result, and a request that is being forwarded would fail when the console stops.
    await page.unrouteAll({ behavior: "wait" });
  });

  it("says that the cluster is busy, keeps the last result, and tries again", async () => {
    const { page } = await open("explore?q=step");
    const rows = page.locator(".row");
    await page.locator(".explore[data-phase=done]").waitFor();
    const shown = await rows.first().textContent();
    let refusals = 0;
    await page.route(/explore\/search$/, (route) => {
      refusals += 1;
      return route.fulfill({ status: 503, json: { error: { code: "busy", message: "too many queries" } } });
    });
    await page.evaluate(() => {
      location.hash = "#/explore?q=nowhere";
    });
    const band = page.getByText("The cluster is busy.");
    await band.waitFor();
    expect([await rows.first().textContent(), refusals]).toEqual([shown, 1]);
    await page.unroute(/explore\/search$/);
    await band.waitFor({ state: "detached", timeout: 60_000 });
    await expect.poll(() => rows.count(), { timeout: 30_000 }).toBe(0);
  });

  it("charts a percentile with the route that slowed, and continues in Query", async () => {
    const { page, button, menu } = await open("explore?q=step");
    await button("Chart").click();
    await menu("Show").selectOption("p95");
    await menu("By").selectOption("route");
    await page.locator(".series-toggle", { hasText: "/r11" }).waitFor();
    expect(await page.locator(".series-toggle").count()).toBe(10);
    await checkLooks(page, "explore-chart");
    await page.getByRole("link", { name: "Open in Query" }).click();
    await page.locator(".query-result canvas").waitFor();
    const allTime = await ui.call("query", { sql: "SELECT $time, count(*) FROM 'web:' GROUP BY ALL" });
    expect(allTime.status).toBe(200);
  });

  it("shows a trace as a waterfall", async () => {
    const { page } = await open("explore");
    await page.locator(".row", { hasText: "step 11" }).first().click();
    await page.getByRole("button", { name: /^This trace/ }).click();
    const spans = page.getByRole("list", { name: "Spans" }).getByRole("button");
    expect(await spans.first().textContent()).toMatch(/step 0 service-0.*1\.2 s/);
    expect(await spans.count()).toBe(12);
    await checkLooks(page, "explore-waterfall");
  });

  it("draws text, thresholds and a logarithmic axis, and keeps them in an edit", async () => {
    const panels = [
      { title: "Runbook", text: "<b>Read</b> https://example.com/runbook.", width: 12 },
      { title: "Latency", sql: SQL, scale: "log", thresholds: [2000], width: 12 },
    ];
    const definition = { name: "shop", sources: ["web"], panels };
    expect((await ui.call("dashboards/save", { definition })).status).toBe(200);
    const { page, button } = await open("dashboards?name=shop");
    expect(await page.locator(".plot-threshold").textContent()).toBe("2 s");
    expect(await page.locator(".panel-text").textContent()).toBe(panels[0]?.text);
    expect(await page.locator(".panel-text a").getAttribute("href")).toBe("https://example.com/runbook");
    await checkLooks(page, "dashboard-options");
    await page.getByRole("img", { name: "Menu of Latency" }).click();
    await button("Edit…").click();
    await page.getByLabel("Thresholds").fill("50, 2000");
    await checkLooks(page, "dashboard-panel-form");
    await button("Save").click();
    await page.locator(".plot-threshold").getByText("50 ms").waitFor();
    await page.getByText("log scale").waitFor();
  });

  it("silences a label from the page, and a later time from the command", async () => {
    const rule = { name: "busy", sources: ["web"], sql: "SELECT service, count(*) GROUP BY ALL", above: 1 };
    expect((await ui.call("alerts/save", { rules: JSON.stringify({ rules: [rule] }) })).status).toBe(200);
    const flags = ["--label", "service=service-2", "--from", "now+2h", "--data-dir", at("data-one")];
    expect((await runClient(["alerts", "silence", "busy", ...flags])).stdout).toContain("holds back service=service-2");
    const { page, button, menu } = await open("alerts?rule=busy&silence=busy");
    await menu("Applies to").selectOption("typed");
    await page.getByLabel("Labels, one per line").fill("service = service-1");
    await checkLooks(page, "silence-form");
    await page.getByRole("dialog").getByRole("button", { name: "Silence" }).click();
    await button("End").waitFor();
    await page.locator(".alert-details canvas").waitFor();
    await checkLooks(page, "silence-list");
    await button("Remove").click();
    await button("Remove").waitFor({ state: "detached" });
    const silences = [{ labels: { service: "service-1" }, by: "ada" }];
    expect(await (await ui.call("alerts")).json()).toMatchObject([{ silencedUntil: null, silences }]);
  });
});
