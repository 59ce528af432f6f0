/** Runs each command that a page shows in a shell, and checks that it returns the page's rows and counts. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { builtFile } from "../../src/base/package-root.js";
import { SeededRandom } from "../../src/base/seeded-random.js";
import { WEEKDAYS } from "../../src/report/verdict/times.js";
import { removeDirectory, temporaryDirectory } from "../support/directories.js";
import { REAL_LOGS } from "../support/real-logs.js";
import { attributes, describeInChromium, downloaded } from "./chromium.js";

type Row = Record<string, string | number>;

const REAL_LOG = join(REAL_LOGS, "apache_combined_10k.log");
const LOGMR = builtFile("bin/logmr.js");
const FORMAT =
  '$host|$remote_addr|[$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent" $request_time';
const URLS = [
  "/it's/$HOME/`id`!!\u202e",
  "/blog/1",
  "/blog/a.css",
  "/cart?item=1",
  "/blog/two",
  "/app.js",
  "/",
  "/blog/7",
];
const AGENTS = [
  "Mozilla/5.0 (X11; Linux x86_64; rv:125.0) Gecko/20100101 Firefox/125.0",
  "Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/126.0.0.0 Safari/537.36",
  "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) HeadlessChrome/126.0.0.0 Safari/537.36",
  "Googlebot/2.1",
  "sqlmap/1.7",
  "-",
];

/** Ten days in India's time zone, with every field that the panels use. Any field may be missing. */
function logText(): string {
  const random = new SeededRandom(3);
  const pick = <Value>(values: readonly Value[]) => values[random.below(1 + random.below(values.length))];
  const lines = Array.from({ length: 2400 }, (_, index) => {
    const time = new Date(Date.UTC(2026, 2, 2, 0, 6 * index)).toISOString();
    const url = pick(URLS) ?? "";
    const origin = `${pick(["a.example", "-", "b.example"])}|${pick(["8.8.8", "10.0.0", "193.99.144"])}.${random.below(9)}`;
    const request = `"${random.chance(0.1) ? "-" : `GET ${url} HTTP/1.1`}" ${pick([200, 404, 500, 304])} ${random.below(900)}`;
    const referrer = pick(["-", "https://a.example/", "none", "https://one.example/x", "https://two.example/"]);
    const seconds = random.chance(0.2) ? "-" : 0.01 * 2 ** URLS.indexOf(url);
    return `${origin}|[${time.slice(8, 10)}/Mar/2026:${time.slice(11, 19)} +0530] ${request} "${referrer}" "${pick(AGENTS)}" ${seconds}\n`;
  });
  return `${lines.join("")}no request\n`;
}

const directory = temporaryDirectory("commands");
afterAll(() => removeDirectory(directory));
writeFileSync(join(directory, "my access.log"), logText());
mkdirSync(join(directory, "nginx"));
writeFileSync(join(directory, "nginx/access.log"), logText().replace(/^.*\|(.*)\|(.*) \S+$/gm, "$1 - - $2"));
writeFileSync(
  join(directory, "nginx/error.log"),
  "2026/03/03 10:15:30 [error] 12#12: *1 open() failed, client: 8.8.8.1, server: a.example\n".repeat(50),
);

/** Runs like an interactive shell, where `!` is special. */
function resultOf(command: string): Row[] {
  const input = `set -o history -o histexpand\nlogmr() { "$NODE" "$LOGMR" "$@"; }\n${command} --output json --quiet\n`;
  const env = { ...process.env, NODE: process.execPath, LOGMR, HISTFILE: "" };
  return JSON.parse(execFileSync("bash", [], { input, env, cwd: directory, encoding: "utf8" }));
}

/** Tolerances: a page rounds bytes to three digits, and stores durations in buckets that are 10% wide. */
const ROUNDING: Record<string, number> = { sent: 0.005, rate: 1e-5, average: 0.11, p95: 0.11, longest: 0.11 };

