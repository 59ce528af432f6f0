/** Prepares a value of `--format` for a node. */

import { orElse } from "../../base/or-else.js";
import { masksOf } from "../../job/masks.js";

export async function clusterFormat(format: string | undefined): Promise<string | undefined> {
  if (masksOf(format) === undefined) return format;
  const { withOwnPseudonymKey } = await import("../pseudonym-key.js");
  // A secured cluster has its own key, so its clients need no writable directory.
  return orElse(() => withOwnPseudonymKey(format), format);
}
