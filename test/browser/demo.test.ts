/** The steps in the console that docs/guide/getting-started.md describes. */

import { afterAll, expect, test } from "vitest";
import { startDemo } from "../support/console-process.js";
import { Processes } from "../support/node-process.js";
import { describeInChromium, textOf } from "./chromium.js";

const processes = new Processes();
afterAll(() => processes.close());

describeInChromium("The console of logmr demo", ({ visit }) => {
  test("leads from the headline to the cause, follows new lines, and has a dashboard", async () => {
    const { page, errors } = await visit(await startDemo(processes));
    await page.getByRole("heading", { name: /^Errors began at/ }).waitFor();
    await page.getByRole("button", { name: "See what’s different" }).click();
    await page.locator(".difference").first().waitFor();
    expect(await textOf(page, ".why h2")).toMatch(/\/api\/checkout.*4\.18\.0.*web-2/);
    expect(await page.locator(".why h2 mark").first().textContent()).toContain("db-pool");
    expect(await page.locator(".difference").first().textContent()).toContain("db-pool");
    await page.getByRole("list", { name: "Chain" }).getByRole("button").first().click();
    expect(await page.locator(".waterfall .is-slowest").textContent()).toMatch(/db-pool\d+% of the time/);
    await page.getByRole("button", { name: "Back" }).click();
    await page.getByRole("button", { name: "Show web-2 at" }).click();
    await page.locator(".is-anchor .row", { hasText: "unknown setting DB_POOL_SIZE" }).locator(".pill").waitFor();

    await page.getByRole("button", { name: "Chart", exact: true }).click();
    await page.getByRole("combobox", { name: "By", exact: true }).selectOption("node");
    await page.getByText("web-3", { exact: true }).first().waitFor();
    await page.getByRole("button", { name: "Lines", exact: true }).click();

    await page.getByRole("combobox").fill("timeout");
    await page.keyboard.press("Enter");
    await page.getByRole("switch", { name: "Live" }).click();
    await page.locator(".row", { hasText: "waiting for a database connection" }).first().waitFor();

    await page.getByRole("link", { name: "Shop" }).click();
    await page.getByRole("region", { name: "Failed requests by node" }).locator("canvas").waitFor();
    await page.locator(".dashboard-body:not([aria-busy=true])").waitFor();
    expect(await page.locator(".panel-failure, .panel-empty").count()).toBe(0);
    expect(errors).toEqual([]);
  }, 300_000);
});
