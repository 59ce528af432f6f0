/** Finds out whether a program still has a removed file open for writing. Linux shows that in /proc, for the processes that one may trace. */

import { lstatSync, readdirSync, readlinkSync } from "node:fs";
import { orElse } from "../../base/or-else.js";
import { exactStat, identityOf } from "../files/file-identity.js";
import { LINGER_MS } from "./open-files.js";

/** `unknown` if no writer was found, but some processes are hidden, as those of other users or outside a container are. */
export type Writer = "open" | "none" | "unknown";

/** The kernel gives the host's PID namespace this fixed number. */
const HOST_NAMESPACE = "pid:[4026531836]";
/** The link of a descriptor has this permission if the file is open for writing. */
const WRITABLE = 0o200;

interface Census {
  readonly atMs: number;
  /** By the identity of a removed file, a path in /proc of a descriptor that writes to it. */
  readonly descriptors: ReadonlyMap<string, string>;
  readonly seesAllProcesses: boolean;
}

let latest: Census | undefined;

/** Returns the identity of the removed file to which a descriptor writes, if there is one. */
const removedFileOf = (descriptor: string): string | undefined =>
  orElse(() => {
    const isWriting = readlinkSync(descriptor).endsWith(" (deleted)") && (lstatSync(descriptor).mode & WRITABLE) !== 0;
    return isWriting ? identityOf(exactStat(descriptor)) : undefined;
  }, undefined);

function takeCensus(): Census {
  const descriptors = new Map<string, string>();
  let seesAllProcesses =
    process.getuid?.() === 0 && orElse(() => readlinkSync("/proc/self/ns/pid"), "") === HOST_NAMESPACE;
  for (const pid of orElse(() => readdirSync("/proc"), []).filter((name) => /^\d+$/.test(name))) {
    try {
      for (const number of readdirSync(`/proc/${pid}/fd`)) {
        const identity = removedFileOf(`/proc/${pid}/fd/${number}`);
        if (identity !== undefined) descriptors.set(identity, `/proc/${pid}/fd/${number}`);
      }
    } catch (error) {
      // A process that has exited writes nothing.
      if ((error as NodeJS.ErrnoException).code !== "ENOENT") seesAllProcesses = false;
    }
  }
  return { atMs: performance.now(), descriptors, seesAllProcesses };
}

/**
 * All processes are examined at most once in {@link LINGER_MS}, and not at all while a known writer still has the file. A file that
 * was removed within that time needs `removedAtMs`, on the clock of `performance.now()`, which may cause a further examination.
 */
export function writerOf(identity: string, removedAtMs = 0): Writer {
  const known = latest?.descriptors.get(identity);
  if (known !== undefined && removedFileOf(known) === identity) return "open";
  if (latest === undefined || latest.atMs <= Math.max(removedAtMs, performance.now() - LINGER_MS))
    latest = takeCensus();
  // If the known writer has just closed the file, the next census shows whether there is another.
  if (latest.descriptors.has(identity)) return "open";
  return latest.seesAllProcesses ? "none" : "unknown";
}
