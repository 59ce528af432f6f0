/** `_file` is a path as it was typed, so a glob of a formats file must match each way to type the path of a file. */

import { homedir } from "node:os";
import { isAbsolute, join, resolve } from "node:path";
import { compileGlob } from "../../base/glob.js";
import { expandBraces } from "../../base/glob-braces.js";
import { platform } from "../../runtime/platform.js";

type Segments = readonly string[];

/** Returns what remains of a glob below a directory with this name. */
function below(glob: Segments, name: string): readonly Segments[] {
  const [first, ...rest] = glob;
  if (first === "**") return [glob, ...below(rest, name)];
  return first !== undefined && rest.length > 0 && compileGlob(first).matches(name) ? [rest] : [];
}

/** Returns the relative globs for the same files, through the working directory and through each of its parents. */
function relativeGlobs(absolute: string, directory: string): readonly string[] {
  const [root, ...names] = directory.replace(/\/$/, "").split("/");
  const [start, ...segments] = absolute.split("/");
  let remainders: readonly Segments[] = start === root || start === "" ? [segments] : [];
  return ["", ...names].flatMap((name, depth) => {
    if (depth > 0) remainders = remainders.flatMap((glob) => below(glob, name));
    return remainders.map((glob) => `./${"../".repeat(names.length - depth)}${glob.join("/")}`);
  });
}

/** A path without wildcards may be a file or a directory. */
export function spellingsOf(written: string, directory = resolve()): readonly string[] {
  const typed = platform.withSlashes(written.startsWith("~/") ? join(homedir(), written.slice(2)) : written);
  const here = platform.withSlashes(directory);
  const spellings = expandBraces(typed.endsWith("/") ? `${typed}**` : typed).flatMap((glob) => {
    if (!isAbsolute(glob) && !/^\.\.?(?:\/|$)/.test(glob)) {
      const inside = glob.includes("/") ? relativeGlobs(`/**/${glob}`, here) : [];
      return [glob, ...inside.filter((relative) => !relative.endsWith(`/**/${glob}`))];
    }
    const path = platform.withSlashes(resolve(directory, glob));
    const paths = /[*?[][^/]*$/.test(path) ? [path] : [path, `${path.replace(/\/$/, "")}/**`];
    return paths.flatMap((one) => [one, ...relativeGlobs(one, here)]);
  });
  return [...new Set(spellings)];
}
