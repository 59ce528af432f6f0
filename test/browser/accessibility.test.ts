/** Checks report pages with axe-core against WCAG 2.2 A and AA, and its best practices. */

import { beforeAll, describe, expect, it } from "vitest";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../support/logs/generator/log-generator.js";
import { accessibilityFindings, describeInChromium, PHONE } from "./chromium.js";

const MESSAGES = Array.from({ length: 60 }, (_, minute) => {
  const level = minute > 50 ? "ERROR" : "INFO";
  return `2026-03-02 10:${String(minute).padStart(2, "0")}:00,000 [main] ${level} com.example.Shop - cart ${minute} ${level}\n`;
}).join("");

describeInChromium("axe-core", ({ write, open }) => {
  const logs = {
    access: Buffer.concat([...generateLog({ ...DEFAULT_LOG_OPTIONS, days: 3, length: { lines: 5000 } })]),
    messages: MESSAGES,
  };

  describe.each(["access", "messages"] as const)("finds no violations in the report of %s", (name) => {
    let file: string;

    beforeAll(() => {
      file = write(`${name}.log`, logs[name]);
    });

    it.each([
      { width: 1400, colorScheme: "light" },
      { width: 1400, colorScheme: "dark" },
      { width: 390, colorScheme: "light" },
    ] as const)("at $width pixels, $colorScheme", async ({ width, colorScheme }) => {
      const { page } = await open(file, { colorScheme, ...(width === 390 && PHONE) });
      expect(await accessibilityFindings(page)).toEqual([]);
      await page.close();
    });
  });
});
