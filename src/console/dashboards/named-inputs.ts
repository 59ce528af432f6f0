/** Finds the inputs that the `sources` of a dashboard name. */

import { existsSync, realpathSync } from "node:fs";
import { basename, isAbsolute, join, normalize, relative, resolve, sep } from "node:path";
import { inputsOf, type Scope } from "../../service/scope.js";
import { isJournalName } from "../../sources/journal/journal-name.js";
import { listInputs } from "../../sources/local/inputs.js";
import { isUrl } from "../../sources/model/object-url.js";

/** The name of a source, and an optional glob. */
const SOURCE = /^(\w[\w.-]*)(?::([^/].*)?)?$/;

/** The copy of standard input, which has another directory at each start. */
const PIPED = /logmr-[\da-f-]{36}[\\/]stdin\.log$/;

const realPathOf = (path: string): string | undefined => (existsSync(path) ? realpathSync(path) : undefined);

/**
 * Returns a stored path as one of the console's `inputs` spells it. It may have been saved for an earlier pipe, through a
 * symbolic link, or in another working directory. Any other source is returned as it is.
 */
export function respelled(source: string, inputs: readonly string[]): string {
  if (inputs.includes(source) || isUrl(source) || isJournalName(source)) return source;
  if (PIPED.test(source)) return inputs.find((input) => PIPED.test(input)) ?? source;
  const real = realPathOf(source);
  if (real !== undefined) {
    for (const input of inputs) {
      const root = realPathOf(input);
      if (root === real) return input;
      if (root !== undefined && real.startsWith(root + sep)) return join(input, relative(root, real));
    }
    return source;
  }
  if (isAbsolute(source)) return source;
  const tail = sep + normalize(source).replace(/^(?:\.\.[\\/])+|[\\/]$/g, "");
  const [match, another] = inputs.filter((input) => resolve(input).endsWith(tail));
  return match !== undefined && another === undefined ? match : source;
}

/**
 * Among local files, a name such as `api` selects the directories with that name, or else the files such as `api.log`. A
 * dashboard of a cluster therefore also works on a copy of its logs. Throws an InputError if the inputs cannot be listed.
 */
export async function inputsNamed(scope: Scope, stored: readonly string[]): Promise<readonly string[]> {
  if (scope.cluster !== undefined) return stored.map((source) => (source.includes(":") ? source : `${source}:`));
  const inputs = inputsOf(scope);
  const isName = (source: string): boolean => SOURCE.test(source) && !inputs.includes(source) && !isJournalName(source);
  const sources = stored.map((source) => (isName(source) ? source : respelled(source, inputs)));
  if (!sources.some(isName)) return sources;
  const local = inputs.filter((input) => !isUrl(input) && !isJournalName(input));
  const listings = await Promise.all(local.map((input) => listInputs([input]).catch(() => undefined)));
  const paths = listings.flatMap((listing) => [...(listing?.files.keys() ?? [])]);
  return [...new Set(sources.flatMap((source) => (isName(source) ? pathsNamed(paths, source) : source)))];
}

function pathsNamed(paths: readonly string[], source: string): readonly string[] {
  const [, name = "", glob = ""] = SOURCE.exec(source) ?? [];
  const directories = paths.flatMap((path) => {
    const parts = path.split("/");
    const depth = parts.slice(0, -1).lastIndexOf(name);
    return depth < 0 ? [] : join(parts.slice(0, depth + 1).join("/"), glob);
  });
  if (directories.length > 0) return directories;
  const files = paths.filter((path) => `${basename(path)}.`.startsWith(`${name}.`));
  // A name without a match is refused as any other input would be.
  return files.length > 0 ? files : [name];
}
