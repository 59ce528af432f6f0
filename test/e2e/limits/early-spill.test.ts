import { spawnSync } from "node:child_process";
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";
import { CLIENT_FILE } from "../../support/node-process.js";
import { environment } from "../../support/spawn-node.js";

const directory = temporaryDirectory("early-spill");
afterAll(() => removeDirectory(directory));

const LOG = join(directory, "wide.log");
const LINES = 240_000;
/** 260 MiB in blocks of 512 bytes. That is enough for the first spill, but not for the sorted rows. */
const MAX_FILE_BLOCKS = 260 * 2048;

beforeAll(() => {
  for (let line = 0; line < LINES; line += 1) appendFileSync(LOG, `${`line ${line} `.padEnd(1000, "x")}\n`);
});

test.each([
  ["a query of a file", `"$@" query "SELECT _raw ORDER BY _offset DESC" "$LOG"`],
  ["a query of a pipe", `cat "$LOG" | "$@" query "SELECT _raw ORDER BY _offset DESC" -`],
])("%s that fits in memory succeeds although the size of files is limited", { timeout: 180_000 }, (_, command) => {
  const script = `ulimit -f ${MAX_FILE_BLOCKS}; ${command} --threads 1 --quiet | wc -l`;
  const env = { ...environment(), LOG, TMPDIR: directory };
  const { stdout, stderr } = spawnSync("sh", ["-c", script, "sh", process.execPath, CLIENT_FILE], { env });
  expect([Number(String(stdout)), String(stderr)]).toEqual([LINES, ""]);
});
