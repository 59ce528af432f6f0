/** Guards the SQL that nodes of the previous release cannot compile. */

import { type FeatureScope, hasFeature } from "../../job/features.js";
import { QueryError } from "../errors/query-error.js";

/** A use of such SQL. */
export interface Extension {
  /** Its name in messages, such as `ASOF JOIN`. */
  readonly name: string;
  readonly start: number;
}

/** Throws a QueryError during a rolling upgrade. */
export function requireExtendedSql(scope: FeatureScope & { readonly sql: string }, { name, start }: Extension): void {
  if (hasFeature(scope, "extendedSql")) return;
  throw new QueryError(
    "not-supported",
    scope.sql,
    start,
    `${name} is not available yet: ${scope.lacking?.extendedSql}`,
  );
}
