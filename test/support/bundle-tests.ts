/**
 * Bundles test files with the modules that they import, so that Node loads them without vitest's module runner. The runner takes
 * seconds to load the product, and makes every call between modules go through a getter.
 */

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { build, type Metafile, type Plugin } from "esbuild";
import type { Plugin as VitePlugin } from "vitest/config";

/** Matches the paths of the bundles, which vitest must leave to Node. Every build empties `dist/scripts`. */
export const BUNDLES = /[/\\]dist[/\\]scripts[/\\]tests[/\\]/;
const DEFINE_REQUIRE = 'const require = process.getBuiltinModule("node:module").createRequire(import.meta.url);';
const META = /\bimport\.meta\b/g;
/** Only the module runner can replace a module, update an inline snapshot, or import TypeScript from a computed path. */
const NEEDS_RUNNER = /\bvi\.(?:mock|doMock)\(|InlineSnapshot\(|\bimport\(.*\.ts["`]/;

/** Gives each module its original `import.meta`, and adds the paths of those that need the module runner to `unbundled`. */
const sourcesPlugin = (unbundled: Set<string>): Plugin => ({
  name: "sources",
  setup({ onLoad, onResolve }) {
    // Node cannot find the named exports of this CommonJS package, so it is bundled.
    onResolve({ filter: /^xz-decompress$/ }, ({ path, importer }) => ({ path: createRequire(importer).resolve(path) }));
    onLoad({ filter: /\.(?:ts|mjs)$/ }, ({ path }) => {
      const source = readFileSync(path, "utf8");
      if (NEEDS_RUNNER.test(source)) unbundled.add(path);
      const meta = JSON.stringify({ url: pathToFileURL(path), filename: path, dirname: dirname(path) });
      return { contents: source.replace(META, () => `(${meta})`), loader: "ts" };
    });
  },
});

/** Adds the paths of the modules that import one of `paths`, directly or indirectly. */
function addImporters(paths: Set<string>, root: string, { inputs }: Metafile): void {
  const edges = Object.entries(inputs).flatMap(([importer, { imports }]) =>
    imports.map(({ path }) => ({ from: resolve(root, importer), to: resolve(root, path) })),
  );
  for (const path of paths) for (const { from, to } of edges) if (to === path) paths.add(from);
}

/** Bundles all `files` at once, so that they share their modules. Returns the paths of those that need the module runner. */
async function bundle(root: string, files: string[], outdir: string): Promise<ReadonlySet<string>> {
  const unbundled = new Set<string>();
  const { metafile } = await build({
    ...{ absWorkingDir: root, entryPoints: files, outbase: root, outdir, bundle: true, splitting: true },
    ...{ packages: "external", platform: "node", format: "esm", target: "node20" },
    ...{ sourcemap: true, sourcesContent: false, metafile: true, logLevel: "error" },
    banner: { js: DEFINE_REQUIRE },
    plugins: [sourcesPlugin(unbundled)],
  });
  addImporters(unbundled, root, metafile);
  return unbundled;
}

/** Replaces each of the `files`, which are relative to `root`, with an import of its bundle. `name` identifies this set of files. */
export function bundleTests(root: string, name: string, files: string[]): VitePlugin {
  const outdir = join(root, "dist/scripts/tests", name);
  let bundling: Promise<ReadonlySet<string>> | undefined;
  return {
    name: "bundle-tests",
    enforce: "pre",
    async load(path) {
      if (!path.endsWith(".test.ts")) return undefined;
      bundling ??= bundle(root, files, outdir);
      if ((await bundling).has(resolve(path))) return undefined;
      return `import ${JSON.stringify(join(outdir, relative(root, path).replace(/ts$/, "js")))};`;
    },
  };
}
