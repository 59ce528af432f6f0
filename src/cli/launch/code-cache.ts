/**
 * Loads a bundle with a V8 code cache (`cachedData` of `vm.Script`). Without the cache, most of a short query's
 * time goes into compiling JavaScript. V8 rejects a cache created by another version or under other flags, and then
 * compiles the bundle as usual.
 *
 * A script restored from a cache cannot use `import()`, so the build turns dynamic imports into `require` calls.
 *
 * The bundles are CommonJS, because Node 20 has no `module.enableCompileCache` and cannot cache ES modules. Restoring a
 * cache takes time in proportion to its bundle, so `search` and `query` have a bundle without the other commands. A cache
 * is executable code: it is stored next to its bundle, and never in a shared temporary directory.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Script } from "node:vm";
import { orElse } from "../../base/or-else.js";
import type * as scan from "../../executor/worker.js";
import type * as client from "./client.js";
import type * as command from "./command.js";

/** The bundles that have a code cache, and their exports. Restoring a cache takes time in proportion to its size. */
interface Bundles {
  readonly client: typeof client;
  readonly scan: typeof scan;
  /** Runs only `query` and `search`, so the other commands do not add to their startup time. */
  readonly query: typeof command;
  /** The same bundle. Its cache is larger, because it also has the functions of searches. */
  readonly search: typeof command;
}

export const BUNDLE_NAMES: readonly (keyof Bundles)[] = ["client", "scan", "query", "search"];

/** Digest of the bundles, defined by the build. */
declare const BUNDLE_DIGEST: string;

const fileOf = (name: keyof Bundles): string => join(__dirname, `${name === "search" ? "query" : name}.js`);

/** The name includes the digest because V8 only checks the length of the source, and an upgrade may leave an old cache. */
export const codeCacheOf = (name: keyof Bundles): string =>
  join(__dirname, `${name}-${BUNDLE_DIGEST}-${process.version}-${process.platform}-${process.arch}.cache`);

/** Exists while a command creates the caches. */
export const WARM_UP_LOCK = join(__dirname, "warm-up.lock");

/** A cache that is missing or unreadable only makes the command slower. */
const readCache = (name: keyof Bundles): { readonly cachedData?: Buffer } =>
  orElse<object>(() => ({ cachedData: readFileSync(codeCacheOf(name)) }), {});

/** Compiles a bundle without running it. The build has wrapped the bundle in a function. */
export function compileBundle(name: keyof Bundles): Script {
  return new Script(readFileSync(fileOf(name), "latin1"), { filename: fileOf(name), ...readCache(name) });
}

/** Runs a bundle as a CommonJS module and returns its exports. It shares the launcher's directory and `require`. */
export function loadBundle<Name extends keyof Bundles>(name: Name, script = compileBundle(name)): Bundles[Name] {
  const module = { exports: {} };
  script.runInThisContext()(require, module, fileOf(name), __dirname);
  return module.exports as Bundles[Name];
}
