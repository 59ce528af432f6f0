/** Functions that inspect sealed partials. */

import {
  hasSideTables,
  isSliceable,
  minResultBytes,
  partialSize,
  topKCandidatesIn,
  topKOrder,
  wholeChecksumOf,
} from "../engine/front/partials.js";
import type { PartialSlices } from "../ports/executor.js";
import { peekAt } from "./stored-partials.js";

export const SEALED_SLICES: PartialSlices = {
  isSliceable,
  hasSideTables,
  topKOrder,
  checksumOf: wholeChecksumOf,
  sizeOf: (partial) => peekAt(partial, partialSize),
  topKCandidatesOf: topKCandidatesIn,
  minResultBytes: (plan, partial) => peekAt(partial, (bytes) => minResultBytes(plan, bytes)),
};
