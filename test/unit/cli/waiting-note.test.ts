import { expect, it } from "vitest";
import { WaitingNote, waitingText } from "../../../src/cli/output/waiting-note.js";

const five = { name: "web-5", absentMs: 4_200, returnMs: 60_000 };

it.each([
  [[five], 1_000, "waiting for web-5 to restart: 5 s of at most 60 s"],
  [
    [five, { name: "web-6", absentMs: 9_000, returnMs: 300_000 }],
    0,
    "waiting for web-5, web-6 to restart: 9 s of at most 300 s",
  ],
  [[{ name: "web-4", absentMs: 180_000, returnMs: undefined }], 0, "waiting for web-4: no response for 180 s"],
  [[], 0, "waiting for missing nodes"],
])("of %j after %d ms it says %s", (members, waitedMs, text) => {
  expect(waitingText(members, waitedMs)).toBe(text);
});

it("is one line in a pipe", () => {
  const written: string[] = [];
  const stream = { write: (text: string) => written.push(text) };
  new WaitingNote(stream).show([five]);
  new WaitingNote(stream, 2_000).show([five]);
  expect(written).toEqual(["waiting for web-5 to restart: 4 s of at most 60 s\n", "waiting for web-5: 0 s of 2 s\n"]);
});
