/**
 * Preloaded into the nodes that tests start, and into their threads. Shares the code that V8 compiles for their bundles, which is a
 * fifth of a short-lived node's CPU time. `NODE_COMPILE_CACHE` needs Node 22, and a process that is not killed.
 */

const { createHash, randomUUID } = require("node:crypto");
const { existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } = require("node:fs");
const { createRequire } = require("node:module");
const { dirname, join } = require("node:path");
const { Script } = require("node:vm");

/** Every build empties `dist/scripts`. */
const DIRECTORY = join(__dirname, "../../dist/scripts/code-caches");
const BUNDLE = /\/dist\/(?:lmdb\/index|bin\/(?:logmr-node|grpc|libp2p|threads|inspector|x509))\.js$/;
/** By then, the common functions have been compiled. */
const SAVE_AFTER_MS = 10_000;

function cacheOf(path) {
  const key = JSON.stringify([
    path,
    statSync(path).mtimeMs,
    process.version,
    process.execArgv,
    process.env.NODE_OPTIONS,
  ]);
  return join(DIRECTORY, createHash("sha256").update(key).digest("hex"));
}

function save(script, cache) {
  const temporary = `${cache}.${randomUUID()}`;
  try {
    mkdirSync(DIRECTORY, { recursive: true });
    writeFileSync(temporary, script.createCachedData());
    renameSync(temporary, cache);
  } catch {
    // Some tests run a node as another user.
  }
}

const loadPlainly = require.extensions[".js"];
require.extensions[".js"] = (module, path) => {
  if (!BUNDLE.test(path)) return loadPlainly(module, path);
  const source = readFileSync(path, "utf8").replace(/^#!/, "//");
  const cache = cacheOf(path);
  const cachedData = existsSync(cache) ? readFileSync(cache) : undefined;
  const script = new Script(`(function(exports,require,module,__filename,__dirname){${source}\n})`, {
    filename: path,
    cachedData,
  });
  if (cachedData === undefined) setTimeout(save, SAVE_AFTER_MS, script, cache).unref();
  script.runInThisContext().call(module.exports, module.exports, createRequire(path), module, path, dirname(path));
};
