/**
 * The thread that owns a child process for user code. Scan threads are synchronous, so they cannot serve a pipe or notice
 * that a process has exited. This thread does both, and enforces the memory limit.
 */

import { spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { Socket } from "node:net";
import { parse } from "node:path";
import { workerData } from "node:worker_threads";
import { assert } from "../../base/assert.js";
import type { RelayCommand, RelayEvent, RelayStart } from "./code-process.js";
import { CHANNEL, FRAME_HEADER_BYTES } from "./code-protocol.js";

const MIB = 2 ** 20;
/** What the process may use in addition to its heap: Node itself, the young generation, and typed arrays. */
const OFF_HEAP_BYTES = 192 * MIB;
const MEMORY_CHECK_MS = 25;
/** With this many frames unread by the scan thread, the process is made to wait. */
const MAX_UNREAD_FRAMES = 8;
const KEPT_STDERR_CHARACTERS = 16 * 1024;

const { port, posted, program, heapBytes }: RelayStart = workerData;

function post(event: RelayEvent): void {
  port.postMessage(event, event.kind === "frame" ? [event.frame.buffer] : []);
  Atomics.add(posted, 0, 1);
  Atomics.notify(posted, 0);
}

const flags = [
  // Node 22.13 renamed the flag.
  process.allowedNodeEnvironmentFlags.has("--permission") ? "--permission" : "--experimental-permission",
  "--no-warnings",
  `--max-old-space-size=${Math.floor(heapBytes / MIB)}`,
  "--max-semi-space-size=8",
];
// The program comes from standard input, so the process needs no permission to read any file.
const child = spawn(process.execPath, [...flags, "-"], {
  cwd: parse(process.execPath).root,
  env: { TZ: "UTC" },
  stdio: ["pipe", "ignore", "pipe", "pipe"],
});
let stderr = "";
let isOutOfMemory = false;
let unreadFrames = 0;
const memoryCheck = setInterval(checkMemory, MEMORY_CHECK_MS);

child.on("error", (error) => {
  stderr = error.message;
});
child.on("close", (code, signal) => {
  clearInterval(memoryCheck);
  isOutOfMemory ||= /out of memory|Fatal JavaScript invalid size/i.test(stderr);
  post({ kind: "exit", code, signal, isOutOfMemory, stderr });
  port.close();
});

const channel = child.stdio[CHANNEL];
assert(channel instanceof Socket, "the child has a channel");
// A write fails only if the process has exited, which is reported above.
for (const stream of [child.stdin, channel]) stream?.on("error", () => undefined);
child.stdin?.end(readFileSync(program));
child.stderr?.on("data", (chunk: Buffer) => {
  stderr = (stderr + chunk.toString()).slice(-KEPT_STDERR_CHARACTERS);
});

port.on("message", (command: RelayCommand) => {
  if (command === "kill") child.kill("SIGKILL");
  else if (command !== "read") for (const part of command) channel.write(part);
  else if (--unreadFrames < MAX_UNREAD_FRAMES) channel.resume();
});

let chunks: Buffer[] = [];
let bufferedBytes = 0;
let neededBytes = FRAME_HEADER_BYTES;
channel.on("data", (chunk: Buffer) => {
  chunks.push(chunk);
  bufferedBytes += chunk.length;
  if (bufferedBytes < neededBytes) return;
  let rest = Buffer.concat(chunks);
  for (;;) {
    neededBytes = FRAME_HEADER_BYTES + (rest.length < FRAME_HEADER_BYTES ? 0 : rest.readUInt32LE(0));
    if (rest.length < neededBytes) break;
    post({ kind: "frame", frame: new Uint8Array(rest.subarray(0, neededBytes)) });
    if (++unreadFrames >= MAX_UNREAD_FRAMES) channel.pause();
    rest = rest.subarray(neededBytes);
  }
  chunks = [rest];
  bufferedBytes = rest.length;
});

try {
  // If the machine runs out of memory, Linux should kill this process rather than the node.
  writeFileSync(`/proc/${child.pid}/oom_score_adj`, "1000");
} catch {
  // Not Linux, or /proc is read-only.
}

/** V8 limits only the heap, which excludes typed arrays. */
function checkMemory(): void {
  try {
    const [, kib = 0] = /^VmRSS:\s*(\d+)/m.exec(readFileSync(`/proc/${child.pid}/status`, "latin1")) ?? [];
    if (Number(kib) * 1024 <= heapBytes + OFF_HEAP_BYTES) return;
    isOutOfMemory = true;
    child.kill("SIGKILL");
  } catch {
    // Not Linux, or the process has exited.
  }
}
