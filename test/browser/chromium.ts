/** Opens pages in the local Chromium through playwright-core. The browser can reach only loopback. */

import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Browser, BrowserContextOptions, Locator, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect } from "vitest";
import { builtFile } from "../../src/base/package-root.js";
import { removeDirectory, temporaryDirectory } from "../support/directories.js";
import { findChromium } from "../support/find-chromium.js";

const CHROMIUM = findChromium();

const FLAGS = [
  "--disable-gpu",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--no-first-run",
  "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
];

/** Playwright's timeout per step. It is generous, so that tests pass on a busy machine. */
const STEP_TIMEOUT_MS = 120_000;

export const PHONE = { viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true } as const;

export interface Tab {
  readonly page: Page;
  /** Errors that the page logged or threw. */
  readonly errors: readonly string[];
  /** URLs that the page requested, other than its own. */
  readonly requests: readonly string[];
}

interface OpenOptions extends BrowserContextOptions {
  /** The URL fragment, such as `#status=45`. */
  readonly hash?: string;
}

interface Reports {
  /** Writes a log and runs `logmr report` on it. Returns the path of the page. */
  readonly write: (name: string, log: string | Buffer, ...args: readonly string[]) => string;
  /** Opens a page from a file, like an email attachment. The window is 1400 pixels wide by default. */
  readonly open: (file: string, options?: OpenOptions) => Promise<Tab>;
  /** Opens a URL, with access to the clipboard. It does not wait for the page's script. */
  readonly visit: (url: string, options?: BrowserContextOptions) => Promise<Tab>;
}

/** A suite whose tests share one browser. Without Chromium it is skipped, and its title says why. */
export function describeInChromium(title: string, suite: (reports: Reports) => void): void {
  const reason = CHROMIUM === undefined ? " (skipped: there is no chromium)" : "";
  describe.skipIf(CHROMIUM === undefined)(`${title}${reason}`, () => {
    let browser: Browser;
    let directory: string;

    beforeAll(async () => {
      directory = temporaryDirectory("browser");
      const { chromium } = await import("playwright-core");
      browser = await chromium.launch({ executablePath: CHROMIUM ?? "", args: FLAGS });
    });

    afterAll(async () => {
      await browser?.close();
      removeDirectory(directory);
    });

    suite({
      write: (name, log, ...args) => {
        writeFileSync(join(directory, name), log);
        const command = [builtFile("bin/logmr.js"), "report", name, "-o", `${name}.html`, "--quiet", ...args];
        const outcome = spawnSync(process.execPath, command, { cwd: directory, encoding: "utf8" });
        expect(outcome).toMatchObject({ status: 0, stderr: "" });
        return join(directory, `${name}.html`);
      },
      open: (file, options = {}) => open(browser, file, options),
      visit: (url, options) => visit(browser, url, { permissions: ["clipboard-read", "clipboard-write"], ...options }),
    });
  });
}

async function visit(browser: Browser, url: string, options: BrowserContextOptions): Promise<Tab> {
  const page = await browser.newPage({ viewport: { width: 1400, height: 900 }, ...options });
  page.setDefaultTimeout(STEP_TIMEOUT_MS);
  const [address] = url.split("#");
  const errors: string[] = [];
  const requests: string[] = [];
  page.on("pageerror", (error) => errors.push(String(error)));
  page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
  page.on("request", (request) => request.url().split("#")[0] !== address && requests.push(request.url()));
  await page.goto(url);
  return { page, errors, requests };
}

async function open(browser: Browser, file: string, { hash = "", ...options }: OpenOptions): Promise<Tab> {
  const tab = await visit(browser, `${pathToFileURL(file).href}${hash}`, options);
  // A page without a script is ready once it has loaded.
  const ready = tab.page.locator("html[data-ready=true], html:not(:has(script))");
  if (options.javaScriptEnabled !== false) await ready.waitFor({ state: "attached" });
  return tab;
}

const AXE_RULES = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];

/** Returns the violations of WCAG 2.2 A and AA and of axe-core's best practices, with the elements that have them. */
export async function accessibilityFindings(page: Page): Promise<readonly string[]> {
  const { default: axe } = await import("axe-core");
  if (await page.evaluate("window.axe === undefined")) await page.evaluate(`${axe.source}; true`);
  // Without `resultTypes`, axe also computes a selector for every element that passes.
  const options = { runOnly: AXE_RULES, resultTypes: ["violations"], iframes: false, preload: false };
  return await page.evaluate(`axe.run(document, ${JSON.stringify(options)})
    .then(({ violations }) => violations.map(({ id, nodes }) =>
      id + ": " + nodes.slice(0, 5).map(({ target }) => target.join(" ")).join(", ")))`);
}

/** Returns the visible text of the first matching element. */
export const textOf = (page: Page, selector: string): Promise<string> =>
  // biome-ignore lint/performance/useDomNodeTextContent: hidden text must not count
  page.locator(selector).first().innerText();

/** Returns an attribute of each matching element. */
export const attributes = (elements: Locator, name: string): Promise<string[]> =>
  elements.evaluateAll((all, attribute) => all.map((one) => one.getAttribute(attribute)), name);

export async function boxOf(element: Locator): Promise<Readonly<Record<"x" | "y" | "width" | "height", number>>> {
  const box = await element.boundingBox();
  if (box === null) throw new Error(`${element} is not visible`);
  return box;
}

/** Drags the mouse horizontally, in viewport pixels. */
export async function drag({ mouse }: Page, fromX: number, toX: number, y: number): Promise<void> {
  await mouse.move(fromX, y);
  await mouse.down();
  await mouse.move(toX, y, { steps: 2 });
  await mouse.up();
}

/** Clicks a button, and reads the file that the browser then saves. */
export async function downloaded(button: Locator): Promise<{ readonly name: string; readonly text: string }> {
  const [download] = await Promise.all([button.page().waitForEvent("download"), button.click()]);
  return { name: download.suggestedFilename(), text: readFileSync(await download.path(), "utf8") };
}
