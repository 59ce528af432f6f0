/** Functions that inspect sealed partials. */

import { leadersIn, leadingOrder } from "../engine/finish/leaders.js";
import { leastAnswerBytes } from "../engine/partial/least-answer.js";
import { hasDetails, isSliceable, partialSize } from "../engine/partial/partial-size.js";
import type { PartialSlices } from "../ports/executor.js";
import { peekAt } from "./stored-partials.js";

export const SEALED_SLICES: PartialSlices = {
  ...{ isSliceable, hasDetails, leadingOrder },
  sizeOf: (partial) => peekAt(partial, partialSize),
  leadersOf: leadersIn,
  leastAnswerBytes: (plan, partial) => peekAt(partial, (bytes) => leastAnswerBytes(plan, bytes)),
};
