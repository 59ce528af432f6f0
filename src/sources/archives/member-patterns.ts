/** Inputs that name members of an archive, such as `logs.zip/web/app.log` and `logs.zip/web/*.log`. */

import { statSync } from "node:fs";
import { normalize } from "node:path";
import { getOrCreate } from "../../base/get-or-create.js";
import { compileGlob } from "../../base/glob.js";
import { orElse } from "../../base/or-else.js";
import { platform } from "../../runtime/platform.js";
import { InputError } from "../model/input-error.js";

/** Returns the regular file that a path or glob leads through, if there is one. */
export function fileAbove(pattern: string): string | undefined {
  for (let end = pattern.indexOf("/", 1); end >= 0; end = pattern.indexOf("/", end + 1)) {
    const path = pattern.slice(0, end);
    const stats = orElse(() => statSync(path), undefined);
    if (stats?.isDirectory() !== true) return stats?.isFile() === true ? path : undefined;
  }
  return undefined;
}

const normalized = (path: string): string => platform.withSlashes(normalize(path)).replace(/\/$/, "");

/** Returns a test for the paths that a pattern names, or that are below one that it names. */
function matcherOf(pattern: string): (path: string) => boolean {
  const { matches } = compileGlob(normalized(pattern));
  return (path) => {
    const names = normalized(path).split("/");
    return names.some((_, index) => matches(names.slice(0, index + 1).join("/")));
  };
}

/** The inputs of one query. */
export class MemberPatterns {
  readonly #all = new Set<string>();
  /** Those that lead into an archive, by its path. */
  readonly #byArchive = new Map<string, Set<string>>();

  add(pattern: string, archive: string | undefined): void {
    this.#all.add(pattern);
    if (archive !== undefined) getOrCreate(this.#byArchive, normalized(archive), () => new Set()).add(pattern);
  }

  /** Returns a test for the paths of the wanted members, or undefined if no input leads into the file. */
  selectionOf(archive: string): ((path: string) => boolean) | undefined {
    if (this.#into(archive).length === 0) return undefined;
    const matchers = [...this.#all].map(matcherOf);
    return (path) => matchers.some((matches) => matches(path));
  }

  /** Returns an error for each input that leads into the file, but names none of the `found` members. */
  unmatched(archive: string, found: readonly { readonly path: string }[]): readonly InputError[] {
    const advice = `To list them, run: logmr detect ${archive}`;
    return this.#into(archive).flatMap((pattern) => {
      const matches = matcherOf(pattern);
      if (found.some(({ path }) => matches(path))) return [];
      return InputError.about("no-match", pattern, `matches none of the logs in "${archive}". ${advice}`);
    });
  }

  #into(archive: string): readonly string[] {
    return this.#byArchive.size === 0 ? [] : [...(this.#byArchive.get(normalized(archive)) ?? [])];
  }
}
