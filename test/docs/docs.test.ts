/** Checks the manual against the product: its examples, commands, messages and alerts. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { problemsWith } from "./known-commands.js";
import { isRun, PAGES, read, root, testExamples } from "./page-examples.js";
import { stepsOf } from "./page-steps.js";

testExamples((page) => page !== "README.md");

test("Commands that cannot be run in a test use valid names and flags", () => {
  const problems = PAGES.flatMap((page) =>
    stepsOf(page, read(page))
      .filter((step) => !isRun(step))
      .flatMap((step) => problemsWith(step.command).map((problem) => `${page}:${step.line}: ${problem}`)),
  );
  expect(problems).toEqual([]);
});

/** The text of all source files, with string concatenations joined. */
const sources = (): string =>
  readdirSync(join(root, "src"), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".ts"))
    .map((name) => readFileSync(join(root, "src", name), "utf8"))
    .join("\n")
    .replace(/["`] \+\s*["`]/g, "");

test("Messages in the manual's tables match the source", () => {
  const code = sources();
  const unknown = PAGES.flatMap((page) =>
    [...read(page).matchAll(/^\| message \|.*\n\|[-|]+\|\n((?:\|.*\n)+)/gm)]
      .flatMap(([, rows = ""]) => [...rows.matchAll(/^\| `([^`]+)`/gm)])
      .filter(([, message = ""]) => message.split("…").some((part) => !code.includes(part.trim())))
      .map(([, message]) => `${page}: ${message}`),
  );
  expect(unknown).toEqual([]);
});

test("docs/troubleshooting.md has a row for every alert", () => {
  const alerts = [...read("deploy/prometheus/alerts.yml").matchAll(/alert: (\w+)/g)].map(([, name]) => name);
  const rows = [...read("docs/troubleshooting.md").matchAll(/^\| `(Logmr\w+)`/gm)].map(([, name]) => name);
  expect(rows).toEqual(alerts);
});
