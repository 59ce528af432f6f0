/** Checks the manual as a whole: its index, and the links to and within it. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../src/base/package-root.js";
import { brokenLinks, referenceProblems } from "./broken-links.js";

/** Messages, alert rules and configuration files of released versions name these pages. */
const RELEASED_PAGES = ["cluster", "console", "encryption", "functions", "install", "troubleshooting"];

const root = packageRoot();
const read = (path: string): string => readFileSync(join(root, path), "utf8");
const filesIn = (directory: string, name: RegExp): string[] =>
  readdirSync(join(root, directory), { recursive: true, encoding: "utf8" })
    .filter((path) => name.test(path))
    .map((path) => `${directory}/${path}`);
const MANUAL = filesIn("docs", /\.md$/);
const MARKDOWN = ["README.md", "CONTRIBUTING.md", "CHANGELOG.md", ...MANUAL].concat(
  ["deploy", "scripts", "test"].flatMap((directory) => filesIn(directory, /README\.md$/)),
);

test("Links and images lead to a file and a heading that exist", () => {
  expect(brokenLinks(root, MARKDOWN)).toEqual([]);
});

test("Messages, comments and deployment files name pages and headings that exist", () => {
  const files = ["src", "proto", "deploy", "scripts", "test"].flatMap((directory) =>
    filesIn(directory, /\.(?:tsx?|mjs|proto|ya?ml|service|sh|sql|txt|tpl)$/),
  );
  const broken = files.flatMap((file) =>
    [...read(file).matchAll(/(?<![\w/])(docs\/[\w/-]+\.md)(?:#([\w-]+))?/g)].flatMap(([, page = "", anchor]) =>
      referenceProblems(root, file, page, anchor),
    ),
  );
  expect(broken).toEqual([]);
});

test("The pages that released versions name still exist", () => {
  expect(MANUAL).toEqual(expect.arrayContaining(RELEASED_PAGES.map((name) => `docs/${name}.md`)));
});

test("The index links every page", () => {
  const index = read("docs/README.md");
  const pages = readdirSync(join(root, "docs")).filter((name) => name.endsWith(".md") && name !== "README.md");
  expect(pages.filter((name) => !index.includes(`](${name})`))).toEqual([]);
});
