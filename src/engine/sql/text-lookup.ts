/** Builds the expression for a constant map of strings. */

import { columnOfValues } from "../constant-table.js";
import { lookupTable } from "../functions/scalar/lookup.js";
import type { Expression } from "../plan.js";
import { call } from "./canonical.js";

/** Returns the value of `key` in `entries`, or NULL. */
export function textLookup(entries: ReadonlyMap<string, string>, key: Expression): Expression {
  const tableOf = (texts: Iterable<string>): Expression => lookupTable([columnOfValues("string", [...texts])]);
  return call("lookup_value", "string", tableOf(entries.values()), call("lookup", "i64", tableOf(entries.keys()), key));
}
