/** The state files of a node, each of which holds the entries of a map as JSON. */

import { orElse } from "../../base/or-else.js";
import { readPrivateText, writePrivateText } from "../../runtime/private-file.js";

type Entries<Value> = readonly (readonly [string, Value])[];

/** Returns the valid entries, or none if the file is missing or damaged. */
export function loadEntries<Value>(path: string, isValid: (value: Value) => boolean): Map<string, Value> {
  const read = (): Entries<Value> => JSON.parse(readPrivateText(path));
  return new Map(orElse(() => read().filter(([, value]) => isValid(value)), []));
}

/** Ignores errors, because a full or failing disk must not stop queries. */
export const saveEntries = (path: string, entries: Entries<unknown>): void =>
  orElse(() => writePrivateText(path, JSON.stringify(entries)), undefined);
