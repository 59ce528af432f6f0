import { readdirSync, writeFileSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { SpillError } from "../../src/engine/spill-space.js";
import { FileAppender } from "../../src/runtime/private-file.js";
import { removeStaleSpills, SpillFile } from "../../src/runtime/spill-file.js";
import { removeDirectory, temporaryDirectory } from "../support/directories.js";
import { memorySpace } from "../support/memory-space.js";
import { spillSpaceContract } from "./spill-space.js";

const directory = temporaryDirectory("space");
afterAll(() => removeDirectory(directory));

spillSpaceContract("memory", () => ({ space: memorySpace(), close: () => undefined }));

spillSpaceContract("a file", () => {
  const space = new SpillFile(directory, "name another directory");
  return { space, close: () => space.close() };
});

test("a spill file is unlinked while in use, so it never leaks", () => {
  const space = new SpillFile(directory, "name another directory");
  space.append(new Uint8Array(10));
  expect(readdirSync(directory)).toEqual([]);
  space.close();
});

test("an unwritable directory is named in the error, with remedies", () => {
  const space = new SpillFile(join(directory, "missing"), "name another directory");
  const append = (): number => space.append(new Uint8Array(1));
  expect(append).toThrow(SpillError);
  expect(append).toThrow(/logmr-space-.*missing.*ENOENT.*name another directory, or raise --memory/);
});

test("an exceeded quota counts as a full disk", () => {
  const append = vi.spyOn(FileAppender.prototype, "append").mockImplementation(() => {
    throw Object.assign(new Error("Unknown system error"), { code: "UNKNOWN", errno: -constants.errno.EDQUOT });
  });
  try {
    expect(() => new SpillFile(directory, "").append(new Uint8Array(1))).toThrow("ran out of space");
  } finally {
    append.mockRestore();
  }
});

test("only the files left by a killed process are removed", () => {
  writeFileSync(join(directory, "logmr-spill-1234"), "");
  writeFileSync(join(directory, "logmr-other"), "");
  removeStaleSpills(directory);
  expect(readdirSync(directory)).toEqual(["logmr-other"]);
});
