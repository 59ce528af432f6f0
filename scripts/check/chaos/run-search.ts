/** Runs `logmr search` through a node as a user does, and judges its output and exit code. */

import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { packageRoot } from "../../../src/base/package-root.js";
import { EXIT } from "../../../src/client/exit-codes.js";
import { environment } from "../../../test/support/spawn-node.js";
import type { ChaosNode } from "./chaos-node.js";
import type { FaultContext } from "./fault.js";
import { type Matches, matchesIn, outputProblem, type Search, searchArguments } from "./searches.js";

const SEARCH_MS = 30_000;
/** How long queries wait for a node that has announced its restart. */
const RETURN_MS = 60_000;
const MAX_OUTPUT_BYTES = 256 * 2 ** 20;

/** After these faults, the node that a search starts with may be down, or may not have rejoined. */
const STOPPING = ["kill -9", "power cut", "restart", "SIGSTOP", "corrupt store", "replaced disk", "full disk"];
/** These faults make no private log unavailable. */
const HARMLESS = ["append", "rotation", "late join"];

export type SearchVerdict =
  | { readonly kind: "exact" | "incomplete" | "refused" | "input-changed" }
  | { readonly kind: "violation"; readonly what: string };

interface SearchContext extends Pick<FaultContext, "arena" | "liveLog" | "retirements"> {
  /** The kinds of the faults that have begun. It grows while the search runs. */
  readonly faults: readonly string[];
}

interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export async function runSearch(search: Search, node: ChaosNode, context: SearchContext): Promise<SearchVerdict> {
  const { arena, liveLog, faults } = context;
  const words = [...searchArguments(search, liveLog.name), "--verbose", "--node", node.grpc];
  const options = { env: { ...environment(), XDG_CONFIG_HOME: arena.configHome }, maxBuffer: MAX_OUTPUT_BYTES };
  const startedMs = performance.now();
  let result: Ended | undefined;
  const child = execFile(
    process.execPath,
    [join(packageRoot(), "dist/bin/logmr.js"), ...words],
    options,
    (_, stdout, stderr) => {
      result = { code: child.exitCode, stdout, stderr };
    },
  );
  arena.commands.add(child);
  const wait = (limitMs: number): Promise<Ended | undefined> => arena.clock.until(async () => result, limitMs);
  const ended = (await wait(SEARCH_MS)) ?? (faults.includes("restart") ? await wait(RETURN_MS) : undefined);
  arena.commands.delete(child);
  child.kill("SIGKILL");
  const verdict =
    ended === undefined ? `it has not ended after ${SEARCH_MS / 1000} s` : judge(search, ended, startedMs, context);
  if (typeof verdict !== "string") return verdict;
  const said = ended === undefined ? "" : `; exit code ${ended.code}: ${ended.stderr.trim()}`;
  return { kind: "violation", what: `logmr ${words.join(" ")} (${node.name}): ${verdict}${said}` };
}

/** Returns the text of a violation, or another verdict. */
function judge(search: Search, ended: Ended, startedMs: number, context: SearchContext): SearchVerdict | string {
  const { code, stdout, stderr } = ended;
  const { faults, liveLog } = context;
  const isChanged = search.source === "live" && liveLog.isChangedBetween(startedMs, performance.now());
  if (isChanged && code !== EXIT.done && code !== EXIT.internal && stderr.includes(liveLog.name))
    return { kind: "input-changed" };
  if (code !== EXIT.done && code !== EXIT.incomplete) {
    // A search of a shared source is a job, which is refused unless a second node stores it.
    const needsPeer = search.source !== "app" && code === EXIT.failed;
    const isExplained = faults.some((kind) => STOPPING.includes(kind) || (needsPeer && !HARMLESS.includes(kind)));
    const isRefusal = code === EXIT.unreachable || code === EXIT.failed;
    return isRefusal && isExplained ? { kind: "refused" } : "no fault explains its failure";
  }
  if (code === EXIT.incomplete && faults.every((kind) => HARMLESS.includes(kind))) return "no holder was away";
  const problems = choicesOf(search, ended, startedMs, context).map((matches) =>
    outputProblem(search.wanted, stdout, matches),
  );
  return problems.includes(undefined) ? { kind: code === EXIT.done ? "exact" : "incomplete" } : problems.join(", or ");
}

/** An incomplete search may lack only the files of the nodes that it names. */
function choicesOf(
  search: Search,
  { code, stderr }: Ended,
  startedMs: number,
  context: SearchContext,
): readonly Matches[] {
  if (search.source === "live") {
    return context.liveLog.between(startedMs, performance.now()).map(({ before, appended }) => ({
      required: matchesIn(before.toString(), search),
      optional: matchesIn(appended.toString(), search).map((line) => [line]),
    }));
  }
  const mayLack = (path: string): boolean => {
    const [owner = ""] = basename(path).split("-");
    return (
      search.source === "app" &&
      (context.retirements.has(owner) || (code === EXIT.incomplete && stderr.includes(owner)))
    );
  };
  const { app, web } = context.arena.inputs.files;
  // The shared logs are hard links to one file, which is read once.
  const files = search.source === "app" ? app : web.slice(0, 1);
  const matchesOf = (path: string): readonly string[] => matchesIn(readFileSync(path, "utf8"), search);
  return [
    {
      required: files.filter((path) => !mayLack(path)).flatMap(matchesOf),
      optional: files.filter(mayLack).map(matchesOf),
    },
  ];
}
