import { afterEach, expect, test, vi } from "vitest";
import { noteWarnings } from "../../../src/cli/output/result-notes.js";
import type { QueryResult } from "../../../src/client/query-client.js";
import { noteOf } from "../../../src/job/note.js";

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

const keptNote = (source: string) =>
  noteOf("kept-until", source, [], { node: "web-3", source, time: "2026-03-02T15:13:01Z" });
const KEPT = "logmr: incomplete result: web-3 is down, and included up to 2026-03-02T15:13:01Z";

test.each([
  [{ absentHolders: ["web-3"] }, [`${KEPT}\n`]],
  [{ absentHolders: ["web-2", "web-3"] }, [expect.stringMatching(`^${KEPT}; web-2 is unavailable, .* on web-2\n`)]],
  [{ absentHolders: ["web-3"], hasUnreadableInput: true }, [expect.stringMatching(`^${KEPT}; .* is missing`)]],
  [{ absentHolders: ["web-3", "web-3"] }, [expect.stringContaining("web-3 is unavailable"), "logmr: web\n"]],
])("With %j and a stand-in for one source of web-3, each fact is said once", (more, lines) => {
  write.mockClear();
  const status = { state: "INCOMPLETE", coverage: 0.5, missing: ["web:**"], ...more };
  const notes = noteWarnings({ notes: [keptNote("web")], status }, {});
  expect(write.mock.calls.flat()).toEqual(lines);
  expect(notes.map(({ code }) => code)).toEqual(["incomplete", "kept-until"]);
});
