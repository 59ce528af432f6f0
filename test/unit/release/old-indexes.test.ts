/** The index files of the first release that wrote them are still found, and rule out only what their logs lack. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { IndexStore, indexNameOf } from "../../../src/sources/index/index-store.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { fixtureOf } from "../../support/old-releases.js";

test("An index file of version 0.3 is used", () => {
  const directory = temporaryDirectory("old-index");
  onTestFinished(() => removeDirectory(directory));
  const { archive, mtimeMs, name, index } = fixtureOf("0.3", "index");
  const path = join(directory, "app.log.gz");
  writeFileSync(path, archive, "latin1");
  writeFileSync(join(directory, name), index, "latin1");
  const locator = { kind: "file", path };
  const file = { path, locator, size: archive.length, mtimeMs, encoding: "gzip", format: "plain" } as const;
  const store = new IndexStore(directory);
  const isRuledOut = (needle: string): boolean =>
    store.ruleOut(file, { clauses: [[needle]], joinsLines: false }) !== undefined;

  expect(indexNameOf(file)).toBe(name);
  expect(isRuledOut("a payment was declined")).toBe(true);
  expect(Array.from({ length: 200 }, (_, at) => `Order-${10 * at}"}`).filter(isRuledOut)).toEqual([]);
});
