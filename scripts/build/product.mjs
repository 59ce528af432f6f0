/** Bundles the sources into `dist/`, and creates the code caches. Bundling matters because a short query is mostly startup time. */

import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { chmodSync, copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build, transform } from "esbuild";
import { lazyBuiltins } from "./lazy-builtins.mjs";
import { writeLicenses } from "./licenses.mjs";
import { root } from "./setup.mjs";
import {
  copyProtos,
  deferYaml,
  LMDB,
  libp2pEntry,
  loadLibp2p,
  loadRedeeming,
  loadSplitBundles,
  MCP_SDK,
  NATS,
  onlyQueryCommands,
  prepareLmdb,
  RARELY_USED,
  REDEEMING,
} from "./split-bundles.mjs";

/** `--readable` keeps all names, and marks each source file with a comment, so that a profile can be read. */
const isReadable = process.argv.includes("--readable");

const shared = {
  absWorkingDir: root,
  bundle: true,
  platform: "node",
  target: "node20",
  logLevel: "warning",
  metafile: true,
};
/**
 * Self-contained CommonJS bundles, which Node starts 5 ms faster than ES modules. Minification saves another 5 ms. To
 * decode a user's stack trace, build the same commit with `sourcemap: true`.
 */
const commonJs = {
  ...shared,
  format: "cjs",
  plugins: [lazyBuiltins, loadSplitBundles],
  minify: !isReadable,
  // See src/cli/launch/code-cache.ts.
  supported: { "dynamic-import": false },
  define: { "import.meta.url": "__moduleUrl" },
  banner: { js: 'const __moduleUrl=require("node:url").pathToFileURL(__filename).href;' },
};
/**
 * With a fixed threshold, glibc returns large blocks to the system as soon as they are freed; see mallopt(3). It reads the
 * variable only at startup, so `logmr-node` starts as a shell script. `exec` keeps the process ID, and thus signals and exit
 * codes. In JavaScript, the second line is a string and a comment. `env -S` would override the user's value, and BusyBox lacks it.
 * docs/internals/decisions/0051 explains the flags.
 */
const nodeBanner = `#!/bin/sh
":" //; export MALLOC_MMAP_THRESHOLD_="\${MALLOC_MMAP_THRESHOLD_-32768}" MALLOC_ARENA_MAX="\${MALLOC_ARENA_MAX-1}"; exec node --max-semi-space-size=2 --v8-pool-size=1 "$0" "$@"`;
/** Small entry points that load a cached bundle at run time. */
const launchers = {
  logmr: "src/cli/launch/logmr.ts",
  answer: "src/cli/launch/answer.ts",
  "console-worker": "src/cli/launch/console-worker.ts",
  worker: "src/cli/launch/worker.ts",
  "warm-up": "src/cli/launch/warm-up.ts",
};
/** Bundles with a code cache. Each is a function expression, which saves the launcher a copy of the text. */
const cached = {
  ...commonJs,
  plugins: [...commonJs.plugins, loadRedeeming],
  banner: { js: `(function(require,module,__filename,__dirname){${commonJs.banner.js}` },
  footer: { js: "})" },
  entryPoints: { client: "src/cli/launch/client.ts", scan: "src/executor/worker.ts" },
};
const product = {
  decoder: "src/sources/reading/decoder.ts",
  fetcher: "src/sources/objects/fetch-thread.ts",
  unxz: "src/sources/decoding/unxz-thread.ts",
  inspector: "src/sources/catalog/inspector.ts",
  relay: "src/engine/code/relay-thread.ts",
  signer: "src/node/security/signer-thread.ts",
  solo: "src/executor/isolation/solo.ts",
};
/**
 * These threads share `threads.js`, because `table` has nearly all of the others' code. The inspector has a smaller bundle of its
 * own, because queries wait for it to start.
 */
const serviceThreads = {
  indexer: "src/sources/index/indexer-thread.ts",
  table: "src/node/table-thread.ts",
  "column-builder": "src/keep/columns/builder-thread.ts",
};
const threadLoaders = Object.entries(serviceThreads).map(([name, path]) => `"${name}": () => import("./${path}")`);
/** The node is bundled because resolving libp2p's thousand modules takes almost a second. */
const node = { ...commonJs, plugins: [deferYaml, loadSplitBundles, loadLibp2p, copyProtos] };

/**
 * Keeps the names of top-level functions, classes and methods, and keeps lines short, for the stack traces in a node's log.
 * The second pass shortens only local names, because esbuild preserves the top level of a script without an output format.
 */
async function buildNode() {
  const entryPoints = { "logmr-node": "src/cli/logmr-node.ts" };
  const result = await build({
    ...node,
    minify: false,
    minifySyntax: true,
    write: false,
    outdir: "dist/bin",
    entryPoints,
  });
  const [{ path, text }] = result.outputFiles;
  const { code } = await transform(text, { minify: true, target: node.target, lineLimit: 120, banner: nodeBanner });
  writeFileSync(path, isReadable ? `${nodeBanner}\n${text.replace(/^#!.*/, "")}` : code);
  return result;
}

