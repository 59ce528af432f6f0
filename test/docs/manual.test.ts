/** Checks the manual as a whole: its index, its size, and the links to and within it. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../src/base/package-root.js";

const MAX_WORDS = 92_000;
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

const proseOf = (page: string): string => read(page).replace(/^ *```.*?^ *```/gms, "");

/** The anchors that GitHub generates for headings. */
const anchorsOf = (page: string): readonly string[] =>
  [...proseOf(page).matchAll(/^#+ (.+)$/gm)].map(([, title = ""]) =>
    title
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-"),
  );

/** Returns why a reference is broken. Empty if the file and the heading exist. */
function problemsWith(file: string, target: string, anchor: string | undefined): string[] {
  if (!existsSync(join(root, target))) return [`${file}: there is no ${target}`];
  return anchor === undefined || anchorsOf(target).includes(anchor) ? [] : [`${file}: ${target} has no #${anchor}`];
}

test("Links and images lead to a file and a heading that exist", () => {
  const link = /(?:\]\(|\bsrc(?:set)?=")(?!https?:)([^)#"\s]*)(?:#([^)"\s]*))?[)"]/g;
  const broken = MARKDOWN.flatMap((page) =>
    [...proseOf(page).matchAll(link)].flatMap(([, path = "", anchor]) =>
      problemsWith(page, path === "" ? page : join(dirname(page), path), anchor),
    ),
  );
  expect(broken).toEqual([]);
});

test("Messages, comments and deployment files name pages and headings that exist", () => {
  const files = ["src", "proto", "deploy", "scripts", "test"].flatMap((directory) =>
    filesIn(directory, /\.(?:tsx?|mjs|proto|ya?ml|service|sh|sql|txt|tpl)$/),
  );
  const broken = files.flatMap((file) =>
    [...read(file).matchAll(/(?<![\w/])(docs\/[\w/-]+\.md)(?:#([\w-]+))?/g)].flatMap(([, page = "", anchor]) =>
      problemsWith(file, page, anchor),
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

test(`The manual has at most ${MAX_WORDS} words`, () => {
  const words = MANUAL.flatMap((page) => read(page).match(/\S+/g) ?? []);
  expect(words.length).toBeLessThanOrEqual(MAX_WORDS);
});
