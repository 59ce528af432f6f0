import { expect, test } from "vitest";
import { OWN_REVISIONS } from "../../../src/planner/revisions/own-revisions.js";
import { sourceFileToWire } from "../../../src/wire/wire-cluster.js";
import { file, memberOf } from "../planner/planned-cluster.js";

test("the last write stands in for the last line, unless the holder is too old to report times", () => {
  const lastMs = [OWN_REVISIONS, {}].map((revisions) => {
    const holders = [{ ...memberOf({ name: "one" }), revisions }];
    return sourceFileToWire({ source: "web", node: null, holders, description: file("a.log", 1, { mtimeMs: 5 }) })
      .lastMs;
  });
  expect(lastMs).toEqual([5, undefined]);
});
