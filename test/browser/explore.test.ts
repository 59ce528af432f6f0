/** The Explore page, on three secured nodes with a planted incident. */

import { join } from "node:path";
import type { Page } from "playwright-core";
import { afterAll, expect, test } from "vitest";
import { packageRoot } from "../../src/base/package-root.js";
import { type RunningConsole, startConsole } from "../e2e/console-process.js";
import { Processes } from "../e2e/node-process.js";
import { describeInChromium, textOf } from "./chromium.js";
import { checkLooks, copied, startIncidentCluster } from "./console.js";

const processes = new Processes();
afterAll(() => processes.close());

const button = (page: Page, name: string | RegExp) => page.getByRole("button", { name }).first();
const numberIn = (text: string): number => Number(/[\d,]+/.exec(text)?.[0].replaceAll(",", ""));
const settled = (page: Page) => page.locator(".explore[data-phase=done] .timeline:not(.is-stale)").waitFor();

/** Runs the copied command with more arguments, and returns its output. */
async function runCopied(page: Page, ui: RunningConsole, more: string, code = 0): Promise<string> {
  const outcome = await ui.run(`${await copied(page, "Copy command")} ${more}`);
  expect(outcome.code, outcome.stderr).toBe(code);
  return outcome.stdout;
}

describeInChromium("Explore", ({ visit }) => {
  test("three clicks lead from the first screen to the node, the version and the lines of the deployment", async () => {
    const cluster = await startIncidentCluster(processes);
    const ui = await startConsole(processes, [], await cluster.signIn("ada", "--roles", "read,submit"));
    const { page, errors } = await visit(ui.url);
    await settled(page);
    const { onset, values } = cluster.truth;
    const [, shownOnset] = /^Errors began at ([\d:]+)\.$/.exec(await textOf(page, "h1")) ?? [];
    const apartMs = Math.abs(Date.parse(`${onset?.slice(0, 11)}${shownOnset}Z`) - Date.parse(onset ?? ""));
    expect(Math.min(apartMs, 86_400_000 - apartMs)).toBeLessThan(120_000);
    await button(page, "See what’s different").click();
    await page.locator(".difference").first().waitFor();
    const summary = await textOf(page, ".why h2");
    expect(summary).toContain(values.node);
    expect(summary).toContain(values.version);
    const printed = JSON.parse(await runCopied(page, ui, "--output json"));
    expect(summary).toBe(printed.summary.join(" "));
    expect(numberIn(await textOf(page, ".why h3 small"))).toBe(printed.window.matches);
    await checkLooks(page, "explore-why");
    if (process.env.LOGMR_SCREENSHOTS === "1") {
      await page.mouse.move(0, 0);
      await page.getByText(/ copied\.$/).waitFor({ state: "hidden" });
      await page.screenshot({ path: join(packageRoot(), "docs/images/explore.webp"), type: "webp", quality: 70 });
    }
    await button(page, `Show ${values.node} at`).click();
    await page.locator(".around .row", { hasText: `installing shop ${values.version}` }).waitFor();
    await page.locator(".is-anchor .row", { hasText: "unknown setting DB_POOL_SIZE" }).click();
    await page.locator(".fields li", { hasText: `version${values.version}` }).waitFor();
    await checkLooks(page, "explore-around");
    expect(errors).toEqual([]);
  });
});
