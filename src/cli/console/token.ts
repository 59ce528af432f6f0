/** The token of `logmr ui`. It is never an argument, because other users can see arguments. */

import { randomBytes } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { messageOf } from "../../base/message-of.js";
import { CommandError, EXIT, usageError } from "../../client/exit-codes.js";

/** The server does not limit attempts, so a token on a network must be too long to guess. */
const MIN_SHARED_LENGTH = 16;

const randomToken = (): string => randomBytes(24).toString("hex");

/** `isShared` means that other machines can reach the console. Throws a {@link CommandError}. */
export function tokenOf(path: string | undefined, isShared: boolean): string {
  if (path === undefined) {
    if (!isShared) return randomToken();
    const advice = "pass --token-file FILE, which is created if it does not exist";
    throw usageError(`a console that other machines can reach needs a lasting token; ${advice}`);
  }
  const token = readOrCreate(path);
  const minLength = isShared ? MIN_SHARED_LENGTH : 1;
  if (/^[!-~]+$/.test(token) && token.length >= minLength) return token;
  const expected = `one token of ${isShared ? `at least ${minLength} ` : ""}ASCII characters, without spaces`;
  throw usageError(`${path} must contain ${expected}; delete the file to get a random token`);
}

function readOrCreate(path: string): string {
  try {
    if (!existsSync(path)) writeFileSync(path, `${randomToken()}\n`, { mode: 0o600, flag: "wx" });
    return readFileSync(path, "utf8").trim();
  } catch (cause) {
    throw new CommandError(EXIT.input, `cannot use the token file ${path}: ${messageOf(cause)}`, cause);
  }
}
