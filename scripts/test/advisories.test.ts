import { expect, test } from "vitest";
import { advisoriesOf } from "../release/package/advisories.js";

const ADVISORY = { name: "parser", severity: "high", title: "Stack overflow", url: "https://example.com/1" };
const REPORT = JSON.stringify({
  auditReportVersion: 2,
  vulnerabilities: {
    parser: { via: [ADVISORY], nodes: ["node_modules/client/node_modules/parser"] },
    client: { via: ["parser"], nodes: ["node_modules/client"] },
  },
});

test.each([
  ["reports a shipped package", "node_modules/client/node_modules/parser", [ADVISORY]],
  ["ignores another version of a shipped package", "node_modules/parser", []],
  ["ignores a dependency that no bundle includes", "node_modules/client", []],
])("The audit %s", (_, directory, expected) => {
  expect(advisoriesOf(REPORT, [directory])).toEqual(expected);
});

test.each(["", '{"message":"404 Not Found"}'])("The audit fails if npm prints %j instead of a report", (output) => {
  expect(() => advisoriesOf(output, [])).toThrow("npm audit gave no report");
});
