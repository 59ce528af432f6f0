import { shellWord } from "../base/shell-word.js";
import { exactIsoOf } from "../base/unix-time.js";
import type { ClientOptions, TimeRange } from "../client/query-client.js";
import { readingFlags } from "../planner/reading-flags.js";
import type { ReportRequest } from "./build-report.js";

/** Returns the arguments with which `logmr query` reads the rows of a report. Relative times become absolute. */
export function queryArguments(
  options: ClientOptions & { readonly countries?: string | undefined },
  { sinceMs, untilMs }: TimeRange,
): ReportRequest["command"] {
  const { inputs, node, format, countries, accessLogsOnly, allowIncomplete } = options;
  const [since, until] = [sinceMs, untilMs].map((ms) => (ms === undefined ? undefined : exactIsoOf(ms)));
  const shared = inputs.map(shellWord).join(" ") + wordsOf({ node, ...readingFlags(format) });
  const flags = wordsOf({ countries, "access-logs": accessLogsOnly, "allow-incomplete": allowIncomplete });
  const range = wordsOf({ since, until });
  return { inputs: shared, arguments: shared + flags, ...(range === "" ? {} : { range }) };
}

const wordsOf = (flags: Readonly<Record<string, string | boolean | undefined>>): string =>
  Object.entries(flags)
    .map(([name, value]) => (typeof value === "string" ? ` --${name} ${shellWord(value)}` : value ? ` --${name}` : ""))
    .join("");
