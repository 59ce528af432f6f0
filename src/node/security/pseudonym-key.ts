/** The key for the pseudonyms of a secured cluster. All nodes derive the same one, until the issuer is replaced. */

import { hkdfSync } from "node:crypto";
import { digestOf } from "../../base/digest.js";
import { hasPseudonyms, type Masks, type PseudonymKey, type PseudonymKeyOf } from "../../job/masks.js";
import type { Trust } from "./trust.js";

type Keyed = Pick<Trust, "file"> | undefined;

/** The only source of a node's key. Without one, the node refuses work with pseudonyms. */
export function pseudonymKeyOf(trust: Keyed): PseudonymKey | undefined {
  const issuerKey = trust?.file.issuerKey;
  return issuerKey ? Buffer.from(hkdfSync("sha256", issuerKey, "", "logmr pseudonyms", 16)).toString("hex") : undefined;
}

const idOf = (key: PseudonymKey | undefined): string | undefined => key && digestOf("logmr key ID\0", key).slice(0, 16);

/** For scans and tails. Checking the ID keeps a result from mixing the pseudonyms of two issuers. */
export const pseudonymKeysOf = (trust: Keyed): PseudonymKeyOf => onlyKey(() => pseudonymKeyOf(trust));

/** Like {@link pseudonymKeysOf}, for a key from anywhere. */
export const onlyKey =
  (current: () => PseudonymKey | undefined): PseudonymKeyOf =>
  (keyId) => {
    const key = current();
    return idOf(key) === keyId ? key : undefined;
  };

/** Names the cluster's key in the masks of new work. Only a cluster without credentials accepts the key of a client. */
export function withClusterKey({ enforced, requested, key }: Masks, trust: Keyed): Masks {
  if (!hasPseudonyms({ enforced, requested })) return { enforced, requested };
  return { enforced, requested, ...(trust === undefined ? { key } : { keyId: idOf(pseudonymKeyOf(trust)) }) };
}
