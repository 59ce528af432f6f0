import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import { EncodedReader } from "../../../src/sources/reading/encoded-reader.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("encoded-reader");
afterAll(() => removeDirectory(directory));
afterEach(() => {
  vi.useRealTimers();
});

/** Longer than the idle timeout of a thread. */
const IDLE_MS = 10_000;

function textOf(path: string): string {
  const reader = new EncodedReader({ locator: { kind: "file", path }, encoding: "gzip" });
  const target = new Uint8Array(100);
  let text = "";
  for (let count = reader.read(target, 0); count > 0; count = reader.read(target, text.length)) {
    text += new TextDecoder().decode(target.subarray(0, count));
  }
  reader.close();
  return text;
}

test("A file that is read while the previous decoder thread is exiting gets a new thread", () => {
  const path = join(directory, "a.log.gz");
  writeFileSync(path, gzipSync("one\ntwo\n"));
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  expect(textOf(path)).toBe("one\ntwo\n");
  // The thread has been asked to exit, but its events are blocked by this test.
  vi.advanceTimersByTime(IDLE_MS);
  expect(textOf(path)).toBe("one\ntwo\n");
});
