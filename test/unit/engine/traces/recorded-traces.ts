/** What real runtimes and loggers printed for small programs. Only the directories in the paths were changed. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const DIRECTORY = join(import.meta.dirname, "recorded");

export const RECORDED_TRACES: ReadonlyMap<string, string> = new Map(
  readdirSync(DIRECTORY).map((file) => [
    file.replace(".txt", ""),
    readFileSync(join(DIRECTORY, file), "utf8").trimEnd(),
  ]),
);

export function recordedTrace(name: string): string {
  const text = RECORDED_TRACES.get(name);
  if (text === undefined) throw new Error(`no trace is named ${name}`);
  return text;
}
