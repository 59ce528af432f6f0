/** A process that aborts without a stack trace leaves one error, in any format and wherever it is in the log. */

import { describe, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { logsOf, timeOf } from "../analysis/scripted-logs.js";
import { RECORDED_ABORTS, recordedTrace } from "../engine/traces/recorded-traces.js";

const OUT_OF_MEMORY = "java.lang.OutOfMemoryError";

const RECORDED_TYPES: Readonly<Record<string, string>> = {
  "cpp-assert": "SIGABRT",
  "cpp-bounds": "SIGABRT",
  "cpp-corruption": "SIGABRT",
  "cpp-double-free": "SIGABRT",
  "cpp-int": "int",
  "cpp-stack-smashing": "SIGABRT",
  "cpp-thread": "SIGABRT",
  "java-abort": OUT_OF_MEMORY,
  "java-exit": OUT_OF_MEMORY,
  "java-native-memory": "insufficient memory",
  "rust-memory": "SIGABRT",
  "rust-memory-backtrace": "SIGABRT",
  "shell-abort": "SIGABRT",
  "shell-segv": "SIGSEGV",
};

const ABORTS: readonly (readonly [text: string, type: string | undefined])[] = [
  ...[...RECORDED_ABORTS].map(([name, text]) => [text, RECORDED_TYPES[name]] as const),
  [recordedTrace("java-segv"), "SIGSEGV"],
  [recordedTrace("cpp-sanitizer"), "AddressSanitizer"],
  [`${recordedTrace("cpp-terminate")}\nAborted (core dumped)`, "std::out_of_range"],
  [`${recordedTrace("node-memory")}\nAborted (core dumped)`, "FATAL ERROR"],
  ["libc++abi: terminating due to uncaught exception of type std::runtime_error: no stock", "std::runtime_error"],
  ["libc++abi.dylib: terminating with uncaught exception of type int", "int"],
  ["libc++abi: Pure virtual function called!", "SIGABRT"],
  ["Assertion failed: count == 9 (cart.c: main: 5)", "SIGABRT"],
  ["Assertion failed: (count == 9), function main, file cart.c, line 5.", "SIGABRT"],
  ["malloc(): corrupted top size", "SIGABRT"],
  ["Fatal glibc error: malloc assertion failure in sysmalloc: (old_top == initial_top (av))", "SIGABRT"],
  ["Segmentation fault (core dumped)", "SIGSEGV"],
  ["entrypoint.sh: line 3:     7 Aborted                 (core dumped) shop", "SIGABRT"],
  ["sh: line 1:     7 Segmentation fault      (core dumped) shop", "SIGSEGV"],
  ["/app/start.sh: line 5:    17 Killed                  java -jar shop.jar", "SIGKILL"],
  ["Segmentation fault: 11", "SIGSEGV"],
  ["Abort trap: 6", "SIGABRT"],
];

const PROSE = [
  "Terminating due to inactivity",
  "Aborting due to java.version being too old",
  "Aborted",
  "Aborted by the user",
  "Aborted: 3",
  "Killed",
  "start.sh: line 5: 17 files copied",
  "Assertion failed: the cart is empty",
  "Assertion failed: expected 3 items (got: 4)",
  "cart.cc:5:3: note: Assertion `count == 9' failed.",
  "The check 'stock' failed.",
  "free(): 25 calls",
  "malloc(): 1024 bytes",
  "double free shipping this week",
  "corrupted files were restored",
  "memory allocation of 64 bytes succeeded",
  "*** backup finished ***",
  "libc++abi: version 17",
  "Segmentation fault handler installed",
  "Bus error rate is normal",
  "/app/start.sh: line 5: Aborted: command not found",
  "we fixed free(): invalid pointer",
  "    free(): invalid pointer",
];

type Writer = (time: string, line?: string) => string;
const json: Writer = (time, line) => line ?? JSON.stringify({ time, level: "info", msg: "served" });
const text: Writer = (time, line) => line ?? `${time} INFO shop - served`;
const docker = (time: string, line: string): string => JSON.stringify({ log: `${line}\n`, stream: "stderr", time });

describe.each<[string, Writer]>([
  ["JSON", json],
  ["text", text],
  ["logfmt", (time, line) => line ?? `level=info time=${time} msg=served`],
  ["a pod's JSON", (time, line) => `${time} stderr F ${json(time, line)}`],
  ["Docker's text", (time, line) => docker(time, text(time, line))],
])("in %s", (_, write) => {
  /** Each insertion follows 40 ordinary records, and the last one ends the log. */
  async function errorsWith(insertions: readonly string[]) {
    const { inputs: files } = logsOf(40 * insertions.length, (second) => {
      const lines = second % 40 === 39 ? (insertions[Math.floor(second / 40)]?.split("\n") ?? []) : [];
      return [["app.log", [undefined, ...lines].map((line) => write(timeOf(second), line)).join("\n")]];
    });
    const sql = `SELECT _exception, _level IN ('error', 'fatal') FROM records()
      WHERE _level IN ('error', 'fatal') OR _exception IS NOT NULL ORDER BY _offset`;
    return (await runLocalQuery({ sql, files, threads: 1 })).table.rows;
  }

  test("each abort is one error", async () => {
    expect(await errorsWith(ABORTS.map(([lines]) => lines))).toEqual(ABORTS.map(([, type]) => [type, true]));
  });

  test("lines with similar words are not errors", async () => {
    expect(await errorsWith(PROSE)).toEqual([]);
  });
});
