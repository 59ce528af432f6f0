/** A format that depends on a file, or on a choice among its variants, is proposed to detection by a detector. */

import type { Priority, SampleLines, Traits } from "./traits.js";
import type { Wrapper } from "./wrapper.js";

export type Detector =
  | {
      readonly priority: Priority;
      /** Returns format strings, best first. `isWrapped`: the lines are those inside a wrapper. */
      readonly formats: (sample: SampleLines, isWrapped: boolean) => readonly (string | undefined)[];
    }
  | {
      readonly priority: Priority;
      /** Returns wrappers. Detection then finds the format inside each. */
      readonly wrappers: (sample: SampleLines) => readonly Wrapper[];
    };

/** Returns the detector that proposes one format as its traits say, or none. */
export function detectorsFromTraits(
  { isGeneral, priority = isGeneral === true ? "general" : "specific", isCandidate }: Traits,
  formatString: (sample: SampleLines) => string,
): readonly Detector[] {
  if (priority === "none") return [];
  return [{ priority, formats: (sample) => (isCandidate?.(sample) === false ? [] : [formatString(sample)]) }];
}
