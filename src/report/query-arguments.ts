import { shellWord } from "../base/shell-word.js";
import type { ClientOptions, TimeRange } from "../client/query-client.js";
import type { Cube } from "./cube/cube.js";

/** Returns the arguments with which `logmr query` reads the rows of a report. Relative times become absolute. */
export function queryArguments(
  options: ClientOptions & { readonly countries?: string | undefined },
  { sinceMs, untilMs }: TimeRange,
): Pick<Cube, "arguments" | "range"> {
  const { inputs, node, format, countries, accessLogsOnly, allowIncomplete } = options;
  const [since, until] = [sinceMs, untilMs].map((ms) => (ms === undefined ? undefined : new Date(ms).toISOString()));
  const flags = wordsOf({
    node,
    format,
    countries,
    "access-logs": accessLogsOnly,
    "allow-incomplete": allowIncomplete,
  });
  const range = wordsOf({ since, until });
  return { arguments: inputs.map(shellWord).join(" ") + flags, ...(range === "" ? {} : { range }) };
}

const wordsOf = (flags: Readonly<Record<string, string | boolean | undefined>>): string =>
  Object.entries(flags)
    .map(([name, value]) => (typeof value === "string" ? ` --${name} ${shellWord(value)}` : value ? ` --${name}` : ""))
    .join("");
