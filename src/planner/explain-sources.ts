/** What a query over a cluster's sources would do and read, from what any of its nodes lists. */

import { formatByteSize } from "../base/byte-size.js";
import { compileGlob, preferExactMatch } from "../base/glob.js";
import type { PlanRefusal } from "../cluster/job/job-events.js";
import type { Member } from "../cluster/member.js";
import type { ResultTable } from "../job/result.js";
import { chooseSpanLevel, rootOf, spansOf } from "../job/tree.js";
import { compileRequest, formatsOf, type Question } from "./compile-request.js";
import { counted, explanation } from "./explanation.js";
import { sourceNames } from "./source-files.js";
import { noFilesIn, sourceGlobOf } from "./source-glob.js";

/** A file that a cluster offers. */
export interface OfferedFile {
  /** Of its source. */
  readonly name: string;
  readonly path: string;
  readonly bytes: bigint;
  readonly format: string;
  /** Names of the members that have it. */
  readonly holders: readonly string[];
}

interface Offer {
  readonly files: readonly OfferedFile[];
  readonly members: readonly Pick<Member, "name" | "state" | "threads" | "sources">[];
}

/** A table of steps, or why the query would be refused. Throws what `compileRequest` throws. */
export function explainSources(request: Question, { files, members }: Offer, nowMs: number): ResultTable | PlanRefusal {
  const asked = sourceGlobOf(request.sql, sourceNames({ members }));
  if ("code" in asked) return asked;
  const glob = compileGlob(asked.glob);
  const matching = files.filter(({ name, path }) => name === asked.source && glob.matches(path));
  const read = preferExactMatch(asked.glob, matching, ({ path }) => path);
  if (read.length === 0) return noFilesIn(asked);
  const formats = formatsOf(
    request,
    read.map(({ format }) => format),
  );
  const texts = read.map(({ path, bytes }, index) => ({
    path,
    format: formats[index] ?? "plain",
    isEmpty: bytes === 0n,
  }));
  const plan = compileRequest(request, nowMs, texts);
  const holders = new Set(read.flatMap((file) => file.holders));
  const working = members.filter(({ name, state }) => state === "alive" && holders.has(name));
  const threads = working.reduce((sum, member) => sum + member.threads, 0);
  const sizes = read.map(({ bytes }) => Number(bytes));
  const shape = {
    spanLevel: chooseSpanLevel(sizes, Math.max(1, threads)),
    files: read.map((file, index) => ({ bytes: sizes[index] ?? 0, group: file.holders.join(" ") })),
  };
  return explanation(
    [
      ...read.map(({ name, path, bytes, holders: who }, index): [string, string] => {
        const amount = `${formats[index]}, ${formatByteSize(Number(bytes))}`;
        return ["file", `${name}:${path}: ${amount}, held by ${[...who].sort().join(", ")}`];
      }),
      [
        "read",
        `${formatByteSize(sizes.reduce((sum, size) => sum + size, 0))} of ${counted(read.length, "file")} at most`,
      ],
      [
        "scan",
        `${counted(spansOf(shape, rootOf(shape)).length, "span")}, by ${counted(threads, "thread")} of ${counted(working.length, "node")}`,
      ],
    ],
    plan,
  );
}
