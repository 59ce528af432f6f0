/** Divides the CPU time of a thread among the stages of a search or a job, by the source files of the functions in its profile. */

import { readFileSync } from "node:fs";
import type { Profiler, Runtime } from "node:inspector";
import { fileURLToPath } from "node:url";
import { countBefore } from "../../../src/base/binary-search.js";
import { getOrCreate } from "../../../src/base/get-or-create.js";
import { orElse } from "../../../src/base/or-else.js";

/** A sample belongs to the outermost function that is in one of the first group, or else to the innermost one in the second. */
const STAGES: Readonly<Record<"outermost" | "innermost", readonly (readonly [string, RegExp])[]>> = {
  outermost: [
    ["keeping", /^src\/keep\/(?!kept-|serving|keeper\.ts)/],
    ["formats and keys", /^src\/sources\/(?:table\/text-state|sampling\/(?:sample-keys|known-formats))/],
    ["seeking", /^src\/sources\/sampling\/seek-time/],
    ["block filters", /^src\/(?:sources\/blocks|engine\/text-index)\//],
    ["compiling SQL", /^src\/(?:planner\/compile-stage|engine\/sql\/)/],
    ["building programs", /^src\/engine\/batches\/batch\.ts compileProgram/],
  ],
  innermost: [
    ["reading and scanning", /^src\/engine\/(?:range-scanner|operators|pipeline)/],
    ["merging and finishing", /^src\/engine\/(?:finish|partial)/],
    ["job records", /^src\/cluster\/job\//],
    ["the reduction tree", /^src\/cluster\/(?:reduction|placement)\//],
    ["storing", /^src\/node\/adapters\/lmdb\//],
    ["scheduling scans", /^src\/(?:executor|node\/driver)\//],
    ["opening and verifying files", /^src\/sources\/catalog\//],
    ["listing files", /^src\/sources\/(?:table|discover|duplicates|gaps)/],
    ["kept streams", /^src\/keep\//],
    ["planning", /^src\/(?:planner|node\/small)\//],
    ["gRPC", /^src\/(?:wire|generated|transport|node\/adapters\/grpc)|\/grpc\.js$|^node:internal\/(?:http2|tls)/],
    ["gossip", /^src\/node\/adapters\/libp2p|\/libp2p\.js$/],
    ["thread messages", /^src\/runtime\/service-thread|^node:internal\/(?:per_context\/messageport|worker)/],
  ],
};

/** The comments with which the bundler marks each source file, unless it minifies. */
const FILE_COMMENT = /^\s*\/\/ ((?:src|node_modules)\/\S+)$/;

interface SourceFile {
  /** Its first line in the bundle, counting from 0. */
  readonly line: number;
  readonly path: string;
}

const bundles = new Map<string, readonly SourceFile[]>();

function sourceFilesIn(url: string): readonly SourceFile[] {
  const text = orElse(() => readFileSync(url.startsWith("file:") ? fileURLToPath(url) : url, "utf8"), "");
  return text.split("\n").flatMap((comment, line) => {
    const [, path] = FILE_COMMENT.exec(comment) ?? [];
    return path === undefined ? [] : { line, path };
  });
}

/** Returns a function's source file and name, or its bundle if that is minified or a package's. */
function placeOf({ url, lineNumber, functionName }: Runtime.CallFrame): string {
  const files = getOrCreate(bundles, url, sourceFilesIn);
  const path = files[countBefore(files, ({ line }) => line <= lineNumber) - 1]?.path;
  return path?.startsWith("src/") ? `${path} ${functionName}` : url || functionName;
}

/** `stack` has the outermost function first. */
export function stageOf(stack: readonly string[]): string {
  const firstIn = (places: readonly string[], stages: typeof STAGES.innermost): string | undefined =>
    places.flatMap((place) => stages.find(([, pattern]) => pattern.test(place))?.[0] ?? [])[0];
  if (stack.at(-1) === "(garbage collector)") return "garbage collection";
  return firstIn(stack, STAGES.outermost) ?? firstIn(stack.toReversed(), STAGES.innermost) ?? "other";
}

/** Returns each stack in the profiles of a thread, with its share of `cpuMs`. */
export function stacksOf(
  profiles: readonly Profiler.Profile[],
  cpuMs: number,
): readonly (readonly [readonly string[], number])[] {
  const hits: [readonly string[], number][] = [];
  for (const profile of profiles) {
    const nodes = new Map(profile.nodes.map((node) => [node.id, node]));
    const visit = (node: Profiler.ProfileNode | undefined, callers: readonly string[]): void => {
      if (node === undefined || node.callFrame.functionName === "(idle)") return;
      const stack = [...callers, placeOf(node.callFrame)];
      if (node.hitCount) hits.push([stack, node.hitCount]);
      for (const child of node.children ?? []) visit(nodes.get(child), stack);
    };
    visit(profile.nodes[0], []);
  }
  const total = hits.reduce((sum, [, count]) => sum + count, 0);
  return hits.map(([stack, count]) => [stack, (cpuMs * count) / total]);
}
