/** Creates a second build that differs from this one in one function, as the next release might. */

import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../src/base/package-root.js";

export const NEXT_VERSION = "99.0.0";

/** Each pattern must match in at least one bundle. In the next release, `nfc_normalize` appends an exclamation mark. */
const PATCHES: readonly (readonly [RegExp, string])[] = [
  [/"nfc_normalize",\s?"string",\s?\(?\w+\)?=>\s?\w+\.\s?normalize\(\s?"NFC"\)/, '$&+"!"'],
  [/\b(CHANGED\d*=\s?\{)/, '$1"function:nfc_normalize": 99,'],
];

/** Copies the built package to `root`, patches it, and returns the path of its `logmr-node`. */
export function buildNextRelease(root: string): string {
  const filter = (path: string): boolean => !path.endsWith(".cache") && !path.endsWith(join("dist", "scripts"));
  cpSync(join(packageRoot(), "dist"), join(root, "dist"), { recursive: true, filter });
  writeFileSync(join(root, "package.json"), JSON.stringify({ name: "logmr", version: NEXT_VERSION }));
  cpSync(join(packageRoot(), "node_modules/@lmdb"), join(root, "node_modules/@lmdb"), { recursive: true });
  const bin = join(root, "dist/bin");
  const bundles = readdirSync(bin).flatMap((name) => (name.endsWith(".js") ? join(bin, name) : []));
  for (const [pattern, replacement] of PATCHES) {
    const matching = bundles.filter((bundle) => pattern.test(readFileSync(bundle, "utf8")));
    if (matching.length === 0) throw new Error(`no bundle matches ${pattern}`);
    for (const bundle of matching) writeFileSync(bundle, readFileSync(bundle, "utf8").replace(pattern, replacement));
  }
  return join(bin, "logmr-node.js");
}
