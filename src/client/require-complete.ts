/** Fails a search, or an analysis that builds on searches, for callers who would not notice that its result is incomplete. */

import { CommandError, EXIT } from "./exit-codes.js";
import { missingText } from "./missing-text.js";
import type { QueryResult } from "./query-client.js";

/** Throws a {@link CommandError} that names the missing logs, unless there are none or the caller allows that. */
export function requireComplete(
  { status, notes }: Pick<QueryResult, "status" | "notes">,
  allowIncomplete: boolean | undefined,
): void {
  const missing = allowIncomplete === true ? undefined : missingText(status, undefined, notes);
  if (missing === undefined) return;
  const advice = "To get the rest, set allowIncomplete to true";
  throw new CommandError(EXIT.incomplete, `the result is incomplete, because it lacks ${missing}. ${advice}`);
}
