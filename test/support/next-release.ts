/** Creates builds that stand for other releases, such as a next one that differs from this build in one function. */

import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../src/base/package-root.js";

export const NEXT_VERSION = "99.0.0";

/** Each pattern must match in at least one bundle. In the next release, `nfc_normalize` appends an exclamation mark. */
const PATCHES: readonly (readonly [RegExp, string])[] = [
  [/"nfc_normalize",\s?"string",\s?\(?\w+\)?=>\s?\w+\.\s?normalize\(\s?"NFC"\)/, '$&+"!"'],
  [/\b(CHANGED\d*=\s?\{)/, '$1"function:nfc_normalize": 99,'],
];

/** Copies a built package to `root`, and patches its bundles. */
function buildPatched(checkout: string, root: string, version: string, patches: typeof PATCHES): void {
  const filter = (path: string): boolean => !path.endsWith(".cache") && !path.endsWith(join("dist", "scripts"));
  cpSync(join(checkout, "dist"), join(root, "dist"), { recursive: true, filter });
  writeFileSync(join(root, "package.json"), JSON.stringify({ name: "logmr", version }));
  cpSync(join(checkout, "node_modules/@lmdb"), join(root, "node_modules/@lmdb"), { recursive: true });
  const bin = join(root, "dist/bin");
  const bundles = readdirSync(bin).flatMap((name) => (name.endsWith(".js") ? join(bin, name) : []));
  for (const [pattern, replacement] of patches) {
    const matching = bundles.filter((bundle) => readFileSync(bundle, "utf8").search(pattern) >= 0);
    if (matching.length === 0) throw new Error(`no bundle matches ${pattern}`);
    for (const bundle of matching) writeFileSync(bundle, readFileSync(bundle, "utf8").replace(pattern, replacement));
  }
}

/** Builds the next release in `root`, and returns the path of its `logmr-node`. */
export function buildNextRelease(root: string): string {
  buildPatched(packageRoot(), root, NEXT_VERSION, PATCHES);
  return join(root, "dist/bin/logmr-node.js");
}

/**
 * Turns the previous release into one that is too old, in `root`, which it returns. Its nodes lack the revision of their release,
 * so beside other nodes they plan as version 0.7 does.
 */
export function buildOutdatedRelease(previous: string, root: string): string {
  buildPatched(previous, root, "0.7.0", [[/="0\.8"(?=,[\w$]+="0\.7",[\w$]+="release:")/, '="none"']]);
  return root;
}
