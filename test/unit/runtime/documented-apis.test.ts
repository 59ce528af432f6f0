import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { builtFile, packageRoot } from "../../../src/base/package-root.js";

/** Names of the shipped JavaScript files that match `pattern`. Excludes lmdb, which sets a flag on Node 16 to 18 only. */
function bundlesMatching(pattern: RegExp): readonly string[] {
  const bundles = ["bin", "library"]
    .flatMap((directory) => readdirSync(builtFile(directory)).map((name) => `${directory}/${name}`))
    .filter((name) => name.endsWith(".js"));
  expect(bundles).toContain("bin/client.js");
  return bundles.filter((name) => pattern.test(readFileSync(builtFile(name), "utf8")));
}

test("No shipped file changes V8 flags at run time or uses natives syntax", () => {
  expect(bundlesMatching(/setFlagsFromString|allow-natives-syntax/)).toEqual([]);
});

test("The cached bundles have no dynamic import, which fails in a script restored from the code cache", () => {
  const importing = bundlesMatching(/[^.\w]import\(["'`]/);
  for (const bundle of ["bin/client.js", "bin/query.js", "bin/scan.js"]) expect(importing).not.toContain(bundle);
});

test("No npm script passes flags to Node, because V8 flags differ between releases", () => {
  const { scripts } = JSON.parse(readFileSync(join(packageRoot(), "package.json"), "utf8"));
  expect(Object.values<string>(scripts).filter((command) => /\bnode -/.test(command))).toEqual([]);
});