/** Returns the rows that the panel saves. */
async function checkPanel(page: Page, id: string, maxRows: number): Promise<Row[]> {
  const [command = ""] = await attributes(page.locator(`#panel-${id} .drawer [data-copy]`), "data-copy");
  const result = resultOf(command);
  const saved: Row[] = JSON.parse((await downloaded(page.locator(`[data-save='${id}:json']`))).text);
  if (id === "heat") {
    const hours = result.map(({ weekday, hour, requests }) => `${WEEKDAYS[Number(weekday)]} ${hour} ${requests}`);
    const shown = saved
      .filter(({ total }) => total !== 0)
      .map(({ weekday, hour, total }) => `${weekday} ${hour} ${total}`);
    expect.soft(shown.sort(), command).toEqual(hours.sort());
    return saved;
  }
  const names = await attributes(page.locator(`#panel-${id} [data-open]`), "title");
  const shown = saved.slice(0, id === "unparsed" ? maxRows : Math.min(maxRows, names.length)).map(Object.values);
  const expected = result.slice(0, maxRows).map((row, place) =>
    Object.entries(row).map(([name, value], column) => {
      const found = shown[place]?.[column];
      return Math.abs(found - Number(value)) <= Number(value) * (ROUNDING[name] ?? Number.NaN) ? found : value;
    }),
  );
  expect.soft(shown, command).toEqual(expected);
  return saved;
}

/** The first row's command finds as many lines as the row has requests. */
async function checkLines(page: Page, id: string, saved: readonly Row[]): Promise<void> {
  const rows = await attributes(page.locator(`#panel-${id} [data-open]`), "data-open");
  const { requests } = saved[0] ?? {};
  if (rows.length === 0 || requests === undefined) return;
  await page.locator(`[data-open='${rows[0]}']`).dispatchEvent("click");
  const [command = ""] = await attributes(page.locator(`#panel-${id} .detail [data-copy]`), "data-copy");
  expect.soft(resultOf(command.replace("SELECT _raw", "SELECT 1")).length, command).toBe(requests);
  await page.locator(`[data-open='${rows[0]}']`).dispatchEvent("click");
}

async function choose(page: Page, filter: string, index: number): Promise<void> {
  await page.locator(`[data-filter=${filter}]`).selectOption({ index });
}

const REPORTS = [
  {
    name: "a log with a format, a time range and a condition",
    args: ["my access.log", "--format", FORMAT, "--since", "2026-03-03", "--until", "2026-03-11T12:00:00Z"],
    where: ["--where", "bytes != 7 -- why not"],
    panels: 13,
    rows: 10,
  },
  { name: "a folder with other logs", args: ["nginx"], where: [], panels: 11, rows: 10 },
  // A page names only the largest members, so rare ones are missing further down.
  { name: "a real log", args: [REAL_LOG], where: [], panels: 11, rows: 3 },
];

describeInChromium("the commands on the page", ({ open }) => {
  for (const { name, args, where, panels, rows } of REPORTS) {
    const lacksLog = args[0] === REAL_LOG && !existsSync(REAL_LOG);
    const title = `of ${name}${lacksLog ? " (skipped: there is no such log)" : ""}`;
    describe.skipIf(lacksLog)(title, { timeout: 180_000 }, () => {
      let page: Page;
      let ids: string[];

      beforeAll(async () => {
        execFileSync(process.execPath, [LOGMR, "report", ...args, ...where, "--quiet", "-o", "page.html"], {
          cwd: directory,
        });
        ({ page } = await open(join(directory, "page.html")));
        ids = await attributes(page.locator("[data-command]"), "data-command");
        for (const id of ids) await page.locator(`[data-command=${id}]`).dispatchEvent("click");
      });
      afterAll(() => page?.close());

      it("return what each panel, tab and row shows", async () => {
        expect(ids).toHaveLength(panels);
        for (const id of ids) {
          const tabs = await attributes(page.locator(`#panel-${id} [data-tab]`), "data-tab");
          for (const tab of tabs.length === 0 ? [undefined] : tabs.reverse()) {
            if (tab !== undefined) await page.locator(`[data-tab='${tab}']`).dispatchEvent("click");
            await checkLines(page, id, await checkPanel(page, id, rows));
          }
        }
      });

      it("apply the time range and the visitor filter", async () => {
        await choose(page, "time", 1);
        await page.keyboard.press("p");
        for (const id of ids) await checkPanel(page, id, rows);
        await page.keyboard.press("Escape");
      });

      it("apply a search that matches a country name", async () => {
        await page.getByRole("searchbox").fill("germ");
        await page.locator("#panel-status .empty").waitFor();
        expect(await checkPanel(page, "countries", rows)).toMatchObject([{ country: "DE" }]);
        await page.keyboard.press("Escape");
      });

      if (args[0] === REAL_LOG) return;
      it("apply the status, the directory and the sort order", async () => {
        await choose(page, "section", 1);
        await page.keyboard.press("e");
        for (const order of ["pages:visitors", "errors:errorShare", "clients:name"])
          await page.locator(`[data-sort='${order}']`).dispatchEvent("click");
        for (const id of ids) await checkPanel(page, id, rows);
      });
    });
  }
});
