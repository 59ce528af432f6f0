/** What the browser tests of the console share: three secured nodes with an incident, and checks of a page. */

import { join } from "node:path";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import type { Truth } from "../../src/demo/incident.js";
import { NODES } from "../../src/demo/scenarios.js";
import { type SecuredCluster, startSecuredCluster } from "../support/console-process.js";
import { writeIncident } from "../support/logs/write-incident.js";
import type { Processes } from "../support/node-process.js";
import { accessibilityFindings } from "./chromium.js";

/**
 * Starts web-1 to web-3. Each offers the source `web`, with two hours of logs that end now and contain a bad deployment.
 * `extraFlags` are by node name.
 */
export async function startIncidentCluster(
  processes: Processes,
  extraFlags: Readonly<Record<string, readonly string[]>> = {},
): Promise<SecuredCluster & { readonly truth: Truth }> {
  const directory = join(processes.directory, "logs");
  const truth = writeIncident(directory, { scenario: "deploy", seed: 1, endMs: Date.now(), hours: 2 });
  const flags = NODES.map((name) => [name, ["--logs", `web=${join(directory, name)}`, ...(extraFlags[name] ?? [])]]);
  return { ...(await startSecuredCluster(processes, Object.fromEntries(flags))), truth };
}

/** Clicks a button that copies, and returns the text. */
export async function copied(page: Page, button: string): Promise<string> {
  await page.getByRole("button", { name: button, exact: true }).first().click();
  await page.getByText(/ copied\.$/).waitFor();
  return await page.evaluate("navigator.clipboard.readText()");
}

const SHOTS = process.env.LOGMR_CONSOLE_SHOTS;

const LOOKS = [
  { name: "phone-dark", width: 390, colorScheme: "dark" },
  ...(SHOTS
    ? [
        { name: "phone", width: 390, colorScheme: "light" } as const,
        { name: "dark", width: 1280, colorScheme: "dark" } as const,
        { name: "laptop", width: 1280, colorScheme: "light" } as const,
      ]
    : []),
  { name: "light", width: 1400, colorScheme: "light" },
] as const;

/**
 * Checks the current view with axe-core, and that it fits the width: on a dark phone and on a light desktop. With
 * `LOGMR_CONSOLE_SHOTS=DIRECTORY`, it checks both themes at both widths, and saves screenshots named after `name`.
 */
export async function checkLooks(page: Page, name: string): Promise<void> {
  for (const look of LOOKS) {
    await page.setViewportSize({ width: look.width, height: 900 });
    await page.emulateMedia({ colorScheme: look.colorScheme });
    if (SHOTS) await page.screenshot({ path: join(SHOTS, `${name}-${look.name}.png`) });
    expect.soft(await accessibilityFindings(page), `${name}, ${look.name}`).toEqual([]);
    expect
      .soft(await page.evaluate("document.documentElement.scrollWidth"), `${name}, ${look.name}`)
      .toBeLessThanOrEqual(look.width);
  }
}
