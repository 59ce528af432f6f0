/** The Explore page, on three secured nodes with a planted incident, and on local files with hostile text. */

import { appendFileSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { type RunningConsole, startConsole } from "../support/console-process.js";
import { writeIncident } from "../support/logs/write-incident.js";
import { Processes } from "../support/node-process.js";
import { writeStreamingLogs } from "../unit/analysis/streaming-logs.js";
import { boxOf, describeInChromium, downloaded, drag, type Tab, textOf } from "./chromium.js";
import { checkLooks, copied, startIncidentCluster } from "./console.js";

const processes = new Processes();
afterAll(() => processes.close());

const button = (page: Page, name: string | RegExp) => page.getByRole("button", { name }).first();
const numberIn = (text: string): number => Number(/[\d,]+/.exec(text)?.[0].replaceAll(",", ""));
const settled = (page: Page) => page.locator(".explore[data-phase=done] .timeline:not(.is-stale)").waitFor();

/** Returns the lines of a download. */
async function download(page: Page, form: string): Promise<readonly string[]> {
  await page.getByText("Download", { exact: true }).click();
  return (await downloaded(button(page, form))).text.trimEnd().split(/\r?\n/);
}

async function search(page: Page, text: string): Promise<void> {
  await page.getByRole("combobox").fill(text);
  await page.keyboard.press("Enter");
}

/** Runs the copied command with more arguments, and returns its output. */
async function runCopied(page: Page, ui: RunningConsole, more: string, code = 0): Promise<string> {
  const outcome = await ui.run(`${await copied(page, "Copy command")} ${more}`);
  expect(outcome.code, outcome.stderr).toBe(code);
  return outcome.stdout;
}

type Found = Readonly<Record<"level" | "node" | "file" | "raw", string>>;

/** Checks the total, the levels and the facets of the origin against the copied command. Returns its records. */
async function checkCounts(page: Page, ui: RunningConsole, code = 0): Promise<readonly Found[]> {
  await settled(page);
  const lines = (await runCopied(page, ui, "--output ndjson", code)).split("\n").slice(0, -1);
  const records: readonly Found[] = lines.map((line) => JSON.parse(line));
  expect(numberIn(await textOf(page, ".total"))).toBe(records.length);
  for (const level of new Set(records.map((record) => record.level))) {
    const shown = numberIn(await textOf(page, `[data-level=${level ?? "none"}]`));
    expect(shown, level).toBe(records.filter((record) => record.level === level).length);
  }
  const byFile = [...new Set(records.map(({ file }) => file))].map((one) => records.filter(({ file }) => file === one));
  const shown = (await page.locator("[data-column=_file] .lines").allTextContents()).map(numberIn);
  expect(shown).toEqual(byFile.map(({ length }) => length).sort((left, right) => right - left));
  return records;
}

describeInChromium("Explore", ({ visit }) => {
  let ui: RunningConsole;
  let tab: Tab;

  async function start(args: readonly string[], variables?: NodeJS.ProcessEnv): Promise<void> {
    ui = await startConsole(processes, args, variables);
    tab = await visit(ui.url);
    await settled(tab.page);
  }

  /** Loads a view. */
  async function show(query = ""): Promise<Page> {
    await tab.page.goto("about:blank");
    await tab.page.goto(new URL(`#/explore?${query}`, ui.url).href);
    await settled(tab.page);
    return tab.page;
  }

  afterEach(() => expect(tab.errors).toEqual([]));

  describe("for local files", () => {
    const logs = join(processes.directory, "local");

    beforeAll(async () => {
      writeIncident(logs, { scenario: "deploy", seed: 1, hours: 2 });
      await start([logs]);
    });

    afterAll(() => tab.page.close());

    test("the keyboard completes a search, corrects it, opens a trace and returns to the same row", async () => {
      const page = await show("q=_file:*app.log");
      const { keyboard } = page;
      const box = page.getByRole("combobox");
      for (const key of ["/", "End", "Space", "l", "e", "v", "Tab", "e", "r", "Tab"]) await keyboard.press(key);
      await keyboard.type(" (nosuchword");
      await keyboard.press("Enter");
      expect(await textOf(page, ".mistake")).toContain('this "(" is not closed');
      await checkLooks(page, "explore-mistake");
      await button(page, "Add )").press("Enter");
      await button(page, /^Without \(nosuchword\) [\d,]+ lines$/).press("Enter");
      expect(await box.inputValue()).toBe("_file:*app.log level:error");
      await settled(page);
      for (const key of ["j", "j", "j", "k", "Enter"]) await keyboard.press(key);
      const open = page.locator("[data-index='1'] .row[aria-expanded=true]");
      await open.waitFor();
      await button(page, "This trace in all files").press("Enter");
      await page.getByText(/1 line in \d+ ms\. The search does not apply here/).waitFor();
      await keyboard.press("Escape");
      await open.and(page.locator(":focus")).waitFor();
    });

    test("each of several incidents has a card, which explains it", async () => {
      const directory = join(processes.directory, "several");
      writeStreamingLogs(directory, { seed: 1 }, ({ age, operation, channel, machine }) => [
        age < 110 && operation === "manifest" && { slowdown: 10 },
        age < 40 && channel === "channel-c" && { error: "shard is read-only" },
        age < 20 && machine === "edge-d" && { isLost: true },
      ]);
      const { page, errors } = await visit((await startConsole(processes, [directory])).url);
      await page.getByRole("heading", { name: "Three things need attention." }).waitFor();
      expect(await page.locator(".incident b").allTextContents()).toEqual([
        expect.stringMatching(/^Errors began at 17:2\d$/),
        expect.stringMatching(/^edge-d stopped logging at 17:39$/),
        expect.stringMatching(/^manifest slowed at 16:(?:09|1\d)$/),
      ]);
      await page.locator(".durations", { hasText: "manifest" }).waitFor();
      const total = await textOf(page, ".total");
      await button(page, /manifest slowed/).click();
      const slow = numberIn((await page.getByText(/^[\d,]+ slow requests since/).textContent()) ?? "");
      const csv = await download(page, "CSV");
      expect(csv).toHaveLength(1 + slow);
      expect(csv.slice(1).filter((row) => !row.includes(",manifest,"))).toEqual([]);
      expect([await textOf(page, ".total"), await page.getByRole("combobox").inputValue()]).toEqual([total, ""]);
      await checkLooks(page, "explore-table");
      await button(page, "Patterns").click();
      await page.getByText(`1 pattern in ${slow.toLocaleString("en-US")} lines`).waitFor();
      await button(page, "What’s different").click();
      await page.locator(".difference", { hasText: "manifest" }).waitFor();
      await checkLooks(page, "explore-incidents");
      await button(page, "Show these requests").click();
      await expect.poll(() => page.getByRole("combobox").inputValue()).toMatch(/^latency_ms:>=\d/);
      expect(errors).toEqual([]);
      await page.close();
    });

    test("the time range and the zone follow to another page", async () => {
      const { page } = await visit(ui.url, { timezoneId: "Asia/Tokyo" });
      await page.locator(".time-range").click();
      await page.getByText("Times are in Asia/Tokyo. Use UTC").waitFor();
      await page.getByLabel("From", { exact: true }).fill("2026-03-10 22:00");
      await page.getByLabel("To", { exact: true }).fill("2026-03-10 22:30");
      await button(page, "Apply").click();
      await page.getByRole("link", { name: "Report" }).click();
      await page.locator(".report-page .time-range", { hasText: "Mar 10 22:00 to 22:30" }).waitFor();
      expect(await copied(page, "Copy command")).toContain(
        "2026-03-10T13:00:00Z --until 2026-03-10T13:30:00Z --tz Asia/Tokyo",
      );
      await page.close();
    });

    test("Alert on this drafts a rule that logmr alerts test replays in the same way", async () => {
      const page = await show();
      await button(page, "Alert on this").click();
      const outcome = (await page.getByText(/^It would have fired .* It would still be firing/).textContent()) ?? "";
      await checkLooks(page, "explore-alert");
      const file = join(processes.directory, "rule.yaml");
      writeFileSync(file, await copied(page, "Copy YAML"));
      const [{ episodes }] = JSON.parse((await ui.run(`logmr alerts test ${file} ${logs}`)).stdout);
      expect(episodes).toHaveLength(numberIn(outcome));
    });

    test("What's different says so if the only rise ended before the time range", async () => {
      const lines = Array.from({ length: 3 * 3600 }, (_, second) => {
        const time = new Date(Date.UTC(2026, 2, 2, 10, 0, second)).toISOString();
        return `${JSON.stringify({ time, level: second >= 3600 && second < 3900 ? "error" : "info", msg: "done" })}\n`;
      });
      const file = join(processes.directory, "earlier.log");
      writeFileSync(file, lines.join(""));
      const local = await startConsole(processes, [file]);
      const { page } = await visit(local.url);
      await button(page, "What’s different").click();
      await page.getByRole("heading", { name: /back to normal by 11:05/ }).waitFor();
      expect(await textOf(page, ".why .notice")).toContain("No rise was found from 12:00 to 13:00.");
      await page.close();
      await local.stop();
    });

    test("Live shows new lines, holds them while a row is open, and counts those of a flood", async () => {
      const page = await show("q=marker&live=1");
      const write = (count: number, message: string): void => {
        const line = JSON.stringify({ time: new Date().toISOString(), level: "error", message });
        appendFileSync(join(logs, "web-2/app.log"), `${line}\n`.repeat(count));
      };
      await page.getByText("Waiting for a match").waitFor();
      write(1, "marker one");
      await button(page, /marker one/).click();
      write(1, "marker two");
      await page.getByText("1 new line").waitFor();
      expect(await page.locator(".row").count()).toBe(1);
      await page.keyboard.press("Space");
      await button(page, /marker two/).waitFor();
      write(3000, "marker flood");
      await page
        .getByText(/[\d,]+ lines skipped, with [\d,]+ errors/)
        .first()
        .waitFor();
      expect(await copied(page, "Copy command")).toBe(`logmr tail -e marker --tz UTC ${logs}`);
      await button(page, "Show them").click();
      await page.locator(".total", { hasText: "3,000 lines" }).waitFor();
    });

    test("hostile text is inert in the page, in the search and in the copied command", async () => {
      const directory = join(processes.directory, "hostile");
      mkdirSync(directory);
      const texts = [
        "<img src=x onerror=alert(1)>",
        `'; touch ${directory}/x; '`,
        `$(touch ${directory}/y) \`id\``,
        '") OR (*',
        "a\u001b[201~\u202eb",
      ];
      const name = "<b>it's `$(id)` OR</b>";
      // Each text has a different count. Every tenth line does not parse, and so has no timestamp.
      const lines = Array.from({ length: 3000 }, (_, index) => {
        const text = texts[Math.floor(Math.sqrt(index % 25))];
        const time = new Date(Date.UTC(2026, 2, 2, 10, 0, 2 * index)).toISOString();
        return index % 10 === 9
          ? `panic ${text}`
          : JSON.stringify({ time, level: "info", msg: `${index} ${text}`, [name]: text });
      });
      writeFileSync(join(directory, "<i>'$(id).log"), `${lines.join("\n")}\n`);
      const local = await startConsole(processes, [directory]);
      const { page, errors } = await visit(local.url);
      const all = await checkCounts(page, local);
      expect(all.length).toBeGreaterThan(1800);
      await page.getByText("The range counts back from the newest line").waitFor();
      const values = page.locator(".facet", { hasText: name }).locator(".value");
      expect(await values.count()).toBe(texts.length);
      for (const index of texts.keys()) {
        await search(page, "");
        await settled(page);
        const promised = numberIn((await values.nth(index).locator(".lines").textContent()) ?? "");
        await values.nth(index).click();
        const records = await checkCounts(page, local);
        expect(records).toHaveLength(promised);
        expect(new Set(records.map(({ raw }) => JSON.parse(raw)[name])).size).toBe(1);
      }
      await page.locator(".row").first().click();
      await page.locator(".fields li", { hasText: name }).waitFor();
      expect(await page.locator(".explore :is(img, li b, li i:not([class]))").count()).toBe(0);
      await search(page, "");
      await settled(page);
      const end = page.getByText(`End of ${all.length.toLocaleString("en-US")} lines.`);
      await expect
        .poll(
          async () => {
            await page.locator(".scroller").evaluate((scroller) => scroller.scrollTo(0, scroller.scrollHeight));
            return await end.count();
          },
          { timeout: 120_000 },
        )
        .toBe(1);
      expect(await page.locator(".row").count()).toBeLessThan(100);
      expect(await textOf(page, ".explore")).not.toMatch(/(?![\n\t])[\p{Cc}\p{Cf}]/u);
      expect({ errors, files: readdirSync(directory).length }).toEqual({ errors: [], files: 1 });
    });
  });

  describe("for three secured nodes", () => {
    let cluster: Awaited<ReturnType<typeof startIncidentCluster>>;

    beforeAll(async () => {
      cluster = await startIncidentCluster(processes);
      await start([], await cluster.signIn("ada", "--roles", "read,submit"));
    });

    test("three clicks lead from the first screen to the node, the version and the lines of the deployment", async () => {
      const { page } = tab;
      const { onset, values } = cluster.truth;
      await page.getByRole("heading", { name: /^Errors began at/ }).waitFor();
      const [, shownOnset] = /^Errors began at ([\d:]+)\.$/.exec(await textOf(page, "h1")) ?? [];
      const apartMs = Math.abs(Date.parse(`${onset?.slice(0, 11)}${shownOnset}Z`) - Date.parse(onset ?? ""));
      expect(Math.min(apartMs, 86_400_000 - apartMs)).toBeLessThan(120_000);
      await button(page, "See what’s different").click();
      await page.locator(".difference").first().waitFor();
      const summary = await textOf(page, ".why h2");
      expect(summary).toContain(values.node);
      expect(summary).toContain(values.version);
      const printed = JSON.parse(await runCopied(page, ui, "--output json"));
      const [lead, ...others] = printed.incidents[0].summary;
      expect(summary).toBe(`${lead}\n${others.join(" ")}`);
      expect(numberIn(await textOf(page, ".why h3 small"))).toBe(printed.window.matches);
      await checkLooks(page, "explore-why");
      await button(page, `Show ${values.node} at`).click();
      await page.locator(".is-anchor .row", { hasText: "unknown setting DB_POOL_SIZE" }).click();
      await page.locator(".fields li", { hasText: `version${values.version}` }).waitFor();
      await checkLooks(page, "explore-around");
      // The list renders only nearby rows, and the traffic before the anchor depends on the time of day.
      const scrollToInstallation = async (): Promise<number> => {
        await page.locator(".around .scroller").evaluate((scroller) => scroller.scrollBy(0, -60));
        return await page.locator(".around .row", { hasText: `installing shop ${values.version}` }).count();
      };
      await expect.poll(scrollToInstallation, { timeout: 30_000 }).toBe(1);
    });

    test("the counts are those of the copied command, after a facet, a zoom, Back and a copied link", async () => {
      const page = await show();
      const all = await checkCounts(page, ui);
      const nodes = page.locator("[data-column=_node] .value");
      await nodes.filter({ hasText: "web-1" }).click();
      await nodes.filter({ hasText: "web-3" }).click();
      expect(await page.getByRole("combobox").inputValue()).toBe("node:(web-1 OR web-3)");
      const { x, y, width } = await boxOf(page.getByRole("slider"));
      await settled(page);
      await drag(page, x + width / 2, x + width * 0.75, y + 50);
      const zoomed = await checkCounts(page, ui);
      expect(zoomed.length / all.length).toBeCloseTo(2 / 3 / 4, 1);
      expect(await nodes.count()).toBe(3);
      await page.goBack();
      await settled(page);
      const total = await textOf(page, ".total");
      expect(numberIn(total)).toBeGreaterThan(3 * zoomed.length);
      const link = new URL(await copied(page, "Copy link"));
      expect(link.hash).toMatch(/^#\/explore\?.*since=[^&]+Z&until=[^&]+Z/);
      expect(await textOf(await show(`${link.hash.split("?")[1]}&tab=patterns`), ".total")).toBe(total);
      await page.locator(".pattern").first().waitFor();
      const patterns: readonly { readonly lines: number }[] = JSON.parse(await runCopied(page, ui, "--output json"));
      expect((await page.locator(".pattern b").allTextContents()).map(numberIn)).toEqual(
        patterns.map(({ lines }) => lines),
      );
      await checkLooks(page, "explore-patterns");
    });

    test("a column sorts all matches, and a saved view opens them again", async () => {
      const page = await show("q=_file:*app.log&cols=-");
      const records = await checkCounts(page, ui);
      await page.getByText("Columns", { exact: true }).click();
      await page.getByRole("checkbox", { name: "duration_ms" }).last().check();
      await page.keyboard.press("Escape");
      await page.getByRole("group", { name: "Sort by" }).getByRole("button", { name: "duration_ms" }).click();
      const longest = Math.max(...records.map(({ raw }) => Number(/"duration_ms":([\d.]+)/.exec(raw)?.[1] ?? 0)));
      await page.locator("[data-index='0'] .is-number", { hasText: String(longest) }).waitFor();
      expect((await download(page, "Text")).toSorted()).toEqual(records.flatMap(({ raw }) => raw.split("\n")).sort());
      await page.getByText("Views", { exact: true }).click();
      await button(page, "Save this view").click();
      await page.getByLabel("Name").fill("Slow <b>requests</b>");
      await checkLooks(page, "explore-save");
      await page.getByRole("button", { name: "Save", exact: true }).click();
      await page.getByText("View saved.").waitFor();
      await show();
      await page.getByRole("navigation").getByRole("link", { name: "Slow <b>requests</b>" }).click();
      await page.getByRole("button", { name: /^duration_ms ?, descending/ }).waitFor();
      expect(await page.getByRole("combobox").inputValue()).toBe("_file:*app.log");
    });

    test("without a node, it names the node and counts the lines of the others", async () => {
      // A fixed range does not change the tab's request when the search is repeated.
      await show(`tab=patterns&since=${cluster.truth.onset}&until=${new Date().toISOString()}`);
      await tab.page.locator(".pattern").first().waitFor();
      cluster.nodes["web-3"]?.process.kill("SIGKILL");
      await tab.page.locator(".results").getByText("web-3 is not included.").waitFor();
      await show("node=web-3&file=web:app.log&offset=0");
      await tab.page.locator(".around").getByText("web-3 is not responding").waitFor();
      const page = await show("since=2h");
      expect(await textOf(page, ".coverage")).toContain("2 of 3 nodes, without web-3");
      expect(await textOf(page, ".headline")).toContain("web-3 is not included.");
      expect(new Set((await checkCounts(page, ui, 4)).map(({ node }) => node))).toEqual(new Set(["web-1", "web-2"]));
      await checkLooks(page, "explore-down");
    });
  });
});
