/** The name of a JSON column is its key as the log writes it, with any escapes, such as `\\Memory` or `caf\u00e9`. */

import { orElse } from "../../../base/or-else.js";

/** Returns the text that a key's escapes stand for. A name with an invalid escape is returned as it is. */
export function unescapedName(name: string): string {
  if (!name.includes("\\")) return name;
  return orElse(() => JSON.parse(`"${name}"`) as string, name);
}

/** Returns a key as `JSON.stringify` writes it, without the quotes. */
export const escapedName = (key: string): string => JSON.stringify(key).slice(1, -1);
