/** The file with a node's data key. */

import { messageOf } from "../../base/message-of.js";
import { readSecret } from "../../credentials/secret-files.js";
import { KEY_BYTES, type Key } from "../../runtime/encryption.js";
import { ConfigError } from "../settings/config.js";

/** The keys of a data directory. Undefined stands for no encryption. */
export interface DataKeys {
  /** The key from now on. */
  readonly key: Key | undefined;
  /** The key that the directory may still have. */
  readonly oldKey: Key | undefined;
}

/** Reads 32 bytes, written as hex, as base64 or raw. Throws a {@link ConfigError} that never quotes the content. */
export function readKeyFile(path: string): Key {
  try {
    return parseKey(Buffer.from(readSecret(path, "latin1"), "latin1")).toString("hex");
  } catch (error) {
    throw new ConfigError("unreadable", `cannot use the key file ${path}: ${messageOf(error)}`);
  }
}

function parseKey(bytes: Buffer): Buffer {
  // `trim` also removes a byte order mark.
  const text = bytes.toString().trim();
  if (/^[\da-f]{64}$/i.test(text)) return Buffer.from(text, "hex");
  if (/^[\w+/-]{43}=?$/.test(text)) return Buffer.from(text, "base64");
  // Random bytes are almost never valid UTF-8. Such a text is a password, or half of a key in hex.
  const isText = !text.includes("\uFFFD");
  const isRaw = bytes.length >= KEY_BYTES && /^(?:\r?\n)?$/.test(bytes.toString("latin1", KEY_BYTES));
  if (isRaw && !isText) return bytes.subarray(0, KEY_BYTES);
  throw new Error(
    "expected 32 random bytes as hex, as base64 or raw, not a password. To create a key, run: logmr encryption keygen FILE",
  );
}
