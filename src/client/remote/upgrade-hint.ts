/** Explains an unknown column that only this release has. The client adds this, because a node of either release may plan a job. */

import { isExceptionColumn } from "../../job/exception-columns.js";
import type { QueryErrorDetails } from "../../job/query-error-details.js";
import { PREVIOUS_RELEASE } from "../../job/releases.js";

export function withUpgradeHint(message: string, queryError: QueryErrorDetails | undefined): string {
  const column = queryError?.column;
  if (column === undefined || !isExceptionColumn(column)) return message;
  return `${message}\nLogs have no column "${column}" while a node of ${PREVIOUS_RELEASE} is a member. Upgrade or retire the older nodes that "logmr members" lists.`;
}
