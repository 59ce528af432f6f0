/** Tests `npm run tool`, which keeps the list of npm scripts short. */

import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../src/base/package-root.js";
import { usageFor } from "../build/tools.mjs";

const lines = usageFor(undefined)?.text.split("\n") ?? [];
const rows = [...lines.join("\n").matchAll(/^ {2}(\S+) *(.*)$/gm)].map(([, name = "", summary = ""]) => ({
  name,
  summary,
}));

test("the list has every program in scripts/*/", () => {
  const programs = readdirSync(join(packageRoot(), "scripts"), { recursive: true, encoding: "utf8" })
    .filter((path) => /^[^/\\]+[/\\][^/\\]+\.ts$/.test(path) && !path.endsWith(".test.ts"))
    .map((path) => basename(path, ".ts"));
  expect(programs).toContain("check-layers");
  expect(rows.map(({ name }) => name).toSorted()).toEqual(programs.toSorted());
});

test("the list fits 100 columns", () => {
  expect(lines.filter((line) => line.length > 100)).toEqual([]);
});

test("each summary is a sentence that starts with a verb and does not repeat the command", () => {
  expect(rows.filter(({ summary }) => !/^[A-Z][a-z]+s .+\.$/.test(summary) || summary.includes("npm run"))).toEqual([]);
});

test("a tool's name runs it, and an unknown name exits with code 2", () => {
  expect(usageFor("check-layers")).toBeUndefined();
  expect(usageFor("--help")?.exitCode).toBe(0);
  expect(usageFor("check-nothing")).toEqual({ exitCode: 2, text: expect.stringContaining('"check-nothing"') });
});

test("package.json has at most 20 scripts", () => {
  const { scripts } = JSON.parse(readFileSync(join(packageRoot(), "package.json"), "utf8"));
  expect(Object.keys(scripts).length).toBeLessThanOrEqual(20);
});
