/**
 * Collects a job file and its imports into one bundle. Sucrase removes types and converts ES modules to CommonJS without
 * moving any line, so errors need no source map.
 */

import * as fs from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, extname, relative, sep } from "node:path";
import { compileFunction } from "node:vm";
import enhancedResolve from "enhanced-resolve";
import { transform } from "sucrase";
import { formatByteSize } from "../../base/byte-size.js";
import { messageOf } from "../../base/message-of.js";
import { orElse, succeeds } from "../../base/or-else.js";
import type { BundledModule, CodeBundle } from "../../engine/front/code.js";
import { MAX_CODE_BYTES } from "../../job/request.js";
import { CommandError, usageError } from "../exit-codes.js";

const TYPESCRIPT = [".ts", ".mts", ".cts"];
export const JOB_EXTENSIONS: readonly string[] = [...TYPESCRIPT, ".js", ".mjs", ".cjs"];
const EXTENSIONS = [...JOB_EXTENSIONS, ".json"];

/** A package's CommonJS build is preferred, because other CommonJS modules expect its exports. */
const RESOLVERS = ["require", "import"].map((condition) =>
  enhancedResolve.create.sync({
    conditionNames: ["node", condition],
    extensions: [".js", ".json", ".ts", ".mjs", ".cjs", ".mts", ".cts"],
    extensionAlias: { ".js": [".js", ".ts"], ".mjs": [".mjs", ".mts"], ".cjs": [".cjs", ".cts"] },
  }),
);

/** It also matches in comments. That is harmless, because an import that does not resolve fails only if it is executed. */
const REQUIRE = /\brequire\s*\(\s*(["'`])([^"'`\n]+)\1\s*\)/g;

/** Returns the bundle as JSON. It does not depend on where the files are. Throws a {@link CommandError}. */
export function bundleJob(path: string): string {
  const entry = fs.realpathSync(path);
  const indexes = new Map([[entry, 0]]);
  const modules: BundledModule[] = [];
  let bytes = 0;
  // The loop also visits the files that it adds.
  for (const file of indexes.keys()) {
    const name = relative(dirname(entry), file).replaceAll(sep, "/");
    const source = commonJsOf(file, name);
    const specifiers = new Set(Array.from(source.matchAll(REQUIRE), ([, , specifier = ""]) => specifier));
    const imports = [...specifiers].flatMap((specifier) => {
      const target = resolve(file, specifier);
      if (target === undefined) return [];
      if (!indexes.has(target)) indexes.set(target, indexes.size);
      return [[specifier, indexes.get(target) ?? 0] as const];
    });
    modules.push({ name, source, imports });
    bytes += Buffer.byteLength(JSON.stringify(modules.at(-1))) + 2;
    if (bytes > MAX_CODE_BYTES) {
      const problem = `${path} and its imports exceed ${formatByteSize(MAX_CODE_BYTES)} at ${name}`;
      throw usageError(`${problem}; import single modules, such as "lodash/groupBy", or less data`);
    }
  }
  return JSON.stringify(modules satisfies CodeBundle);
}

function resolve(importer: string, specifier: string): string | undefined {
  if (specifier === "logmr" || isBuiltin(specifier)) return undefined;
  for (const resolver of RESOLVERS) {
    const file = orElse(() => resolver(dirname(importer), specifier), false);
    if (file !== false && EXTENSIONS.includes(extname(file))) return file;
  }
  return undefined;
}

function commonJsOf(file: string, name: string): string {
  try {
    const text = fs.readFileSync(file, "utf8").replace(/^\uFEFF/, "");
    if (extname(file) === ".json")
      return `module.exports = JSON.parse(${JSON.stringify(JSON.stringify(JSON.parse(text)))})`;
    const isTypeScript = TYPESCRIPT.includes(extname(file));
    if (!isTypeScript && extname(file) !== ".mjs" && isScript(text)) return text;
    return transform(text, {
      transforms: isTypeScript ? ["typescript", "imports"] : ["imports"],
      disableESTransforms: true,
    }).code;
  } catch (error) {
    const message = messageOf(error);
    const [, problem = message, line] = /^(.*) \((\d+):\d+\)$/s.exec(message) ?? [];
    throw usageError(`${name}${line === undefined ? "" : `:${line}`}: ${problem}`, error);
  }
}

/** Compiles the text without running it. */
const isScript = (text: string): boolean => succeeds(() => compileFunction(text));
