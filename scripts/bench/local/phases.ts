/** Assigns each profiled function to a query phase, by kernel name or source directory. */

import { Kernels } from "../../../src/engine/kernels/kernels.js";

/** The first matching pattern wins. */
const KERNEL_PHASES: readonly (readonly [RegExp, string])[] = [
  [/^(splitLines|noteNewlines|findNewline|copyLines)$/, "split lines"],
  [/^(take|takeOther|parse)(ClfTime|Integer)$/, "convert"],
  [/^(take|split|markParsed)/, "tokenize"],
  [/^(merge|probeRows|endOfWholeRows|reenterRows)/, "merge"],
  [/^(lookup|findOrInsert|probe|compose|widenBools|orderDoubles)/, "group"],
  [/^(count|sum|min|max)(Rows|Values)/, "aggregate"],
  [/^(checkRows|listRows|sortEntries|gatherRows)$/, "seal"],
];

/** Keyed by directory under `src/`. The longest matching prefix wins. */
const FOLDER_PHASES: Readonly<Record<string, string>> = {
  "engine/sql": "compile",
  "engine/functions": "compile",
  "engine/formats": "compile",
  "engine/operators": "sequence kernels",
  "engine/kernels": "sequence kernels",
  "engine/partial": "finish",
  "engine/finish": "finish",
  sources: "read",
  executor: "coordinate threads",
  engine: "sequence kernels",
  node: "plan and run the job",
  cluster: "plan and run the job",
  job: "plan and run the job",
  cli: "command line and output",
  base: "command line and output",
};

/** Maps the names that profiles use, such as `wasm-function[7]`, to the names of exported kernels. */
export function kernelNames(): ReadonlyMap<string, string> {
  const kernels = Object.entries<unknown>(Object.getPrototypeOf(Kernels.instantiate().call));
  const functions = kernels.flatMap(([name, value]) =>
    typeof value === "function" ? [[value.name, name] as const] : [],
  );
  return new Map(functions.map(([index, name]) => [`wasm-function[${index}]`, name]));
}

/** Returns the phase of an exported kernel. Internal functions have no name and are shared by several phases. */
export function phaseOfKernel(name: string | undefined): string {
  if (name === undefined) return "shared kernel code";
  return KERNEL_PHASES.find(([pattern]) => pattern.test(name))?.[1] ?? "filter and compute";
}

/** Returns the phase of a JavaScript function, given the URL of its source. */
export function phaseOfScript(url: string, functionName: string): string {
  if (/^(read|readSync|fstat|fstatSync)$/.test(functionName)) return "read";
  const path = /\/src\/(.+)\/[^/]+$/.exec(url)?.[1];
  if (path !== undefined) {
    const folder = Object.keys(FOLDER_PHASES)
      .filter((prefix) => path === prefix || path.startsWith(`${prefix}/`))
      .reduce((longest, prefix) => (prefix.length > longest.length ? prefix : longest), "");
    return FOLDER_PHASES[folder] ?? path;
  }
  return functionName === "(garbage collector)" ? "collect garbage" : "start Node, load modules";
}
