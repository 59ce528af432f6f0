/** Loads the keys that a node's settings name. */

import { resolve, sep } from "node:path";
import type { Log } from "../ports/log.js";
import { type Key, useDataKey } from "../runtime/encryption.js";
import { useAgeIdentityFile } from "../sources/decoding/age-identity.js";
import { readKeyFile } from "./data-dir/key-file.js";
import { ConfigError, type NodeConfig } from "./settings/config.js";

/** Applies the data key and the age identity to this process, and returns the old key. Call it before any thread starts. Throws a {@link ConfigError}. */
export async function loadKeys(config: NodeConfig, log: Log): Promise<{ readonly oldKey: Key | undefined }> {
  const { encryptionKeyFile: keyFile, oldEncryptionKeyFile: oldKeyFile, ageIdentity, dataDir } = config;
  useDataKey(keyFile === undefined ? undefined : readKeyFile(keyFile));
  if (keyFile !== undefined && resolve(keyFile).startsWith(dataDir + sep)) {
    log.warn({ keyFile }, "The encryption key is in the data directory, so anyone with a copy can decrypt it");
  }
  if (ageIdentity !== undefined) {
    const { decrypterFor } = await import("../sources/decoding/age.js");
    try {
      decrypterFor(ageIdentity);
    } catch (error) {
      throw new ConfigError("unreadable", `cannot use the age identity: ${(error as Error).message}`);
    }
    useAgeIdentityFile(ageIdentity);
  }
  return { oldKey: oldKeyFile === undefined ? undefined : readKeyFile(oldKeyFile) };
}
