import { writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, test } from "vitest";
import { ConfinedDirectory } from "../../../src/sources/files/confined-directory.js";
import { inspectInputs } from "../../../src/sources/local/inputs.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("leftovers");
afterAll(() => removeDirectory(directory));

const ROTATED = "0.log.20260302-101010";
const LEFTOVER = `${ROTATED}.tmp`;
const LOGS = ["0.log", ROTATED, "notes.tmp"];
for (const name of LOGS) writeFileSync(join(directory, name), `a line of ${name}\n`);
writeFileSync(join(directory, LEFTOVER), gzipSync(`a line of ${ROTATED}\n`));

test.each([
  ["a directory", [""], LOGS],
  ["a glob", ["0.log*"], ["0.log", ROTATED]],
  ["a glob that the shell has expanded", ["0.log", ROTATED, LEFTOVER], ["0.log", ROTATED]],
  ["its own name", [LEFTOVER], [LEFTOVER]],
  ["a glob for such files", ["*.tmp"], [LEFTOVER, "notes.tmp"]],
])("the kubelet's temporary file is read only on request: %s", async (_name, patterns, expected) => {
  const files = await inspectInputs(patterns.map((pattern) => join(directory, pattern)));
  expect(files.map(({ path }) => basename(path))).toEqual(expected);
});

test("a node's source omits the kubelet's temporary file", async () => {
  const { files } = await new ConfinedDirectory({ directory, linkTargets: [] }).list("**");
  expect([...files.keys()]).toEqual(LOGS);
});
