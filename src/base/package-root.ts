/** Locates the package, so that built assets are found both from the sources (in tests) and from `dist`. */

import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { lazy } from "./lazy.js";

interface Package {
  readonly root: string;
  readonly version: string;
}

/** Searches upward for logmr's package.json, skipping those in `dist` that only set the module type. */
function findPackage(): Package {
  let root = dirname(fileURLToPath(import.meta.url));
  while (true) {
    const file = join(root, "package.json");
    const found: { readonly name?: string; readonly version?: string } = existsSync(file)
      ? JSON.parse(readFileSync(file, "utf8"))
      : {};
    if (found.name === "logmr") return { root, version: found.version ?? "" };
    const parent = dirname(root);
    if (parent === root) throw new Error("logmr's package.json was not found above its own code");
    root = parent;
  }
}

const ownPackage = lazy(findPackage);

/** Returns the absolute path of the directory that contains logmr's package.json. */
export const packageRoot = (): string => ownPackage().root;

/** Resolves a path relative to `dist/`. */
export const builtFile = (relative: string): string => join(packageRoot(), "dist", relative);

export const packageVersion = (): string => ownPackage().version;
