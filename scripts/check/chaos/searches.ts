/** The searches of a chaos run, and their oracle, which reads the text of the logs without logmr. */

import type { SeededRandom } from "../../../src/base/seeded-random.js";
import type { SourceName } from "./queries.js";

export interface Search {
  readonly source: SourceName;
  readonly status: number;
  readonly minBytes: number;
  /** A number requests that many of the newest matches. */
  readonly wanted: "count" | "all" | number;
}

/** Only private sources are searched with small queries. */
const SOURCES: readonly SourceName[] = ["app", "app", "app", "app", "live", "web"];
const STATUSES = [404, 500, 200] as const;
const MAX_NEWEST = 40;
const MAX_MIN_BYTES = 200;

export function drawSearch(random: SeededRandom): Search {
  const source = SOURCES[random.below(SOURCES.length)] ?? "app";
  const wanted = (["count", "all", random.between(1, MAX_NEWEST)] as const)[random.below(3)] ?? "count";
  const isLong = wanted === "all" || source === "web";
  const status = STATUSES[random.below(STATUSES.length - Number(isLong))] ?? STATUSES[0];
  return { source, status, minBytes: random.below(MAX_MIN_BYTES), wanted };
}

export function searchArguments({ source, status, minBytes, wanted }: Search, liveName = "*.log"): readonly string[] {
  const input = `${source}:${source === "live" ? liveName : "*.log"}`;
  return [
    "search",
    `status:${status} bytes:>${minBytes}`,
    input,
    typeof wanted === "number" ? `-n${wanted}` : `--${wanted}`,
  ];
}

const COMBINED = /^\S+ \S+ \S+ \[([^\]]+)\] "(?:[^"\\]|\\.)*" (\d{3}) (\d+|-) "(?:[^"\\]|\\.)*" "(?:[^"\\]|\\.)*"$/;

export const matchesIn = (text: string, { status, minBytes }: Search): readonly string[] =>
  text.split("\n").filter((line) => {
    const fields = line.includes(`" ${status} `) ? COMBINED.exec(line) : null;
    return Number(fields?.[2]) === status && Number(fields?.[3]) > minBytes;
  });

const timeOf = (line: string): number =>
  Date.parse((COMBINED.exec(line)?.[1] ?? "").replace(":", " ").replaceAll("/", " "));

/** The matches that a search must cover, and groups that it may lack. A count has all or none of a group. */
export interface Matches {
  readonly required: readonly string[];
  readonly optional: readonly (readonly string[])[];
}

/** Says what is wrong with the output of a search, or returns undefined. */
export function outputProblem(
  wanted: Search["wanted"],
  stdout: string,
  { required, optional }: Matches,
): string | undefined {
  if (wanted === "count") {
    const counts = new Set([required.length]);
    for (const { length } of optional) for (const count of [...counts]) counts.add(count + length);
    return counts.has(Number(stdout))
      ? undefined
      : `it counts ${stdout.trim()}, not ${[...counts].slice(0, 9).join(" or ")}`;
  }
  const shown = stdout.split("\n").slice(0, -1);
  const [extra] = without(shown, [...required, ...optional.flat()]);
  if (extra !== undefined) return `it shows a line that does not match, or shows it too often: ${extra}`;
  if (wanted !== "all" && shown.length > wanted) return `it shows ${shown.length} lines`;
  const oldestMs = shown.length === wanted ? Math.min(...shown.map(timeOf)) : Number.NEGATIVE_INFINITY;
  const lost = without(required, shown).filter((line) => !(timeOf(line) <= oldestMs));
  return lost.length === 0 ? undefined : `it lacks ${lost.length} lines, such as: ${lost[0]}`;
}

/** The difference of two multisets. */
function without(lines: readonly string[], others: readonly string[]): readonly string[] {
  const counts = new Map<string, number>();
  for (const line of others) counts.set(line, (counts.get(line) ?? 0) + 1);
  return lines.filter((line) => {
    const left = counts.get(line) ?? 0;
    counts.set(line, left - 1);
    return left <= 0;
  });
}
