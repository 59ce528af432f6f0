/** What the name of a log selects on a cluster, and what a confined process makes of it. */

import { afterEach, expect, test } from "vitest";
import { compileLogGlob, exactGlobOf } from "../../../src/base/log-glob.js";
import { confinedQueries } from "../../../src/client/remote/bind-inputs.js";
import { hiddenRotationNotes } from "../../../src/planner/finding/hidden-rotations.js";
import { confine, confinedInput, permitsSource } from "../../../src/sources/model/confinement.js";

afterEach(() => confine({ command: "mcp", files: [], sources: "all" }));

test.each([
  ["access.log", "access.log.1", true],
  ["access.log", "access.log.2.gz", true],
  ["access.log", "access.log-20260302", true],
  ["access.log", "access-2026-03-02.log.zst", true],
  ["access.log", "access.log-20260302T101500Z-d5cc2a68", true],
  ["{access,error}.log", "error.log.1", true],
  ["*/app/0.log", "shop/app/0.log.20260302-101010.gz", true],
  ["web-1", "web-1.2.gz", true],
  ["10.0.0.5", "10.0.0.5-20260302", true],
  ["web-1", "web-2.1", false],
  ["access.log", "access-2.log", false],
  ["access.log", "access.log.bak", false],
  ["access.log", "old/access.log.1", false],
  ["access.log.1", "access.log.2", false],
  ["*.log", "access.log.1", false],
  [exactGlobOf("access.log"), "access.log", true],
  [exactGlobOf("access.log"), "access.log.1", false],
])("Whether %s selects %s is %s", (glob, path, isSelected) => {
  expect(compileLogGlob({ glob }).matches(path)).toBe(isSelected);
});

test.each([
  ["web:", "web:access.log", "web:access.log"],
  ["web:access.log", "web:access.log", "web:access.log"],
  ["web:access.log", "web:access.log.1", "web:access.log.[1]"],
  ["web:shop/**", "web:shop/app.log", "web:shop/app.log"],
  ["web:access*", "web:access.log", "web:access.log"],
  ["web:access.log*", "web:access.log", "web:access.lo[g]"],
  ["web:*.log", "web:access.log", "web:access.lo[g]"],
  ["web:*.log", "web:access.log.1", undefined],
  ["web:access.log", "web:error.log", undefined],
])("A process that is confined to %s reads %s as %s", (permitted, input, read) => {
  const limits = { command: "mcp", files: [], sources: [permitted] } as const;
  confine(limits);
  const confined = confinedInput(input);
  expect(permitsSource(limits, confined) ? confined : undefined).toBe(read);
});

test("A permitted directory does not cover the rotated files of a log with its name", () => {
  confine({ command: "mcp", files: [], sources: ["web:shop/**", "web:*.log"] });
  expect(confinedInput("web:shop.log")).toBe("web:shop.lo[g]");
});

test("Confinement narrows every source that a query names", async () => {
  confine({ command: "mcp", files: [], sources: ["web:*.log"] });
  expect(await confinedQueries(["SELECT 'web:a.log' FROM records('web:a.log') JOIN 'web:b.log' USING (id)"])).toEqual([
    "SELECT 'web:a.log' FROM records('web:a.lo[g]') JOIN 'web:b.lo[g]' USING (id)",
  ]);
});

test.each([
  ["web:access.log", 1],
  ["web:*.log", 1],
  ["web:access.log*", 0],
  ["web:error.log", 0],
  ["web", 0],
])("A token for %s gets %i notes on the rotated files of web:access.log", (granted, count) => {
  const submitter = { name: "ada", sources: [granted] };
  expect(hiddenRotationNotes({ source: "web", glob: "access.log", detail: "sizes", submitter })).toHaveLength(count);
});
