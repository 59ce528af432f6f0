/** What stands behind the query in the commands that a report's page shows. */

import type { Cube } from "../../report/cube/cube.js";
import { shellWord } from "../shell-word.js";

/** What decides which rows a report has, and what they say. Times are milliseconds since 1970 UTC. */
interface ReadingFlags {
  readonly node?: string;
  readonly format?: string | undefined;
  readonly countries?: string;
  readonly sinceMs?: number;
  readonly untilMs?: number;
  readonly allowIncomplete: boolean;
}

/** Words for a shell, with which `logmr query` reads the rows of the report. `--since 24h` becomes the moment that it meant. */
export function queryArguments(files: readonly string[], flags: ReadingFlags): Pick<Cube, "arguments" | "range"> {
  const { node, format, countries, sinceMs, untilMs, allowIncomplete } = flags;
  const [since, until] = [sinceMs, untilMs].map((ms) => (ms === undefined ? undefined : new Date(ms).toISOString()));
  const options = wordsOf({ node, format, countries }) + (allowIncomplete ? " --allow-incomplete" : "");
  const range = wordsOf({ since, until });
  return { arguments: (files.map(shellWord).join(" ") + options).trimStart(), ...(range === "" ? {} : { range }) };
}

const wordsOf = (options: Readonly<Record<string, string | undefined>>): string =>
  Object.entries(options)
    .map(([name, value]) => (value === undefined ? "" : ` --${name} ${shellWord(value)}`))
    .join("");
