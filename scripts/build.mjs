/**
 * `npm run build`: the kernels to WebAssembly, the sources to a few bundled modules in `dist/`. Node loads one file in the
 * time that a hundred small ones take to be looked up, and a short query is mostly start-up. Types are checked apart.
 */

import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { chmodSync, copyFileSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { lazyBuiltins } from "./lazy-builtins.mjs";
import { writeLibraryTypes } from "./library.mjs";
import { writeLicenses } from "./licenses.mjs";
import {
  LMDB,
  loadOwnCopies,
  loadRedeeming,
  prepareLmdb,
  protosBeside,
  REDEEMING,
  SELDOM_USED,
} from "./own-copies.mjs";
import { fingerprintOf, once, root, run } from "./setup.mjs";

const kernelInputs = [
  "src/engine/kernels/assembly",
  "scripts/build-kernels.mjs",
  "node_modules/assemblyscript/package.json",
];
once(join(root, "dist/.kernels-built"), fingerprintOf(kernelInputs), () => {
  run(process.execPath, [join(root, "scripts/build-kernels.mjs")]);
});

/** Of all that the built files follow from. */
function digestOfSources() {
  const hash = createHash("sha256");
  const paths = ["src", "scripts"].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true }).map((path) => join(folder, path)),
  );
  for (const path of [...paths, "package.json", "package-lock.json"].sort()) {
    if (statSync(join(root, path)).isFile()) hash.update(`${path}\0`).update(readFileSync(join(root, path)));
  }
  return hash.digest("hex").slice(0, 12);
}
/** See src/base/code-cache.ts. */
const define = { LOGMR_BUILD: JSON.stringify(digestOfSources()) };

const shared = {
  define,
  absWorkingDir: root,
  bundle: true,
  platform: "node",
  target: "node20",
  logLevel: "warning",
  metafile: true,
};
const modules = {
  ...shared,
  splitting: true,
  packages: "external",
  format: "esm",
  sourcemap: true,
  chunkNames: "chunks/[name]-[hash]",
};
/**
 * CommonJS files with all that they need; packages that few commands load are files of their own. Node starts them
 * 5 ms sooner than modules, and V8 can cache their code. Short names save as much again: a trace from a user is read by
 * building the same commit with `sourcemap: true`.
 */
const commonJs = {
  ...shared,
  format: "cjs",
  plugins: [lazyBuiltins, loadOwnCopies],
  minify: true,
  define: { ...define, "import.meta.url": "__moduleUrl" },
  banner: { js: 'const __moduleUrl=require("node:url").pathToFileURL(__filename).href;' },
};
const product = {
  logmr: "src/cli/launch/logmr.ts",
  thread: "src/cli/launch/thread.ts",
  client: "src/cli/launch/client.ts",
  answer: "src/cli/launch/answer.ts",
  "keep-code": "src/cli/launch/keep-code.ts",
  "keep-kernels": "src/cli/launch/keep-kernels.ts",
  worker: "src/executor/worker.ts",
  decoder: "src/sources/decoder.ts",
  inspector: "src/sources/catalog/inspector.ts",
  solo: "src/executor/isolation/solo.ts",
};
/**
 * To look up the thousand modules of libp2p takes Node most of a second. Its lines stay as they are, for the traces in a
 * node's log.
 */
const node = {
  ...commonJs,
  plugins: [loadOwnCopies, protosBeside],
  minify: false,
  minifySyntax: true,
};
/** What a report's page brings along; see src/report/page. */
const page = {
  absWorkingDir: root,
  bundle: true,
  minify: true,
  target: "es2022",
  format: "esm",
  logLevel: "warning",
  outdir: "dist/bin",
};
const scripts = readdirSync(join(root, "scripts"))
  .filter((file) => file.endsWith(".ts"))
  .map((file) => [file.slice(0, -3), `scripts/${file}`]);

for (const folder of ["bin", "library", "lmdb", "scripts"])
  rmSync(join(root, "dist", folder), { recursive: true, force: true });
const whole = { ...commonJs, plugins: [] };
const built = await Promise.all([
  build({ ...commonJs, plugins: [...commonJs.plugins, loadRedeeming], outdir: "dist/bin", entryPoints: product }),
  build({ ...node, outdir: "dist/bin", entryPoints: { redeeming: REDEEMING } }),
  build({ ...node, outdir: "dist/bin", entryPoints: { "logmr-node": "src/cli/logmr-node.ts" } }),
  build({ ...commonJs, outdir: "dist/library", entryPoints: { query: "src/cli/library/query.ts" } }),
  build({ ...whole, outdir: "dist/bin", entryPoints: SELDOM_USED }),
  build({ ...whole, outdir: "dist/lmdb", entryPoints: { index: LMDB } }),
]);
for (const [name, file] of [
  ["report-page", "main.ts"],
  ["report-page", "page.css"],
  ["log-page", "log-page.ts"],
]) {
  await build({ ...page, entryPoints: { [name]: `src/report/page/${file}` } });
}
copyFileSync(join(root, "src/engine/countries/countries.bin"), join(root, "dist/countries.bin"));
writeLicenses(built.map(({ metafile }) => metafile));
writeLibraryTypes();
prepareLmdb();
for (const name of Object.keys(product)) {
  // src/cli/launch/bundle-script.ts reads the bundles as Latin-1.
  const [character] = /[^\0-\x7f]+/.exec(readFileSync(join(root, `dist/bin/${name}.js`), "utf8")) ?? [];
  if (character !== undefined) throw new Error(`dist/bin/${name}.js has "${character}": write it as an escape`);
}
writeFileSync(join(root, "dist/bin/package.json"), '{ "type": "commonjs" }\n');
await build({
  ...modules,
  outdir: "dist/scripts",
  entryPoints: { ...Object.fromEntries(scripts), "sample-log": "scripts/generate-log/sample.ts" },
});
run(process.execPath, [join(root, "dist/scripts/man-pages.js")]);
for (const bin of ["logmr", "logmr-node"]) chmodSync(join(root, `dist/bin/${bin}.js`), 0o755);

const kept = spawnSync(process.execPath, [join(root, "dist/bin/keep-code.js")], {
  stdio: ["ignore", "ignore", "inherit"],
});
if (kept.status !== 0) process.exit(1);
