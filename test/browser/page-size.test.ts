/** A page stays small enough to email, and still counts every request. */

import { statSync } from "node:fs";
import { expect, it } from "vitest";
import { SeededRandom } from "../../src/base/seeded-random.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../support/logs/generator/log-generator.js";
import { describeInChromium } from "./chromium.js";
import { requestsOf, stampOf } from "./steady-log.js";

const MAX_BYTES = 1_000_000;

/** Ten days of random, incompressible names. Each field has `names` distinct values. */
function noiseLog(lines: number, names: number, nameLength: number): string {
  const random = new SeededRandom(7);
  const words = Array.from({ length: names }, () =>
    Array.from({ length: nameLength }, () => String.fromCharCode(97 + random.below(26))).join(""),
  );
  const word = () => words[random.below(names)];
  return Array.from({ length: lines }, (_, index) => {
    const address = `8.8.${random.below(256)}.${random.below(256)}`;
    const request = `"GET /${word()}${random.chance(0.3) ? ".css" : ""} HTTP/1.1" ${200 + 100 * random.below(4)}`;
    const stamp = stampOf(Math.floor((index * 10 * 24 * 60) / lines));
    return `${address} - - [${stamp}] ${request} ${random.below(1e6)} "https://${word()}.example/" "${word()}bot"\n`;
  }).join("");
}

/** The last lines are repeated without their prefixes. */
const withUnread = (log: string): string =>
  `${log}${log
    .split("\n")
    .slice(-30)
    .map((line) => line.slice(50))
    .join("\n")}`;

const usualLog = (lines: number, days = 10): Buffer =>
  Buffer.concat([...generateLog({ ...DEFAULT_LOG_OPTIONS, brokenRate: 0, days, length: { lines } })]);

describeInChromium("the page has 1 MB at most", ({ write, open }) => {
  it("and shows counted visitors for the whole log, rounded estimates for a selection", async () => {
    const { page } = await open(write("sampled.log", usualLog(40_000)));
    const visitors = page.locator("#panel-browsers tbody td:last-child").first();
    expect(await visitors.textContent()).toMatch(/^[\d,]+$/);
    await page.keyboard.press("p");
    expect(await visitors.textContent()).toMatch(/^\u2248\s\d,?\d[0,]*$/);
    await page.close();
  });

  it.each([
    { name: "a usual site", lines: 100_000, log: usualLog },
    { name: "three months", lines: 400_000, log: (lines: number) => usualLog(lines, 90), flags: ["--top", "5000"] },
    { name: "many random names", lines: 60_000, log: (lines: number) => noiseLog(lines, 2000, 30) },
    { name: "very long names", lines: 2000, log: (lines: number) => noiseLog(lines, 700, 4000) },
    {
      name: "names and unread lines of 100 kB",
      lines: 200,
      log: (lines: number) => withUnread(noiseLog(lines, 60, 100_000)),
    },
  ])("for $name", async ({ lines, log, flags = [] }) => {
    const file = write("access.log", log(lines), "--format", "combined", ...flags);
    expect(statSync(file).size).toBeLessThanOrEqual(MAX_BYTES);
    const tab = await open(file);
    expect(await requestsOf(tab.page)).toBe(lines);
    expect(tab).toMatchObject({ errors: [], requests: [] });
    await tab.page.close();
  });
});
