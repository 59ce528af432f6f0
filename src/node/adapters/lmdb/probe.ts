/** Checks an LMDB file in a child process, because mapping a damaged file can crash the process (SIGBUS or abort). */

import { spawn } from "node:child_process";
import { packageRoot } from "../../../base/package-root.js";

/** Far longer than a healthy check takes. A child that hangs also indicates a damaged file. */
const PROBE_TIMEOUT_MS = 60_000;

/** Time limit for reading values, so that a large cache on a slow disk does not delay startup. */
const MAX_READING_MS = 20_000;

/** Size of the test write: larger than typical contiguous free space, but cheap to allocate. */
const TEST_WRITE_BYTES = 4 * 1024 ** 2;

/** The child's exit code for an intact file that is not a logmr store. */
const FOREIGN = 3;

/**
 * The child's script. It compares the file's size with the latest transaction, and reads all keys and values, because a
 * corrupt length causes reads outside the file. It then aborts a large test write, which makes LMDB walk the free list:
 * a file with a corrupt free list is readable but fails every write. The put itself reports no error, but the next read
 * in the transaction does.
 */
const PROBE = `
import { statSync } from "node:fs";
import lmdb from "./dist/lmdb/index.js";
const { ABORT, open } = lmdb;
const [, path, ...tables] = process.argv;
const environment = open({ path, noSubdir: true, readOnly: true, encoding: "binary", maxDbs: 8 });
const { lastPageNumber, pageSize } = environment.getStats();
if ((lastPageNumber + 1) * pageSize > statSync(path).size) throw new Error("the file is truncated");
const names = [...environment.getKeys()].map(String);
if (names.length > 0 && !tables.some((table) => names.includes(table))) {
  process.stderr.write(names.slice(0, 3).join(", "));
  process.exit(${FOREIGN});
}
const readUntilMs = Date.now() + ${MAX_READING_MS};
for (const table of tables) {
  const database = environment.openDB(table, { encoding: "binary" });
  if (database === undefined) continue;
  for (const key of database.getKeys({ snapshot: false })) if (Date.now() < readUntilMs) database.getBinary(key);
}
await environment.close();
if (names.length > 0) {
  const writable = open({ path, noSubdir: true, encoding: "binary", maxDbs: 8 });
  const [table] = tables.filter((table) => names.includes(table));
  const database = writable.openDB({ name: table, encoding: "binary" });
  writable.transactionSync(() => {
    database.putSync("probe", Buffer.alloc(${TEST_WRITE_BYTES}));
    database.getBinary("probe");
    return ABORT;
  });
}
process.exit(0);
`;

/** `foreign` means that another program wrote the file. `reason` describes its content or the damage. */
export interface StoreProblem {
  readonly kind: "damaged" | "foreign";
  readonly reason: string;
}

/** Resolves with null if the file is readable, and is empty or contains one of `tables`. */
export function probeStore(path: string, tables: readonly string[]): Promise<StoreProblem | null> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, ["--input-type=module", "--eval", PROBE, path, ...tables], {
      cwd: packageRoot(),
      stdio: ["ignore", "ignore", "pipe"],
      timeout: PROBE_TIMEOUT_MS,
      killSignal: "SIGKILL",
    });
    let stderr = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      stderr = (stderr + text).slice(-2_000);
    });
    child.on("error", (error) => resolve({ kind: "damaged", reason: error.message }));
    child.on("close", (code, signal) => {
      if (code === 0) resolve(null);
      else if (code === FOREIGN) resolve({ kind: "foreign", reason: stderr });
      else
        resolve({ kind: "damaged", reason: signal === null ? lastLine(stderr) : `the probe was killed by ${signal}` });
    });
  });
}

const lastLine = (text: string): string =>
  /^\w*Error: .*$/m.exec(text)?.[0] ?? text.trim().split("\n").at(-1) ?? "the probe failed";