/** The script and styles that are embedded in HTML reports. See src/report/page. */
const page = {
  absWorkingDir: root,
  bundle: true,
  minify: true,
  target: "es2022",
  format: "esm",
  logLevel: "warning",
  outdir: "dist/bin",
};
/** The web console's page. The SQL editor is a separate chunk, which only the Query page loads. */
const consolePage = {
  ...page,
  splitting: true,
  metafile: true,
  outdir: "dist/console",
  entryPoints: { main: "src/console/page/main.tsx", style: "src/console/page/console.css" },
};

for (const folder of ["bin", "console", "lmdb"]) rmSync(join(root, "dist", folder), { recursive: true, force: true });
mkdirSync(join(root, "dist/bin"), { recursive: true });
for (const name of Object.keys(serviceThreads))
  writeFileSync(join(root, `dist/bin/${name}.js`), `require("./threads.js").start["${name}"]();\n`);
const whole = { ...commonJs, plugins: [] };
const { zstd, ...rarelyUsed } = RARELY_USED;
const built = await Promise.all([
  build({ ...cached, outdir: "dist/bin" }),
  build({
    ...cached,
    plugins: [onlyQueryCommands, ...cached.plugins],
    outdir: "dist/bin",
    entryPoints: { query: "src/cli/launch/command.ts" },
  }),
  build({ ...commonJs, plugins: [...commonJs.plugins, loadRedeeming], outdir: "dist/bin", entryPoints: product }),
  build({
    ...commonJs,
    plugins: [...commonJs.plugins, loadRedeeming],
    stdin: { contents: `export const start = { ${threadLoaders.join(", ")} };`, resolveDir: root },
    outfile: "dist/bin/threads.js",
  }),
  build({ ...node, outdir: "dist/bin", entryPoints: { redeeming: REDEEMING } }),
  buildNode(),
  build({ ...commonJs, outdir: "dist/library", entryPoints: { query: "src/client/library/query.ts" } }),
  build({ ...whole, outdir: "dist/bin", entryPoints: { ...rarelyUsed, nats: NATS, "mcp-sdk": MCP_SDK } }),
  // Where there is `fetch`, the zstd package loads its embedded module through it, which costs each thread 40 ms.
  build({ ...whole, define: { ...whole.define, fetch: "undefined" }, outdir: "dist/bin", entryPoints: { zstd } }),
  // It is read from standard input, where it has no file name.
  build({ ...whole, banner: {}, outdir: "dist/bin", entryPoints: { "user-code": "src/engine/code/child/main.ts" } }),
  build({ ...whole, outdir: "dist/lmdb", entryPoints: { index: LMDB } }),
  build(consolePage),
]);
built.push(await build({ ...whole, lineLimit: 120, stdin: libp2pEntry(), outfile: "dist/bin/libp2p.js" }));
for (const [name, file] of [
  ["report-page", "main.ts"],
  ["report-page", "page.css"],
  ["log-page", "log-page.ts"],
]) {
  await build({ ...page, entryPoints: { [name]: `src/report/page/${file}` } });
}
copyFileSync(join(root, "src/engine/countries/countries.bin"), join(root, "dist/countries.bin"));
// The package reads its module from the directory of its bundle.
copyFileSync(join(root, "node_modules/@bokuweb/zstd-wasm/dist/common/zstd.wasm"), join(root, "dist/bin/zstd.wasm"));
writeLicenses(built.map(({ metafile }) => metafile));
prepareLmdb();
if (Object.keys(built[0].metafile.inputs).some((path) => path.startsWith("node_modules/libp2p/"))) {
  throw new Error("dist/bin/client.js includes libp2p, which slows down every command: see loadRedeeming");
}
const digest = createHash("sha256");
for (const name of [...Object.keys(cached.entryPoints), "query"]) {
  const text = readFileSync(join(root, `dist/bin/${name}.js`), "utf8");
  // The launchers read the bundle as Latin-1.
  const [nonAscii] = /[^\0-\x7f]+/.exec(text) ?? [];
  if (nonAscii !== undefined && !isReadable)
    throw new Error(`dist/bin/${name}.js contains "${nonAscii}": write it as an escape`);
  digest.update(text);
}
const BUNDLE_DIGEST = JSON.stringify(digest.digest("hex").slice(0, 12));
await build({ ...commonJs, define: { ...commonJs.define, BUNDLE_DIGEST }, outdir: "dist/bin", entryPoints: launchers });
writeFileSync(join(root, "dist/bin/package.json"), '{ "type": "commonjs" }\n');
for (const bin of ["logmr", "logmr-node"]) chmodSync(join(root, `dist/bin/${bin}.js`), 0o755);

// The notes of its queries are about temporary logs, so they matter only after a failure.
const warmUp = spawnSync(process.execPath, [join(root, "dist/bin/warm-up.js")], {
  stdio: ["ignore", "ignore", "pipe"],
});
if (warmUp.status !== 0) throw new Error(`The warm-up failed:\n${warmUp.stderr}`);
