/** The user's key for pseudonyms in local files, and on clusters without credentials. It is created on first use. */

import { randomBytes } from "node:crypto";
import { existsSync, linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { messageOf } from "../base/message-of.js";
import { hasPseudonyms, masksOf, type PseudonymKey, withMasks } from "../job/masks.js";
import { configDirectory } from "./config-directory.js";
import { CommandError, EXIT } from "./exit-codes.js";

/** A link fails if its name exists, so concurrent commands end up with the same key. */
function createKey(path: string): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  const draft = `${path}.${randomBytes(6).toString("hex")}`;
  writeFileSync(draft, `${randomBytes(16).toString("hex")}\n`, { mode: 0o600, flush: true });
  try {
    linkSync(draft, path);
  } catch (error) {
    if (!existsSync(path)) throw error;
  } finally {
    rmSync(draft);
  }
}

/** Returns undefined unless a value of `--format` has masks that need a key. Throws a {@link CommandError}. */
export function ownPseudonymKey(format: string | undefined): PseudonymKey | undefined {
  if (!hasPseudonyms(masksOf(format))) return undefined;
  const path = join(configDirectory(), "pseudonym.key");
  let key: string;
  try {
    if (!existsSync(path)) createKey(path);
    key = readFileSync(path, "utf8").trim();
  } catch (error) {
    const problem = `cannot use the key for pseudonyms (${messageOf(error)})`;
    throw new CommandError(EXIT.input, `${problem}; set XDG_CONFIG_HOME to a writable directory`);
  }
  if (/^[0-9a-f]{32}$/.test(key)) return key;
  throw new CommandError(EXIT.input, `${path} must have 32 hexadecimal digits; delete it to get new pseudonyms`);
}

/** Adds the key to a value of `--format`, which must then not be shown. Throws a {@link CommandError}. */
export const withOwnPseudonymKey = (format: string | undefined): string | undefined =>
  withMasks(format, { ...masksOf(format), key: ownPseudonymKey(format) });
