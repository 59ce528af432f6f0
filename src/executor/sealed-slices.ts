/** What can be told of the partials that the threads seal. */

import { leadersIn, leadingOrder } from "../engine/finish/leaders.js";
import { leastAnswerBytes } from "../engine/partial/least-answer.js";
import { hasDetails, isSliceable, partialSize } from "../engine/partial/partial-size.js";
import type { PartialSlices } from "../ports/executor.js";

export const SEALED_SLICES: PartialSlices = {
  ...{ isSliceable, hasDetails, leadingOrder },
  ...{ sizeOf: partialSize, leadersOf: leadersIn, leastAnswerBytes },
};
