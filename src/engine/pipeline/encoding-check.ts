/** Looks for text in another encoding than UTF-8 after the sample of a file. It sees the lines that the prefilter rejects too. */

import { CONTRADICTIONS } from "../../job/contradictions.js";
import { mergeFindings } from "../../job/findings.js";
import type { ScanFailures } from "../batches/step.js";
import { findOtherEncoding } from "../formats/doubts/other-encoding.js";
import type { LineEvents } from "../formats/steps/line-splitter.js";
import { SMALL_FILE_BYTES } from "../operators/small-files.js";
import { BatchProgram } from "./batch-program.js";
import type { SegmentedProgram } from "./segmented-program.js";

/** `filePosition` is the position of offset 0. Returns undefined unless the program needs the check. */
export function encodingCheck(
  program: BatchProgram | SegmentedProgram,
  filePosition: bigint,
  failures: ScanFailures,
): LineEvents["onText"] {
  if (!(program instanceof BatchProgram && program.checksEncoding)) return undefined;
  let isFound = false;
  return (text, offset) => {
    // Small files can be read together without this check, and their sample has all of their text.
    const start = isFound ? undefined : findOtherEncoding(text, SMALL_FILE_BYTES - offset);
    if (start === undefined) return;
    isFound = true;
    const position = program.isLimitedByPosition ? Number(filePosition + BigInt(offset + start)) : 0;
    failures.findings = mergeFindings(failures.findings, [{ ...CONTRADICTIONS.encoding, position }]);
  };
}
