/** The Dashboards page over a local file: loading, editing, and saving after someone else. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Locator, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import type { PanelsRequest, SavedList } from "../../src/console/dashboards/model.js";
import type { Dashboard } from "../../src/job/dashboard.js";
import { type RunningConsole, startConsole } from "../support/console-process.js";
import { Processes } from "../support/node-process.js";
import { attributes, boxOf, describeInChromium, drag, type Tab } from "./chromium.js";
import { checkLooks } from "./console.js";

const HOSTILE = `<img src=x onerror=alert(1)> 'a' "b"`;

/** One hour, in which each minute has two lines of one tenant and one of the other. */
const LOG = Array.from({ length: 180 }, (_, index) => {
  const time = new Date(Date.parse("2026-03-02T10:00:00Z") + index * 20_000).toISOString();
  const record = { time, level: "error", tenant: index % 3 ? HOSTILE : "acme", duration_ms: index, msg: "failed" };
  return `${JSON.stringify(record)}\n`;
}).join("");

const SHOP: Dashboard = {
  name: "shop",
  title: HOSTILE,
  variables: ["tenant"],
  panels: [
    { title: "Tenants", search: "level:error", by: "tenant", chart: "bar" },
    { title: "Broken", sql: "SELECT $time, avg(tenant) GROUP BY ALL" },
    ...[1, 2, 3].map((least) => ({ title: `Over ${least}`, search: `duration_ms:>${least}`, width: 12 })),
    { title: "Last", sql: "SELECT $time, max(duration_ms) GROUP BY ALL" },
  ],
};

describeInChromium("The Dashboards page", ({ visit }) => {
  const processes = new Processes();
  const at = (name: string): string => join(processes.directory, name);
  const requests: PanelsRequest[] = [];
  let ui: RunningConsole;
  let tab: Tab;
  let page: Page;

  const panel = (name: string): Locator => page.getByRole("region", { name, exact: true });
  const press = (name: string): Promise<void> => page.getByRole("button", { name, exact: true }).click();
  async function choose(title: string, item: string): Promise<void> {
    await panel(title).getByLabel(`Menu of ${title}`).click();
    await press(item);
  }
  async function stored() {
    const { dashboards } = (await (await ui.call("dashboards")).json()) as SavedList;
    return dashboards.find(({ definition }) => definition.name === "shop");
  }
  const layout = async (): Promise<string | undefined> =>
    (await stored())?.definition.panels
      .slice(0, 2)
      .map(({ title, width = 6 }) => `${title} ${width}`)
      .join();
  async function saveElsewhere(change: Partial<Dashboard>): Promise<void> {
    const { definition, version } = (await stored()) ?? {};
    expect((await ui.call("dashboards/save", { definition: { ...definition, ...change }, version })).status).toBe(200);
  }

  beforeAll(async () => {
    writeFileSync(at("app.json"), LOG);
    ui = await startConsole(processes, [at("app.json"), "--dashboards", at("dashboards.yaml")]);
    await ui.call("dashboards/save", { definition: SHOP });
    tab = await visit(ui.url);
    page = tab.page;
    page.on("request", (request) => request.url().endsWith("/panels") && requests.push(request.postDataJSON()));
  });
  // Chromium logs every refused save.
  afterEach(() => expect(tab.errors.filter((error) => !/status of (400|409)/.test(error))).toEqual([]));
  afterAll(() => processes.close());

  it("loads the visible panels together, says why one fails, and filters by a variable", async () => {
    await page.getByRole("link", { name: "Dashboards" }).click();
    await panel("Broken").getByText(/avg/).waitFor();
    await panel("Over 1").locator("canvas").waitFor();
    expect(requests.map(({ panels }) => panels)).toEqual([[0, 1, 2, 3, 4]]);
    expect(await attributes(panel("Tenants").locator("data"), "value")).toEqual(["120", "60"]);
    await panel("Last").scrollIntoViewIfNeeded();
    await panel("Last").locator("canvas").waitFor();
    expect(requests.at(-1)?.panels).toEqual([5]);
    await page.getByText("tenant all").click();
    await press(HOSTILE);
    await panel("Tenants").getByText("acme").waitFor({ state: "detached" });
    expect(await attributes(panel("Tenants").locator("data"), "value")).toEqual(["120"]);
    expect(await page.getByRole("heading", { level: 1 }).textContent()).toBe(HOSTILE);
    expect(await page.locator("img").count()).toBe(0);
    await checkLooks(page, "dashboard");
  });

  it("moves, resizes, deletes and restores a panel", async () => {
    const expectLayout = async (expected: string): Promise<void> => {
      await page.locator(".dashboard-body:not([aria-busy=true])").waitFor();
      expect(await layout()).toBe(expected);
    };
    await choose("Broken", "Move earlier");
    await expectLayout("Broken 6,Tenants 6");
    await panel("Tenants").getByRole("heading").dragTo(panel("Broken"));
    await expectLayout("Tenants 6,Broken 6");
    const { x, y, width } = await boxOf(panel("Tenants"));
    await drag(page, x + width + 2, x + (width * 2) / 3, y + 50);
    await expectLayout("Tenants 4,Broken 6");
    await choose("Broken", "Delete");
    await expectLayout("Tenants 4,Over 1 12");
    await press("Undo");
    await expectLayout("Tenants 4,Broken 6");
  });

  it("keeps an edit through a reload, and applies it to the version that someone else saved", async () => {
    await choose("Broken", "Edit…");
    await page.getByLabel("Title").fill("Fixed");
    await page.getByLabel(/^SQL/).fill("SELECT $time, avg(duration_ms) GROUP BY ALL");
    await saveElsewhere({ title: "Theirs" });
    await page.reload();
    expect(await page.getByLabel("Title").inputValue()).toBe("Fixed");
    await checkLooks(page, "panel-dialog");
    await press("Save");
    await panel("Fixed").locator("canvas").waitFor();
    expect([await layout(), (await stored())?.definition.title]).toEqual(["Tenants 4,Fixed 6", "Theirs"]);
  });

  it("refuses YAML with the line of its mistake, and overwrites a newer version only on request", async () => {
    await press("YAML");
    const editor = page.getByRole("textbox", { name: "YAML" });
    const yaml = await editor.inputValue();
    await editor.fill(yaml.replace("title: Theirs", "titel: Mine"));
    await press("Save");
    await page
      .getByRole("alert")
      .getByText(/\b3\b.*titel/s)
      .waitFor();
    await checkLooks(page, "dashboard-yaml");
    await editor.fill(yaml.replace("Theirs", "Mine"));
    await saveElsewhere({ title: "Again" });
    await press("Save");
    await page.getByRole("alert").getByText("Again").waitFor();
    await checkLooks(page, "dashboard-conflict");
    await press("Keep mine");
    await page.getByRole("heading", { name: "Mine" }).waitFor();
  });

  it("saves a copy of the automatic dashboard", async () => {
    await page.getByRole("heading", { level: 1 }).click();
    await page.getByRole("link", { name: "app.json" }).click();
    await panel("Lines by level").locator("canvas").waitFor();
    await press("Save a copy");
    await page.getByLabel("Title").fill("My copy");
    await press("Save");
    await page.getByRole("heading", { name: "My copy" }).waitFor();
    expect(page.url()).toContain("name=my-copy");
  });
});
