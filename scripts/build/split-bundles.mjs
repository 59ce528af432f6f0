/**
 * Plugins for esbuild: packages that have files beside them, made part of the product. Left as dependencies, gRPC and LMDB
 * would bring fifty packages, of which npm warns because some have install scripts.
 */

import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { root } from "./setup.mjs";

/** What few commands need, by the name of its file in `dist/bin/`: V8 reads each bundle whole before it runs a line of it. */
export const SELDOM_USED = {
  grpc: "@grpc/grpc-js",
  yaml: "yaml",
  zstd: "zstddec/stream",
  xz: "xz-decompress",
  x509: "@peculiar/x509",
  "reflect-metadata": "reflect-metadata",
};

/** Built once, and loaded by whichever bundle uses them, when it does. Paths are those from `dist/bin/`. */
const OWN_COPIES = new Map([
  ...Object.entries(SELDOM_USED).map(([file, name]) => [name, `./${file}.js`]),
  ["lmdb", "../lmdb/index.js"],
]);

/** What redeems tokens needs libp2p, larger than all of the client, and is used once. */
export const REDEEMING = "src/node/adapters/libp2p/apply.ts";

/** The client loads it from a bundle of its own. */
export const loadRedeeming = {
  name: "load-redeeming",
  setup(build) {
    build.onResolve({ filter: /\/libp2p\/apply\.js$/ }, () => ({ path: "./redeeming.js", external: true }));
  },
};

/** Its modules hang when they are bundled; the same as CommonJS works. */
export const LMDB = "node_modules/lmdb/dist/index.cjs";

/** Bundles load our copies of these. */
export const loadOwnCopies = {
  name: "load-own-copies",
  setup(build) {
    build.onResolve({ filter: /^[@a-z]/ }, ({ path }) =>
      OWN_COPIES.has(path) ? { path: OWN_COPIES.get(path), external: true } : undefined,
    );
  },
};

/** The services that read their `.proto` files when they are loaded: these lie in `dist/bin/proto/`. */
const PROTO_FOLDERS = ["node_modules/grpc-health-check/proto/health", "node_modules/@grpc/reflection/build/proto/grpc"];

export const protosBeside = {
  name: "protos-beside",
  setup(build) {
    build.onLoad({ filter: /(?:grpc-health-check|@grpc.reflection).build.src.*\.js$/ }, ({ path }) => ({
      // They look for `../../proto` from their own folder.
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
 * The machine code of LMDB stays in packages of its own, one a platform: ours names them as LMDB's does, which looks for
 * them by the name of the package that it finds itself in.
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
