import { expect, test } from "vitest";
import { groupByLog } from "../../../src/base/log-totals.js";
import { SourceFile } from "../../../src/generated/logmr/v1/cluster.js";
import { SourcePages } from "../../../src/node/adapters/grpc/services/source-pages.js";

test("The pages of a long list have every file once, and only for the user who requested it", () => {
  const blank = SourceFile.decode(new Uint8Array());
  const all = Array.from({ length: 1000 }, (_, at) => ({ ...blank, path: `${at}`, format: "x".repeat(10_000) }));
  const pages = new SourcePages();
  let page = pages.first(all, "reader");
  expect(page.omitted).toBe(all.length - page.files.length);
  expect(pages.next(page.nextPageToken, "other")).toBeUndefined();
  const files = [...page.files];
  while (page.nextPageToken !== "") {
    page = pages.next(page.nextPageToken, "reader");
    files.push(...page.files);
  }
  expect(files.map(({ path }) => path)).toEqual(all.map(({ path }) => path));
});

test("A large cluster has one row per log, and a small one has one per log and node", () => {
  const file = { bytes: 2, kept: false, firstTime: null, lastTime: null, format: "json" };
  const rowsOf = (length) =>
    groupByLog(
      Array.from({ length }, (_, at) => ({ ...file, holders: [`n${100 + at}`] })),
      () => ({ name: "a.log", log: "a.log" }),
    );
  expect(rowsOf(3).map(({ holders }) => holders)).toEqual([["n100"], ["n101"], ["n102"]]);
  expect(rowsOf(500)).toMatchObject([{ bytes: 1000, holders: { length: 500 } }]);
});
