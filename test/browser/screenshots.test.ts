/**
 * The manual's screenshots. Browsers render slightly differently from one version to the next, so they are regenerated
 * only by `LOGMR_SCREENSHOTS=1 npm test -- test/browser/screenshots.test.ts`.
 */

import { join } from "node:path";
import { afterAll, describe, it } from "vitest";
import { packageRoot } from "../../src/base/package-root.js";
import { startDemo } from "../support/console-process.js";
import { generateLog } from "../support/logs/generator/log-generator.js";
import { Processes } from "../support/node-process.js";
import { describeInChromium } from "./chromium.js";

/** Omits unparsed lines, which are not the subject of the screenshots. */
const LOG = { length: { lines: 30_000 }, seed: 4, format: "combined", brokenRate: 0, days: 14 } as const;
const FOLDER = join(packageRoot(), "docs/images");
const DESK = { viewport: { width: 1400, height: 1000 } };

describe.skipIf(process.env.LOGMR_SCREENSHOTS !== "1")("the manual (skipped without LOGMR_SCREENSHOTS=1)", () => {
  describeInChromium("pictures of the report", ({ write, open }) => {
    it("report", async () => {
      const { page } = await open(write("access.log", Buffer.concat([...generateLog(LOG)])), DESK);
      await page.screenshot({ path: join(FOLDER, "report.webp"), type: "webp", quality: 60 });
      await page.close();
    });
  });

  describeInChromium("pictures of the console", ({ visit }) => {
    const processes = new Processes();
    afterAll(() => processes.close());

    it("explore", async () => {
      const { page } = await visit(await startDemo(processes), { viewport: { width: 1400, height: 920 } });
      // The second load is warm, and the page shows how long it took.
      await page.locator(".durations").waitFor();
      await page.reload();
      await page.getByRole("button", { name: "See what’s different" }).click();
      await page.locator(".difference").first().waitFor();
      await page.locator(".explore[data-phase=done] .timeline:not(.is-stale)").waitFor();
      await page.locator(".durations").waitFor();
      await page.getByRole("heading", { name: /^Errors began at \d+:\d+\.$/ }).waitFor();
      await page.mouse.move(0, 0);
      await page.screenshot({ path: join(FOLDER, "explore.webp"), type: "webp", quality: 85 });
    });
  });
});
