/**
 * `npm run build`: builds the kernels, the product and the tools into `dist/`. The slow steps run only if their inputs have
 * changed. Types are checked separately.
 */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { writeLibraryTypes } from "./library.mjs";
import { fingerprintOf, once, root, run } from "./setup.mjs";
import { findTools } from "./tools.mjs";

/** Runs `scripts/build/NAME.mjs`. */
function step(name, inputs) {
  const script = `scripts/build/${name}.mjs`;
  once(join(root, `dist/.${name}-built`), process.version + fingerprintOf([script, ...inputs]), () =>
    run(process.execPath, [join(root, script)]),
  );
}

step("kernels", ["src/engine/kernels/assembly", "node_modules/assemblyscript/package.json"]);
step("product", ["src", "proto", "scripts/build", "tsconfig.json", "package.json", "package-lock.json"]);
writeLibraryTypes();

rmSync(join(root, "dist/scripts"), { recursive: true, force: true });
const tools = Object.fromEntries(findTools().map(({ name, path }) => [name, path]));
await build({
  absWorkingDir: root,
  bundle: true,
  platform: "node",
  target: "node20",
  logLevel: "warning",
  splitting: true,
  packages: "external",
  format: "esm",
  sourcemap: true,
  chunkNames: "chunks/[name]-[hash]",
  outdir: "dist/scripts",
  entryPoints: {
    ...tools,
    "sample-log": "scripts/generate/log/sample.ts",
    "soak-client": "scripts/check/soak/children/client.ts",
    "soak-proxy": "scripts/check/soak/children/proxy.ts",
  },
});
run(process.execPath, [join(root, "dist/scripts/man-pages.js")]);
