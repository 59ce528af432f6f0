import { expect, test } from "vitest";
import { missingFilesRefusal } from "../../../src/planner/missing-files.js";
import { memberOf } from "../cluster/cluster-cores.js";

test.each([
  ["late", /^b is running but too busy to answer.*Try again in a few seconds$/],
  ["unreachable", /^b .* is not responding.*logmr members retire b$/],
])("The refusal for a holder that was %s has the advice that fits", (cause, message) => {
  const holder = { members: [memberOf("b")], node: memberOf("b").id, why: "silent", cause };
  const found = { files: [], lists: [], unreachable: [holder], holders: 1, notes: [] };
  const refusal = missingFilesRefusal({ source: "web", glob: "**", found }, { request: { allowIncomplete: true } });
  expect(refusal.message).toMatch(message);
});
