/**
 * A damaged gzip file must give the exact result or an InputError. Few are tried, since each is a whole query with its
 * own thread.
 */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { runLocalQuery } from "../../src/client/local/local-query.js";
import { stepOf } from "../../src/sources/reading/known-bytes.js";
import { removeDirectory, temporaryDirectory } from "../support/directories.js";
import { expectSame, FuzzError, unlessRefused } from "./check.js";
import type { FuzzTarget } from "./fuzz.js";
import { mutateBytes } from "./mutate.js";

const TEXT = Buffer.from("one\ntwo\nthree\n".repeat(50));
const MEMBER = gzipSync(TEXT);
const FILES = [
  MEMBER,
  Buffer.concat([MEMBER, MEMBER]),
  Buffer.concat([MEMBER, Buffer.alloc(20)]),
  gzipSync(Buffer.alloc(0)),
];

/** Returns the lines that Node's zlib decodes from a file, or undefined if it is damaged. */
function linesOf(bytes: Uint8Array): number | undefined {
  try {
    return gunzipSync(bytes).toString("latin1").split("\n").slice(0, -1).length;
  } catch {
    return undefined;
  }
}

export const GZIP: FuzzTarget = {
  name: "gzip",
  weight: 0.05,
  async run(random) {
    const bytes = mutateBytes(random.pick(FILES), random);
    unlessRefused(["InputError"], bytes, () => stepOf("x", bytes));
    const folder = temporaryDirectory("fuzz");
    try {
      const file = join(folder, "x.gz");
      writeFileSync(file, bytes);
      const isGzip = bytes[0] === 0x1f && bytes[1] === 0x8b;
      const expected = isGzip ? linesOf(bytes) : undefined;
      const { table } = await runLocalQuery({ sql: "SELECT count(*)", files: [file], format: "plain", threads: 1 });
      if (isGzip) expectSame("lines", Number(table.rows[0]?.[0]), expected, bytes);
    } catch (error) {
      if (!(error instanceof Error) || !["InputError", "ScanError"].includes(error.name)) throw error;
      if (error instanceof FuzzError) throw error;
      const expected = linesOf(bytes);
      if (expected !== undefined) throw new FuzzError(`rejected valid input: ${error.message}`, bytes);
    } finally {
      removeDirectory(folder);
    }
    return 1;
  },
};
