/** Evaluates the CommonJS modules of a bundle. Each is compiled under its own name, so stack traces show the user's files. */

import { isBuiltin } from "node:module";
import { compileFunction } from "node:vm";
import { assert } from "../../../base/assert.js";
import type { CodeBundle } from "../code-protocol.js";

/** What a job gets from `import … from "logmr"`. */
const LIBRARY = { defineJob: (job: unknown): unknown => job };

/** Returns the exports of the first module. */
export function evaluateBundle(bundle: CodeBundle): unknown {
  const loaded = new Map<number, { exports: unknown }>();
  const load = (index: number): unknown => {
    const known = loaded.get(index);
    if (known !== undefined) return known.exports;
    const bundled = bundle[index];
    assert(bundled !== undefined, `the bundle has a module ${index}`);
    const { name, source, imports } = bundled;
    const require = (specifier: string): unknown => {
      const [, target] = imports.find(([imported]) => imported === specifier) ?? [];
      if (target !== undefined) return load(target);
      if (specifier === "logmr") return LIBRARY;
      if (isBuiltin(specifier)) return process.getBuiltinModule(specifier);
      const advice = "a job can import only TypeScript, JavaScript and JSON files, named by a string literal";
      throw Object.assign(new Error(`cannot find "${specifier}"; ${advice}`), { code: "MODULE_NOT_FOUND" });
    };
    const module = { exports: {} };
    loaded.set(index, module);
    const body = compileFunction(source, ["exports", "require", "module"], { filename: name });
    body.call(module.exports, module.exports, require, module);
    return module.exports;
  };
  return load(0);
}
