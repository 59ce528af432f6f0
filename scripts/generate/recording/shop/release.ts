/** A version of an application: its source in this repository, with some edits. */

import assert from "node:assert/strict";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../../../src/base/package-root.js";

export interface Release {
  readonly version: string;
  readonly edits?: readonly { readonly file: string; readonly from: string; readonly to: string }[];
  /** Replaces the application's settings of the same names. */
  readonly settings?: Readonly<Record<string, string>>;
}

/** Copies the application of a stack, such as "node", to `destination`, and applies the release's edits. */
export function writeRelease(stackName: string, release: Release, destination: string): void {
  cpSync(join(packageRoot(), "scripts/generate/recording", stackName, "app"), destination, { recursive: true });
  for (const { file, from, to } of release.edits ?? []) {
    const path = join(destination, file);
    const source = readFileSync(path, "utf8");
    assert(source.includes(from), `${file} does not contain ${from}`);
    writeFileSync(
      path,
      source.replaceAll(from, () => to),
    );
  }
}
