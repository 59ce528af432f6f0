/** Asks the detectors of definitions and of inference for candidates. */

import { groupBy } from "../../../base/group-by.js";
import { DEFINED_DETECTORS } from "../definitions/detectors.js";
import { INFERRING_DETECTORS } from "../inference/inferred-formats.js";
import type { Detector } from "../model/detector.js";
import type { Priority, SampleLines } from "../model/traits.js";
import type { Wrapper } from "../model/wrapper.js";

const DETECTORS: ReadonlyMap<Priority, readonly Detector[]> = groupBy(
  [...DEFINED_DETECTORS, ...INFERRING_DETECTORS],
  ({ priority }) => priority,
);

export interface Nesting {
  /** Whether the lines are those inside a wrapper. */
  readonly isWrapped: boolean;
  /** Returns the format string for a wrapper and the format inside it. Without this, no wrapper is proposed. */
  readonly wrap?: (wrapper: Wrapper) => string | undefined;
}

/** Lazily yields the format strings that are proposed with these priorities, in their order. */
export function* proposals(
  priorities: readonly Priority[],
  sample: SampleLines,
  { isWrapped, wrap }: Nesting = { isWrapped: false },
): Generator<string, undefined> {
  for (const priority of priorities) {
    for (const detector of DETECTORS.get(priority) ?? []) {
      if ("formats" in detector) {
        for (const format of detector.formats(sample, isWrapped)) if (format !== undefined) yield format;
      } else if (wrap !== undefined) {
        for (const wrapper of detector.wrappers(sample)) {
          const format = wrap(wrapper);
          if (format !== undefined) yield format;
        }
      }
    }
  }
}
