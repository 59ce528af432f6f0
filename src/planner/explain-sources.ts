/** Explains a cluster query from the file list of any node, without creating a job. */

import { formatByteSize } from "../base/byte-size.js";
import { counted } from "../base/counted.js";
import { preferExactMatch } from "../base/glob.js";
import { compileLogGlob } from "../base/log-glob.js";
import type { PlanRefusal } from "../cluster/job/job-events.js";
import type { Member } from "../cluster/member.js";
import { formatByName, isDetected, keyedSpecOf } from "../engine/front/formats.js";
import { containerIdOf, UNKNOWN_CONTAINER } from "../job/containers.js";
import { withoutMasks } from "../job/masks.js";
import type { ResultTable } from "../job/result.js";
import { chooseRunLevel, chooseSpanLevel, rootOf, spansOf } from "../job/tree.js";
import { selectAccessLogs } from "./access-logs.js";
import { mergeSelections, type QueryParameters, type QueryState } from "./columns/query-state.js";
import { compileStage } from "./compile-stage.js";
import { explanation } from "./explanation.js";
import { sourceNames } from "./finding/source-files.js";
import { decodeLookups } from "./manifest-state.js";
import { noFilesIn, sourceGlobsOf } from "./source-glob.js";

/** A file that a cluster offers. */
export interface OfferedFile {
  /** Name of the source. */
  readonly name: string;
  readonly path: string;
  readonly bytes: bigint;
  /** Resolved for the requested format, if any. */
  readonly format: string;
  /** Names of the members that hold the file. */
  readonly holders: readonly string[];
}

interface Offer {
  readonly files: readonly OfferedFile[];
  readonly members: readonly Pick<Member, "name" | "state" | "threads" | "sources">[];
}

/** Returns the table of steps, or the reason why the query would be refused. Throws what `compileStage` throws. */
export function explainSources(
  request: QueryParameters,
  { files, members }: Offer,
  nowMs: number,
): ResultTable | PlanRefusal {
  const globs = sourceGlobsOf(request, sourceNames({ members }));
  if ("code" in globs) return globs;
  const matched = globs.map((input) => {
    const { matches } = compileLogGlob(input);
    const matching = files.filter(({ name, path }) => name === input.source && matches(path));
    return { ...input, files: preferExactMatch(input.glob, matching, ({ path }) => path) };
  });
  const empty = matched.find((selection) => selection.files.length === 0);
  if (empty !== undefined) return noFilesIn(empty);
  const requested = isDetected(request.format) ? undefined : withoutMasks(request.format);
  const all = matched.flatMap(({ from, files: matching }) =>
    matching.map((file) => {
      // A file has no format if it is unreadable, or if the requested one is invalid for it, which this reports.
      const format = file.format || formatByName(requested ?? "plain").name;
      return { ...file, from, format, isEmpty: file.bytes === 0n };
    }),
  );
  const logs = request.accessLogsOnly ? selectAccessLogs(all).logs : all;
  const selections =
    request.inputs === undefined
      ? globs.map(({ from }) => ({ from, files: logs.filter((file) => file.from === from) }))
      : [{ from: "logs", files: logs }];
  const { files: read, filesByFrom } = mergeSelections(selections, ({ name, path, holders }) =>
    JSON.stringify([name, path, holders]),
  );
  const formats = read.map(({ format }) => format);
  // The list does not say which files are compressed, so a key search may be shown where a job would not need one.
  const traitsOf: QueryState["traitsOf"] = (file) => ({
    name: `${read[file]?.name}:${read[file]?.path}`,
    pod: containerIdOf(read[file]?.path ?? "") === undefined ? undefined : UNKNOWN_CONTAINER,
    isEmpty: read[file]?.bytes === 0n,
    hasUnlistedKeys: keyedSpecOf(formats[file] ?? "plain") !== undefined,
  });
  const lookups = decodeLookups(request);
  const state = { request, nowMs, formats, traitsOf, filesByFrom, lookups, results: new Map() };
  const stage = compileStage(state);
  const holders = new Set(read.flatMap((file) => file.holders));
  const working = members.filter(({ name, state }) => state === "alive" && holders.has(name));
  const threads = working.reduce((sum, member) => sum + member.threads, 0);
  const sizes = read.map(({ bytes }) => Number(bytes));
  const plain = chooseSpanLevel(sizes, Math.max(1, threads));
  const shape = {
    spanLevel: chooseRunLevel(plain, sizes, Math.max(1, threads)) ?? plain,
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
    stage,
  );
}
