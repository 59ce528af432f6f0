/**
 * A crash leaves NUL bytes in a log, often after a partial line, and the next record follows them. `findNulRun` in
 * assembly/ignored-lines.ts separates the two, and `skipNuls` skips the bytes. A line that has only NUL bytes counts as unparsed.
 */

import type { Format } from "../model/format.js";

export { MAX_PARTIAL_BYTES } from "../../kernels/kernel-constants.js";

/** Text without fields is read byte for byte, and wrapped lines are parsed before they become records. */
export const skipsNuls = ({ required, optional, joins }: Format): boolean =>
  required.length + optional.length > 0 && joins === undefined;

export const splitsAtNuls = (format: Format): boolean =>
  skipsNuls(format) && format.required[0]?.kind !== "csv" && format.elements === undefined;
