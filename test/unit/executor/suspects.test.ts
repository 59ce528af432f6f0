import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { AttemptNotes, NoteWriter } from "../../../src/executor/isolation/attempt-notes.js";
import { type RegistryFile, SuspectRegistry } from "../../../src/executor/isolation/suspect-registry.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const PIECE = { id: "0f", file: "web:a.log", start: 0, end: 10 };
const OTHER = { ...PIECE, id: "1f", start: 10, end: 20 };

let directory = "";
let warnings: unknown[] = [];
let file: RegistryFile;
beforeEach(() => {
  directory = temporaryDirectory("suspects");
  warnings = [];
  const log = { warn: (fields: unknown) => warnings.push(fields) };
  file = { path: join(directory, "quarantine.json"), version: "1", log };
});
afterEach(() => removeDirectory(directory));

const dieAlone = (registry: SuspectRegistry, times: number): void => {
  for (let time = 0; time < times; time += 1) registry.crashedInIsolation(PIECE, "it died of SIGSEGV");
};

describe("The suspect registry", () => {
  test("quarantines after three isolated crashes, and counts no others", () => {
    const registry = new SuspectRegistry(file);
    expect(registry.verdictOf(PIECE.id)).toBe("sound");
    for (let time = 0; time < 9; time += 1) registry.suspect(PIECE);
    expect(registry.verdictOf(PIECE.id)).toBe("suspect");
    dieAlone(registry, 2);
    expect(registry.verdictOf(PIECE.id)).toBe("suspect");
    dieAlone(registry, 1);
    expect([registry.verdictOf(PIECE.id), registry.verdictOf(OTHER.id)]).toEqual(["quarantined", "sound"]);
    expect(warnings.at(-1)).toMatchObject({ file: "web:a.log", start: 0, end: 10, verdict: "quarantined" });
  });

  test("persists across processes, including crash counts", () => {
    dieAlone(new SuspectRegistry(file), 2);
    const registry = new SuspectRegistry(file);
    expect(registry.verdictOf(PIECE.id)).toBe("suspect");
    dieAlone(registry, 1);
    expect(new SuspectRegistry(file).verdictOf(PIECE.id)).toBe("quarantined");
  });

  test("forgets a chunk that later succeeded", () => {
    const registry = new SuspectRegistry(file);
    dieAlone(registry, 2);
    registry.survived(PIECE);
    expect([registry.isEmpty, new SuspectRegistry(file).isEmpty]).toEqual([true, true]);
  });

  test("is cleared by deleting its file, even while the node runs", () => {
    const registry = new SuspectRegistry(file);
    dieAlone(registry, 3);
    rmSync(file.path);
    expect(registry.verdictOf(PIECE.id)).toBe("sound");
  });

  test("from another program version is ignored, since that version may succeed", () => {
    dieAlone(new SuspectRegistry(file), 3);
    expect(new SuspectRegistry({ ...file, version: "2" }).verdictOf(PIECE.id)).toBe("sound");
  });

  test.each(["", "{", "null", "7", '{"id":"0f"}', "[1, null, {}]", '[{"id":7,"version":"1"}]'])(
    "is empty if the file contains %j",
    (text) => {
      writeFileSync(file.path, text);
      expect(new SuspectRegistry(file).isEmpty).toBe(true);
    },
  );

  test("keeps a bounded number of the latest pieces", () => {
    const registry = new SuspectRegistry();
    for (let index = 0; index < 1_001; index += 1) registry.suspect({ ...PIECE, id: `${index}` });
    expect([registry.verdictOf("0"), registry.verdictOf("1"), registry.verdictOf("1000")]).toEqual([
      "sound",
      "suspect",
      "suspect",
    ]);
  });
});

describe("The notes on chunks in progress", () => {
  const path = (): string => join(directory, "attempts");

  test("give the next process each thread's current chunk, and no finished ones", () => {
    const notes = new AttemptNotes(path(), 3);
    const writers = [0, 1, 2].map((slot) => new NoteWriter(notes.slot(slot)));
    for (const writer of writers) writer.begin(OTHER);
    writers[0]?.begin(PIECE);
    writers[1]?.end();
    expect(new AttemptNotes(path(), 1).suspects).toEqual([PIECE, OTHER]);
    expect(new AttemptNotes(path(), 1).suspects).toEqual([]);
  });

  test("have a fixed size, and truncate long names", () => {
    const notes = new AttemptNotes(path(), 1);
    const before = readFileSync(path()).length;
    new NoteWriter(notes.slot(0)).begin({ ...PIECE, file: "long".repeat(1_000) });
    expect(readFileSync(path())).toHaveLength(before);
    const [suspect] = new AttemptNotes(path(), 1).suspects;
    expect(suspect).toMatchObject({ id: PIECE.id, file: expect.stringMatching(/^(long)+$/) });
  });

  test("are ignored if torn", () => {
    writeFileSync(path(), '{"id":"0f","fil');
    expect(new AttemptNotes(path(), 1).suspects).toEqual([]);
  });
});
