import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, constants, existsSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { DescriptorOutput } from "../../../src/cli/output/standard-streams.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const fail = (error: Error): void => {
  throw error;
};

it("waits for a slow reader of a non-blocking pipe", async () => {
  const directory = temporaryDirectory("test");
  const [pipe, copy] = [join(directory, "pipe"), join(directory, "copy")];
  try {
    execFileSync("mkfifo", [pipe]);
    // Open for reading and writing, so that opening does not block.
    const descriptor = openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK);
    const reader = spawn("sh", ["-c", `head -c 1000000 '${pipe}' > '${copy}'`]);
    const text = "0123456789".repeat(100_000);
    let isTaken = false;
    new DescriptorOutput(descriptor, fail).write(text, () => {
      isTaken = true;
    });
    await once(reader, "close");
    closeSync(descriptor);
    expect(isTaken).toBe(true);
    expect(readFileSync(copy, "utf8") === text).toBe(true);
  } finally {
    removeDirectory(directory);
  }
});

it.skipIf(!existsSync("/dev/full"))("reports a write error, and accepts no more output", () => {
  const full = openSync("/dev/full", "w");
  const errors: (string | undefined)[] = [];
  let isTaken = false;
  new DescriptorOutput(full, ({ code }) => errors.push(code)).write("text", () => {
    isTaken = true;
  });
  closeSync(full);
  expect([errors, isTaken]).toEqual([["ENOSPC"], false]);
});
