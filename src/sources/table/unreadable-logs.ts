/** Finds the files and directories of a source that this process cannot open. It reads no text. */

import { closeSync } from "node:fs";
import { ConfinedDirectory, type SourceScope } from "../files/confined-directory.js";
import { InputError } from "../model/input-error.js";

export interface UnreadableLog {
  readonly path: string;
  readonly problem: string;
}

export async function unreadableLogs(scope: SourceScope): Promise<readonly UnreadableLog[]> {
  const directory = new ConfinedDirectory(scope);
  const { files, problems } = await directory.list("**");
  const errors = [...problems];
  for (const [path, stat] of files) {
    const file = stat?.isRegular === false ? undefined : directory.open(path);
    if (file instanceof InputError) errors.push(file);
    else if (file !== undefined) closeSync(file.descriptor);
  }
  return errors.flatMap(({ code, path, message }) => (code === "skipped" ? [] : { path, problem: message }));
}
