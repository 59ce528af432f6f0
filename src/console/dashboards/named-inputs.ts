/** Finds the inputs that the `sources` of a dashboard name. */

import { basename, join } from "node:path";
import { inputsOf, type Scope } from "../../service/scope.js";
import { isJournalName } from "../../sources/journal/journal-name.js";
import { listInputs } from "../../sources/local/inputs.js";
import { isUrl } from "../../sources/model/object-url.js";

/** The name of a source, and an optional glob. */
const SOURCE = /^(\w[\w.-]*)(?::([^/].*)?)?$/;

/**
 * Among local files, a name such as `api` selects the directories with that name, or else the files such as `api.log`. A
 * dashboard of a cluster therefore also works on a copy of its logs. Throws an InputError if the inputs cannot be listed.
 */
export async function inputsNamed(scope: Scope, sources: readonly string[]): Promise<readonly string[]> {
  if (scope.cluster !== undefined) return sources.map((source) => (source.includes(":") ? source : `${source}:`));
  const inputs = inputsOf(scope);
  const isName = (source: string): boolean => SOURCE.test(source) && !inputs.includes(source) && !isJournalName(source);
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
