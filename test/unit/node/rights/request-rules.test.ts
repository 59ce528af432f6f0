import { expect, test } from "vitest";
import { accessesOf, REQUEST_RULES } from "../../../../src/node/security/request-rules.js";
import { RIGHTS } from "../../../../src/node/security/rights.js";

test("Exactly the methods that users may call have rules for their requests", () => {
  const isForUsers = (path: string): boolean => path.lastIndexOf("/") > 0 && "admin" in RIGHTS[path];
  expect(Object.keys(REQUEST_RULES).sort()).toEqual(Object.keys(RIGHTS).filter(isForUsers).sort());
});

test.each([
  ["/logmr.v1.Jobs/Unknown", {}, "/logmr.v1.Jobs/Unknown"],
  ["/logmr.v1.Jobs/List", { owner: "bob" }, "owner"],
  ["/logmr.v1.Jobs/Query", { snapshot: { key: "a", constructor: "" } }, "constructor"],
])("%s with %j has no rule", (path, request, name) => {
  expect(accessesOf(path, request)).toEqual([{ kind: "unruled", name }]);
});
