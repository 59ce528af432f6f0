/** Checks an LMDB file in a child process, because mapping a damaged file can crash the process (SIGBUS or abort). */

import { spawn } from "node:child_process";
import { closeSync, openSync, statSync } from "node:fs";
import { messageOf } from "../../../base/message-of.js";
import { packageRoot } from "../../../base/package-root.js";
import { removeFile } from "../../../runtime/replace-file.js";

/** Far longer than a healthy check takes. */
const PROBE_TIMEOUT_MS = 60_000;

/** Time limit for reading values, so that a large cache on a slow disk does not delay startup. */
const MAX_READING_MS = 20_000;

/** Size of the test write: larger than typical contiguous free space, but cheap to allocate. */
const TEST_WRITE_BYTES = 4 * 1024 ** 2;

/** The child's exit code for an intact file that is not a logmr store. */
const FOREIGN = 3;

/** The child's exit code for a lack of permission or resources, or an I/O error. */
const SYSTEM_FAILURE = 20;

/** Any other signal comes from outside, such as from the timeout or the kernel's out-of-memory killer. */
const CRASHES: ReadonlySet<string> = new Set(["SIGBUS", "SIGSEGV", "SIGABRT", "SIGILL", "SIGFPE", "SIGTRAP"]);

/**
 * The child's script. It compares the file's size with the latest transaction, and reads all keys and values, because a
 * corrupt length causes reads outside the file. It then aborts a large test write, which makes LMDB walk the free list:
 * a file with a corrupt free list is readable but fails every write. The put itself reports no error, but the next read
 * in the transaction does.
 */
const PROBE = `
import { statSync, writeSync } from "node:fs";
import { constants } from "node:os";
import lmdb from "./dist/lmdb/index.js";
process.on("uncaughtException", (error) => {
  writeSync(2, String(error));
  const names = ["EACCES", "EPERM", "EROFS", "EIO", "ENOSPC", "EDQUOT", "EMFILE", "ENFILE", "ENOLCK", "EAGAIN", "EBUSY"];
  process.exit(names.some((name) => [name, constants.errno[name]].includes(error.code)) ? ${SYSTEM_FAILURE} : 1);
});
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

/** Creates and writes a file with a map of the given size. */
const CONTROL = `
import lmdb from "./dist/lmdb/index.js";
const [, path, bytes] = process.argv;
lmdb.open({ path, noSubdir: true, mapSize: Math.max(Number(bytes), 2 ** 20), noSync: true }).putSync("probe", "");
process.exit(0);
`;

/**
 * `foreign` means that another program wrote the file, and `unchecked` that the check failed for a reason outside the file.
 * `reason` describes the content, the damage or the failure.
 */
export interface StoreProblem {
  readonly kind: "damaged" | "foreign" | "unchecked";
  readonly reason: string;
}

/** Resolves with null if the file is readable, and is empty or contains one of `tables`. */
export async function probeStore(path: string, tables: readonly string[]): Promise<StoreProblem | null> {
  try {
    for (const file of [path, `${path}-lock`]) closeSync(openSync(file, "r+"));
  } catch (error) {
    return { kind: "unchecked", reason: messageOf(error) };
  }
  const { code, signal, stderr } = await runScript(PROBE, [path, ...tables]);
  if (code === 0) return null;
  if (code === FOREIGN) return { kind: "foreign", reason: stderr };
  const reason = signal === null ? lastLine(stderr) : `the check was killed by ${signal}`;
  const suggestsDamage = signal === null ? code !== SYSTEM_FAILURE : CRASHES.has(signal);
  return { kind: suggestsDamage && (await opensNewFile(path)) ? "damaged" : "unchecked", reason };
}

/** Whether a child can use a new file of the same size in the same directory. If not, its failure proves nothing. */
async function opensNewFile(path: string): Promise<boolean> {
  const control = `${path}.check`;
  const remove = (): void => [control, `${control}-lock`].forEach(removeFile);
  remove();
  const { code } = await runScript(CONTROL, [control, String(statSync(path).size)]);
  remove();
  return code === 0;
}

interface Ending {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly stderr: string;
}

function runScript(script: string, parameters: readonly string[]): Promise<Ending> {
  // A preloaded module or a debugger's port belongs to the node's own process.
  const { NODE_OPTIONS: _, ...env } = process.env;
  return new Promise((resolve) => {
    const child = spawn(process.execPath, ["--input-type=module", "--eval", script, ...parameters], {
      cwd: packageRoot(),
      env,
      stdio: ["ignore", "ignore", "pipe"],
      timeout: PROBE_TIMEOUT_MS,
      killSignal: "SIGKILL",
    });
    let stderr = "";
    child.on("error", (error) => resolve({ code: 1, signal: null, stderr: error.message }));
    child.on("close", (code, signal) => resolve({ code, signal, stderr }));
    // There is no pipe if the process is out of descriptors.
    child.stderr?.setEncoding("utf8").on("data", (text: string) => {
      stderr = (stderr + text).slice(-2_000);
    });
  });
}

const lastLine = (text: string): string =>
  /^\w*Error: .*$/m.exec(text)?.[0] ?? text.trim().split("\n").at(-1) ?? "the check failed";
