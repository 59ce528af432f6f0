/**
 * The identity file for logs that are encrypted with age. Its path is kept in the environment, which threads and child
 * processes inherit, so neither the path nor an identity is ever part of a request or a manifest.
 */

import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { MissingKeyError } from "./parts.js";

/** Applies to this thread, and to the threads and processes that it starts from now on. */
export function useAgeIdentityFile(path: string): void {
  process.env.LOGMR_AGE_IDENTITY = resolve(path);
}

export const ageIdentityFile = (): string | undefined => process.env.LOGMR_AGE_IDENTITY || undefined;

/** Reads a file as `age-keygen` writes it. Throws a {@link MissingKeyError} that never quotes the content. */
export function readAgeIdentities(path: string): readonly { readonly line: number; readonly identity: string }[] {
  const entries = textOf(path)
    .split("\n")
    .map((text, index) => ({ line: index + 1, identity: text.trim() }))
    .filter(({ identity }) => identity !== "" && !identity.startsWith("#"));
  const other = entries.find(({ identity }) => !identity.startsWith("AGE-SECRET-KEY-"));
  if (other === undefined && entries.length > 0) return entries;
  const problem = other === undefined ? `${path} has no identity` : `line ${other.line} of ${path} is not an identity`;
  throw new MissingKeyError(
    `${problem}. Use a file from age-keygen, with AGE-SECRET-KEY-… lines; public keys, SSH keys, plugins and passphrases are not supported`,
  );
}

function textOf(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    throw new MissingKeyError(`the identity file cannot be read (${(error as Error).message}). Check --age-identity`);
  }
}
