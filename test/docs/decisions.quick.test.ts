/** Checks that the index of decisions is complete, and that no file refers to a record that does not exist. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../src/base/package-root.js";

const root = packageRoot();
const records = readdirSync(join(root, "docs/internals/decisions")).filter((name) => /^\d{4}-/.test(name));
const numberOf = (record: string): number => Number.parseInt(record, 10);

test("docs/internals/decisions/README.md links every decision once, by its number", () => {
  const index = readFileSync(join(root, "docs/internals/decisions/README.md"), "utf8");
  const links = [...index.matchAll(/^\| \[(\d+)\]\(([^)]+)\) \| /gm)].map(([, number, file]) => `${number} ${file}`);
  expect(links.toSorted()).toEqual(records.map((file) => `${numberOf(file)} ${file}`).toSorted());
});

/** Matches a record's number after the word or its directory, with the rest of its file name if there is one. */
const REFERENCE = /\bdecisions?[ /]+(\d+)(-[\w-]+\.md)?/gi;

/** Returns the references in a text that match no record. */
const danglingIn = (text: string): string[] =>
  [...text.matchAll(REFERENCE)]
    .filter(([, digits = "", title]) =>
      title === undefined
        ? !records.some((record) => numberOf(record) === Number(digits))
        : !records.includes(digits + title),
    )
    .map(([reference]) => reference);

test.each([
  ["decisions/0002-sampled-pages.md", true],
  ["decisions/0002-renamed.md", false],
  ["decisions/0002", true],
  ["Decision 51", true],
  ["decision 3", false],
])("the reference %s is valid: %s", (reference, isValid) => {
  expect(danglingIn(`See ${reference}.`)).toEqual(isValid ? [] : [reference]);
});

test("every decision that a source file refers to exists", () => {
  const dangling = ["src", "test", "scripts", "proto", "deploy"]
    .flatMap((directory) => readdirSync(join(root, directory), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((path) => path !== import.meta.filename)
    .flatMap((path) => danglingIn(readFileSync(path, "latin1")).map((reference) => `${path}: ${reference}`));
  expect(dangling).toEqual([]);
});

test("every link from one record to another leads to a record", () => {
  const targets = records.flatMap((record) =>
    [...readFileSync(join(root, "docs/internals/decisions", record), "utf8").matchAll(/\]\((\d{4}-[^)#]+)/g)].map(
      ([, file]) => file,
    ),
  );
  expect(records).toEqual(expect.arrayContaining(targets));
});
