/** Finds the servers, which the user installs from packages. */

import { existsSync } from "node:fs";
import { delimiter, resolve } from "node:path";
import { ScriptError } from "../../../command-line.js";

export interface Program {
  /** A command, or the absolute path of a file that the package installs. */
  readonly file: string;
  readonly debianPackage: string;
}

/** Debian installs servers in /usr/sbin, which is not in an ordinary user's PATH. */
export const SEARCH_PATH = [process.env.PATH ?? "", "/usr/sbin"].join(delimiter);

function isInstalled({ file }: Program): boolean {
  return SEARCH_PATH.split(delimiter).some((directory) => existsSync(resolve(directory, file)));
}

/** Throws a {@link ScriptError} that names the packages of all missing programs. */
export function requirePrograms(programs: readonly Program[]): void {
  const missing = programs.filter((program) => !isInstalled(program));
  if (missing.length === 0) return;
  const files = missing.map(({ file }) => file).join(", ");
  const packages = [...new Set(missing.map(({ debianPackage }) => debianPackage))].join(" ");
  throw new ScriptError(`not found: ${files}. On Debian 12, run: apt-get install ${packages}`);
}
