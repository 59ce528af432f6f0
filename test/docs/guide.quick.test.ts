/** Counts what a new user has to read and type. page-examples.ts runs the same commands. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../src/base/package-root.js";
import { type Step, sessionsOf, stepsOf } from "./page-steps.js";

/** `git clone` and `cd`, which precede the guide's commands. */
const CLONING = 2;
/** The `mv` of the recovery key, which the guide describes in words. */
const MOVING_THE_KEY = 1;

const read = (page: string): string => readFileSync(join(packageRoot(), page), "utf8");
const visibleSteps = (page: string): readonly Step[] => stepsOf(page, read(page).replace(/^<!-- run: .*$/gm, ""));

test("The README shows an incident's origin, runs the tests, and then answers a search and a query, in four commands", () => {
  const steps = visibleSteps("README.md").slice(0, 4);
  expect(steps.map(({ command }) => /^npm (?:start -- )?(\w+)/.exec(command)?.[1])).toEqual([
    "demo",
    "test",
    "search",
    "query",
  ]);
  expect(steps[0]?.output?.lines).toContainEqual(expect.stringContaining("The origin is"));
  const untested = steps.filter(({ notRun, output }) => notRun !== undefined || output === undefined);
  expect(untested.map(({ command }) => command)).toEqual(["npm test"]);
});

test("The guide sets up three secured nodes with kept logs and an alert within 20 commands", () => {
  const steps = visibleSteps("docs/guide/set-up-a-cluster.md");
  expect(CLONING + steps.length + MOVING_THE_KEY).toBeLessThanOrEqual(20);
  const commands = steps.map(({ command }) => command);
  const nodes = commands.filter((command) => /^logmr-node (?:--new-cluster|.*--token-file) .*--keep /.test(command));
  expect(nodes).toHaveLength(3);
  expect(commands).toContain("logmr alerts apply rules.yaml");
  const untested = steps.filter(({ notRun }) => notRun !== undefined).map(({ command }) => command);
  expect(untested.filter((command) => !/^(?:npm pack|npm install|scp)\b/.test(command))).toEqual([]);
});

test("The README and the guide can be read in an hour, at 200 words per minute", () => {
  const pages = ["README.md", ...readdirSync(join(packageRoot(), "docs/guide")).map((name) => `docs/guide/${name}`)];
  expect(pages.map(read).join(" ").split(/\s+/).length).toBeLessThanOrEqual(12_000);
});

test("A page runs after the page that it continues, which must exist", () => {
  const texts: Record<string, string> = { "d/a.md": "<!-- continues: c.md -->", "d/c.md": "<!-- continues: b.md -->" };
  const textOf = (page: string): string => texts[page] ?? "";
  expect(sessionsOf(["d/a.md", "d/b.md", "d/c.md", "e.md"], textOf)).toEqual([
    ["d/b.md", "d/c.md", "d/a.md"],
    ["e.md"],
  ]);
  expect(() => sessionsOf(["d/a.md"], textOf)).toThrow("d/a.md continues d/c.md");
});
