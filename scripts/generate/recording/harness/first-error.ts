/** Finds the first line that shows a fault's cause. Polling dates the line without parsing each server's timestamps. */

import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Diagnosis } from "./stack.js";

const POLL_MS = 200;
const MAX_LINE_LENGTH = 500;

export interface FirstError {
  readonly file: string;
  /** When the line was seen, as HH:MM:SS in UTC. */
  readonly time: string;
  readonly line: string;
}

/** Watches what is appended to the origins from now on. Resolves with null if `signal` aborts before a line matches. */
export async function watchFirstError(
  logDirectory: string,
  { origins, cause }: Diagnosis,
  signal: AbortSignal,
): Promise<FirstError | null> {
  const watched = origins.map((file) => {
    const path = join(logDirectory, file);
    return { file, path, offset: statSync(path, { throwIfNoEntry: false })?.size ?? 0 };
  });
  while (!signal.aborted) {
    for (const { file, path, offset } of watched.filter(({ path }) => existsSync(path))) {
      const lines = readFileSync(path).subarray(offset).toString().split("\n");
      const line = lines.find((text) => cause.test(text));
      if (line === undefined) continue;
      return { file, time: new Date().toISOString().slice(11, 19), line: line.slice(0, MAX_LINE_LENGTH) };
    }
    await sleep(POLL_MS);
  }
  return null;
}
