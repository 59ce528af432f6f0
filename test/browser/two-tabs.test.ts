/** Seeded edits of one dashboard in two tabs. A model of independent cells says what must be stored after each save. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { SavedList } from "../../src/console/dashboards/model.js";
import { type RunningConsole, startConsole } from "../support/console-process.js";
import { Processes } from "../support/node-process.js";
import { RandomStream } from "../support/random-stream.js";
import { describeInChromium } from "./chromium.js";

const STEPS = 40;
/** All panels have the same title. The test tells them apart by `top`, which it never changes. */
const TOPS = [1, 2, 3];
const CELLS = ["title", "markers", ...TOPS.map((top) => `search ${top}`)];

/** The value of each cell. Every value is written once. */
type Cells = Readonly<Record<string, string>>;

interface Editor {
  readonly page: Page;
  /** An edit that was typed and not saved. `seen` is the dashboard from which it began. */
  open?: { readonly seen: Cells; readonly cell: string; readonly value: string } | undefined;
}

describeInChromium("One dashboard in two tabs", ({ visit }) => {
  const processes = new Processes();
  let ui: RunningConsole;
  afterAll(() => processes.close());
  beforeAll(async () => {
    const log = join(processes.directory, "app.json");
    writeFileSync(log, `{"time":"2026-03-02T10:00:00Z","level":"info","msg":"up"}\n`);
    ui = await startConsole(processes, [log, "--dashboards", join(processes.directory, "dashboards.yaml")]);
  });

  const item = async () => ((await (await ui.call("dashboards")).json()) as SavedList).dashboards[0];
  async function stored(): Promise<Cells | undefined> {
    const { title, markers, panels } = (await item())?.definition ?? {};
    const searches = panels?.map(({ top, search }) => [`search ${top}`, search]);
    return searches && { title, markers, ...Object.fromEntries(searches) };
  }
  const press = (page: Page, name: string): Promise<void> => page.getByRole("button", { name, exact: true }).click();

  async function type(page: Page, seen: Cells, cell: string, value: string, asYaml: boolean): Promise<void> {
    await page.goto(`${ui.url.split("#")[0]}#/dashboards?name=shop${asYaml ? "&yaml=1" : ""}`);
    await page.reload();
    if (asYaml) {
      const editor = page.getByRole("textbox", { name: "YAML" });
      return await editor.fill((await editor.inputValue()).replace(seen[cell] ?? "", value));
    }
    const isSetting = !cell.startsWith("search");
    if (isSetting) await page.getByText("More", { exact: true }).click();
    else
      await page
        .getByLabel("Menu of Twin")
        .nth(Number(cell.slice(-1)) - 1)
        .click();
    await press(page, isSetting ? "Settings…" : "Edit…");
    const name = isSetting ? cell : "search";
    await page.locator(`dialog input[name=${name}]`).fill(value);
  }

  it.each([1, 2])("loses no change without a choice, with seed %i", { timeout: 300_000 }, async (seed) => {
    const random = new RandomStream(seed, "edits");
    const panels = TOPS.map((top) => ({ title: "Twin", top, search: `first${top}x` }));
    const definition = { name: "shop", title: "firstTitle", markers: "firstMarkers", panels };
    await ui.call("dashboards/save", { definition, version: (await item())?.version });
    let expected = await stored();
    const editors: Editor[] = [{ page: (await visit(ui.url)).page }, { page: (await visit(ui.url)).page }];
    let choices = 0;
    for (let step = 0; step < STEPS; step++) {
      const editor = random.pick(editors);
      const { page, open } = editor;
      if (open === undefined) {
        if (expected === undefined) continue;
        editor.open = {
          seen: expected,
          cell: random.pick(random.chance(0.5) ? CELLS : CELLS.slice(-1)),
          value: `value${step}x`,
        };
        await type(page, expected, editor.open.cell, editor.open.value, random.chance(0.4));
        continue;
      }
      if (expected !== undefined && random.chance(0.15)) {
        await ui.call("dashboards/delete", { name: "shop", version: (await item())?.version });
        expected = undefined;
      }
      if (random.chance(0.5)) await page.reload();
      const { seen, cell, value } = open;
      const save = async (button: string): Promise<void> => {
        await Promise.all([page.waitForResponse(/dashboards\/edit$/), press(page, button)]);
      };
      await save("Save");
      let isMine = true;
      if (expected?.[cell] !== seen[cell]) {
        await page
          .locator(".conflicts")
          .getByText(expected?.[cell] ?? "deleted", { exact: true })
          .waitFor();
        expect(await stored()).toEqual(expected);
        isMine = expected === undefined || random.chance(0.5);
        await save(isMine ? "Keep mine" : "Keep theirs");
        choices += 1;
      }
      await page.getByText(/^Saved\./).waitFor();
      await page.locator(".conflicts").waitFor({ state: "detached" });
      await page.locator("dialog").waitFor({ state: "detached" });
      if (isMine) expected = { ...(expected ?? seen), [cell]: value };
      expect(await stored(), `step ${step}`).toEqual(expected);
      editor.open = undefined;
    }
    expect(choices).toBeGreaterThan(0);
    for (const { page } of editors) await page.close();
  });

  it("keeps a query running, and the editor's text, while another page is shown", async () => {
    const { page } = await visit(ui.url);
    let [requests, release] = [0, (): void => undefined];
    const held = new Promise<void>((resolve) => {
      release = resolve;
    });
    await page.route("**/query/events", async (route) => {
      requests += 1;
      await held;
      await route.continue();
    });
    await page.getByRole("link", { name: "Query" }).click();
    await page.getByRole("textbox", { name: "SQL" }).fill("SELECT count(*) + 41 AS answer");
    await press(page, "Run");
    await page.getByRole("button", { name: "Cancel" }).waitFor();
    await page.getByRole("navigation").getByRole("link", { name: "Sources" }).click();
    await page.getByRole("heading", { name: "Sources" }).waitFor();
    release();
    await page.getByRole("navigation").getByRole("link", { name: "Query" }).click();
    await page.getByRole("region", { name: "Result" }).getByText("42").waitFor();
    expect(requests).toBe(1);
    await page.getByRole("textbox", { name: "SQL" }).fill("SELECT unfinished");
    await page.reload();
    await page.getByRole("textbox", { name: "SQL" }).getByText("unfinished").waitFor();
  });
});
