/**
 * esbuild plugins for packages that are bundled separately or need data files. As regular dependencies, gRPC and LMDB
 * would add fifty packages, and npm would warn about their install scripts.
 */

import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { lazyModuleText } from "./lazy-builtins.mjs";
import { root } from "./setup.mjs";

/**
 * Rarely used packages, by file name in `dist/bin/`. They are split off because V8 parses a whole bundle before running
 * it.
 */
export const RARELY_USED = {
  aws: "@aws-sdk/credential-provider-node",
  grpc: "@grpc/grpc-js",
  yaml: "yaml",
  zstd: "zstddec/stream",
  "zstd-codec": "@bokuweb/zstd-wasm",
  xz: "xz-decompress",
  zip: "yauzl",
  parquet: "hyparquet",
  "parquet-codecs": "hyparquet-compressors",
  "parquet-writer": "hyparquet-writer",
  age: "age-encryption",
  jose: "jose",
  oidc: "openid-client",
  sucrase: "sucrase",
  resolve: "enhanced-resolve",
  x509: "@peculiar/x509",
  "reflect-metadata": "reflect-metadata",
};

/** Maps each package to its bundle, relative to `dist/bin/`. */
const SPLIT_BUNDLES = new Map([
  ...Object.entries(RARELY_USED).map(([file, name]) => [name, `./${file}.js`]),
  ["lmdb", "../lmdb/index.js"],
]);

/** Redeeming a token is rare and needs libp2p, which is larger than the whole client. */
export const REDEEMING = "src/transport/libp2p/redeem-token.ts";

/** Makes the client load that code from a separate bundle. */
export const loadRedeeming = {
  name: "load-redeeming",
  setup(build) {
    build.onResolve({ filter: /\/libp2p\/redeem-token\.js$/ }, () => ({ path: "./redeeming.js", external: true }));
  },
};

const importedLibp2p = new Set();

/** Makes the node and the code that redeems tokens share one copy of libp2p's packages, in `libp2p.js`. */
export const loadLibp2p = {
  name: "load-libp2p",
  setup(build) {
    build.onResolve({ filter: /^(?:libp2p$|@libp2p\/|@chainsafe\/libp2p-|@multiformats\/)/ }, ({ path }) => {
      importedLibp2p.add(path);
      return { path, namespace: "libp2p" };
    });
    build.onResolve({ filter: /^\.\/libp2p\.js$/, namespace: "libp2p" }, ({ path }) => ({ path, external: true }));
    build.onLoad({ filter: /.*/, namespace: "libp2p" }, ({ path }) => ({
      contents: `module.exports = require("./libp2p.js")["${path}"];`,
    }));
  },
};

/** Returns the entry point of `libp2p.js`, for esbuild's `stdin`. Call it after the builds that use {@link loadLibp2p}. */
export function libp2pEntry() {
  const lines = [...importedLibp2p].sort().map((name) => `export * as "${name}" from "${name}";`);
  const polyfill = 'import "./src/transport/libp2p/with-resolvers.ts";';
  return { contents: [polyfill, ...lines].join("\n"), resolveDir: root };
}

/** Omits all commands but `query` and `search`. The launcher never loads this bundle for the others. */
export const onlyQueryCommands = {
  name: "only-query-commands",
  setup(build) {
    build.onResolve({ filter: /\/commands\// }, ({ path, importer, kind }) => {
      const isCommand = kind === "dynamic-import" && basename(importer) === "lazy-commands.ts";
      return isCommand && !["query.js", "search.js"].includes(basename(path)) ? { path, external: true } : undefined;
    });
  },
};

/** The NATS packages share their error classes, so they must be in one bundle. */
export const NATS = "src/transport/nats/client.ts";

export const MCP_SDK = "src/mcp/sdk.ts";

/** lmdb's ES modules hang when bundled, so its CommonJS build is used. */
export const LMDB = "node_modules/lmdb/dist/index.cjs";

/** Redirects imports of these packages to their bundles. */
export const loadSplitBundles = {
  name: "load-split-bundles",
  setup(build) {
    build.onResolve({ filter: /^[@a-z]/ }, ({ path }) =>
      SPLIT_BUNDLES.has(path) ? { path: SPLIT_BUNDLES.get(path), external: true } : undefined,
    );
    build.onResolve({ filter: /\/nats\/client\.js$/ }, () => ({ path: "./nats.js", external: true }));
    build.onResolve({ filter: /^\.\/sdk\.js$/ }, ({ resolveDir }) =>
      resolveDir === join(root, "src/mcp") ? { path: "./mcp-sdk.js", external: true } : undefined,
    );
  },
};

/** Makes the node load the YAML parser only when it reads a YAML file. It must precede {@link loadSplitBundles}. */
export const deferYaml = {
  name: "defer-yaml",
  setup(build) {
    build.onResolve({ filter: /^yaml$/ }, ({ path, namespace }) =>
      namespace === "deferred" ? undefined : { path, namespace: "deferred" },
    );
    build.onLoad({ filter: /.*/, namespace: "deferred" }, ({ path }) => ({ contents: lazyModuleText(path) }));
  },
};

/** These packages read `.proto` files at load time. The files are copied to `dist/bin/proto/`. */
const PROTO_FOLDERS = ["node_modules/grpc-health-check/proto/health", "node_modules/@grpc/reflection/build/proto/grpc"];

export const copyProtos = {
  name: "copy-protos",
  setup(build) {
    build.onLoad({ filter: /(?:grpc-health-check|@grpc.reflection).build.src.*\.js$/ }, ({ path }) => ({
      // They resolve `../../proto` relative to their own directory.
      contents: readFileSync(path, "utf8").replaceAll("__dirname", '(__dirname + "/build/src")'),
    }));
    build.onEnd(() => {
      for (const folder of PROTO_FOLDERS) {
        cpSync(join(root, folder), join(root, "dist/bin/proto", basename(folder)), {
          recursive: true,
        });
      }
    });
  },
};

/**
 * LMDB's native addon stays in one package per platform, which package.json must list as lmdb does. The loader derives
 * that package's name from the enclosing package.json, so `dist/lmdb` gets one with the name lmdb.
 */
export function prepareLmdb() {
  const read = (path) => JSON.parse(readFileSync(join(root, path), "utf8"));
  const wanted = JSON.stringify(read("node_modules/lmdb/package.json").optionalDependencies);
  if (JSON.stringify(read("package.json").optionalDependencies) !== wanted) {
    throw new Error(`package.json needs the optionalDependencies of this version of lmdb: ${wanted}`);
  }
  mkdirSync(join(root, "dist/lmdb"), { recursive: true });
  writeFileSync(join(root, "dist/lmdb/package.json"), '{ "name": "lmdb", "type": "commonjs" }\n');
}
