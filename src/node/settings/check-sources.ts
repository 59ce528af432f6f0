/** Checks that the declared sources exist, at startup, on a reload, and for `--check-config`. */

import { statSync } from "node:fs";
import type { DeclaredSource } from "../../sources/catalog/node-catalog.js";
import { sourceTypeOf } from "../../sources/catalog/source-types.js";
import { ConfigError } from "./config.js";

/** Throws a {@link ConfigError} for the first source that is unusable. */
export function checkSources(sources: readonly DeclaredSource[]): void {
  for (const source of sources) {
    const problem =
      "location" in source ? sourceTypeOf(source.location)?.problemWith(source) : directoryProblem(source.directory);
    if (problem !== undefined) throw new ConfigError("bad-value", `the source "${source.name}" ${problem}`);
  }
}

const directoryProblem = (directory: string): string | undefined =>
  statSync(directory, { throwIfNoEntry: false })?.isDirectory() === true
    ? undefined
    : `is ${directory}, which is not a directory`;
