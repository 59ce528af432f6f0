/**
 * An esbuild plugin that defers loading slow built-in modules until their first use. Most queries import child_process,
 * fs/promises and zlib indirectly but never call them.
 */

const LAZY = /^(?:node:)?(?:child_process|crypto|(?:fs|stream|timers)\/promises|stream|v8|worker_threads|zlib)$/;
const NAMESPACE = "lazy-builtin";

/**
 * Returns a CommonJS module whose prototype is a proxy for the module `name`. esbuild's import wrapper keeps that
 * prototype, so each export is looked up when it is used.
 */
export const lazyModuleText = (name) => `
  let loaded;
  const get = (_, key) => (loaded ??= require(${JSON.stringify(name)}))[key];
  module.exports = Object.create(new Proxy({}, { get }));
`;

export const lazyBuiltins = {
  name: NAMESPACE,
  setup(build) {
    build.onResolve({ filter: LAZY }, ({ path, namespace }) =>
      namespace === NAMESPACE
        ? { path, external: true }
        : { path: path.startsWith("node:") ? path : `node:${path}`, namespace: NAMESPACE },
    );
    build.onLoad({ filter: /.*/, namespace: NAMESPACE }, ({ path }) => ({
      contents: lazyModuleText(path),
      loader: "js",
    }));
  },
};
