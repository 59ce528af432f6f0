/** The error for a side-table row that no kernel writes, in a partial that passed all structural checks. */

import { PartialError } from "../../errors/partial-error.js";

export const invalidSideRow = (what: string, value: number | bigint): PartialError =>
  new PartialError("malformed", `A partial has the invalid ${what} ${value}; run the query again`);
