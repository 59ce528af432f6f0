import { afterEach, expect, test, vi } from "vitest";
import { noteWarnings } from "../../../src/cli/output/result-notes.js";
import type { QueryResult } from "../../../src/client/query-client.js";

const write = vi.hoisted(() => vi.fn());
vi.mock("../../../src/cli/output/standard-streams.js", () => ({ standardError: () => ({ write }) }));

afterEach(() => {
  process.exitCode = undefined;
});

test.each<[QueryResult["status"], string]>([
  [
    { state: "INCOMPLETE", coverage: 0.99, missing: ["web:a.log"], absentHolders: ["web-2"] },
    "incomplete result: web-2 is unavailable, so 99.0% of the input was read. The rest is missing: web:a.log on web-2",
  ],
  [
    { state: "INCOMPLETE", coverage: 1, missing: ["empty.log"] },
    "incomplete result: only part of the input was read. The rest is missing: empty.log",
  ],
  [
    {
      state: "INCOMPLETE",
      coverage: 0.5,
      isMissingSizeUnknown: true,
      missing: ["web:*.log"],
      absentHolders: ["web-2"],
    },
    "incomplete result: web-2 is unavailable, so only part of the input was read. The rest is missing: the logs on web-2, which may include web:*.log",
  ],
  [
    {
      state: "INCOMPLETE",
      coverage: 0.5,
      missing: ["web:a.log.1", "web:a.log", "web:a.log.2.gz"],
      absentHolders: ["web-2", "web-3"],
    },
    "incomplete result: web-2, web-3 are unavailable, so 50.0% of the input was read. The rest is missing: web:a.log (+2 rotated) on web-2, web-3",
  ],
  [
    { state: "RUNNING", coverage: 0.25, missing: [] },
    "preview: 25.0% of the input was read so far; the job is running",
  ],
])("A result with the status %j says how much was read, even with --quiet", (status, note) => {
  noteWarnings({ notes: [], status }, { quiet: true });
  expect(write).toHaveBeenLastCalledWith(`logmr: ${note}\n`);
  expect(process.exitCode).toBe(4);
});
