import { expect, test } from "vitest";
import { COMPLETE } from "../../../src/client/combined-status.js";
import { missingText } from "../../../src/client/missing-text.js";
import { noteOf } from "../../../src/job/note.js";

const KEPT = noteOf("kept-until", "", [], { node: "web-3", source: "web", time: "2026-03-02T10:15:02Z" });

test.each([
  [["web-3"], [], "web:app.log on web-3"],
  [["web-3"], [KEPT], "the logs on web-3 after 2026-03-02T10:15:02Z"],
  [["web-2", "web-3"], [KEPT], "the logs on web-3 after 2026-03-02T10:15:02Z, and web:app.log on web-2"],
])("a result without %j names only what kept logs do not supply", (absentHolders, notes, text) => {
  const status = { ...COMPLETE, state: "INCOMPLETE", missing: ["web:app.log"], absentHolders } as const;
  expect(missingText(status, undefined, notes)).toBe(text);
});
