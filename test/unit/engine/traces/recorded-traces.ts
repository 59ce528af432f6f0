/** What real runtimes and loggers printed for small programs. Only the directories in the paths were changed. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

function recordingsIn(name: string): ReadonlyMap<string, string> {
  const directory = join(import.meta.dirname, name);
  const textOf = (file: string): string => readFileSync(join(directory, file), "utf8").trimEnd();
  return new Map(readdirSync(directory).map((file) => [file.replace(".txt", ""), textOf(file)]));
}

export const RECORDED_TRACES = recordingsIn("recorded");
/** Most of these are a single line, which counts only as a line of its own, and not as a value in a record. */
export const RECORDED_ABORTS = recordingsIn("aborts");

export function recordedTrace(name: string): string {
  const text = RECORDED_TRACES.get(name);
  if (text === undefined) throw new Error(`no trace is named ${name}`);
  return text;
}
