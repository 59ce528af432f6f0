/**
 * Loads the client bundle with a V8 code cache (`cachedData` of `vm.Script`). Without the cache, most of a short query's
 * time goes into compiling JavaScript. V8 rejects a cache created by another version or under other flags, and then
 * compiles the bundle as usual.
 *
 * A script restored from a cache cannot use `import()`, so the build turns dynamic imports into `require` calls.
 */

import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { Script } from "node:vm";
import type * as client from "./client.js";

/** Digest of the client bundle, defined by the build. */
declare const CLIENT_DIGEST: string;

const BUNDLE = join(__dirname, "client.js");

/** The name includes the digest because V8 only checks the length of the source, and an upgrade may leave an old cache. */
export const CODE_CACHE = join(
  __dirname,
  `client-${CLIENT_DIGEST}-${process.version}-${process.platform}-${process.arch}.cache`,
);

/** Compiles the bundle without running it. */
export function compileClient(): Script {
  const source = `(function(exports,require,module,__filename,__dirname){${readFileSync(BUNDLE, "latin1")}\n})`;
  const cache = existsSync(CODE_CACHE) ? { cachedData: readFileSync(CODE_CACHE) } : {};
  return new Script(source, { filename: BUNDLE, ...cache });
}

/** Runs the bundle as a CommonJS module and returns its exports. */
export function loadClient(script: Script = compileClient()): typeof client {
  const module = { exports: {} };
  script.runInThisContext()(module.exports, createRequire(BUNDLE), module, BUNDLE, __dirname);
  return module.exports as typeof client;
}
