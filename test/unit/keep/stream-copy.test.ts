import { openSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { PendingFrames } from "../../../src/keep/copying/pending-frames.js";
import { StreamCopy } from "../../../src/keep/copying/stream-copy.js";
import { FileText } from "../../../src/sources/follow/file-text.js";
import { FollowedFile } from "../../../src/sources/follow/followed-file.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

test("A stream does not take its format from a file that has just been truncated", async () => {
  const directory = temporaryDirectory("copy");
  const opened = (name: string): FileText => {
    writeFileSync(join(directory, name), '{"time":"2026-03-02T10:00:00Z","msg":"paid"}\n'.repeat(5));
    return new FileText(openSync(join(directory, name), "r"));
  };
  const file = FollowedFile.at(opened("app.log"), 0, { id: 1, path: "app.log", log: "app.log", isIgnored: false });
  onTestFinished(() => {
    file.close();
    removeDirectory(directory);
  });
  const copy = new StreamCopy("s", file, { keptBytes: 0, readAtMs: 0, isSettled: false }, new PendingFrames());
  truncateSync(join(directory, "app.log"));
  expect(await copy.read(undefined)).toBe(false);
  file.attach(opened("app.log.1"));
  expect(await copy.read(undefined)).toBe(true);
  expect(copy.format?.format).toContain("json");
});
