/** Runs the computed fields of a formats file on its sample lines, with the same plans and kernels as a query. */

import { type FieldSet, resolveFormat, withFieldSets } from "../../engine/front/formats.js";
import { parseSearch } from "../../engine/front/search.js";
import type { Value } from "../../job/result.js";
import { ChunkScanner } from "../../tail/chunk-scanner.js";

/**
 * Returns the values of `columns` for each line, or undefined for a line that continues a record. `requested` is a value of
 * `--format`. Throws a QueryError for a mistake in a definition.
 */
export function sampleValues(
  requested: string,
  set: FieldSet,
  lines: readonly Buffer[],
  columns: readonly string[],
): readonly (readonly Value[] | undefined)[] {
  const bytes = Buffer.concat(lines.flatMap((line) => [line, Buffer.from("\n")]));
  const format = withFieldSets(requested, [{ ...set, isTested: false, ...(set.files && { files: ["*"] }) }]);
  const scanner = new ChunkScanner(parseSearch(""), format, columns, { hasAllColumns: true });
  scanner.useFormat(resolveFormat(requested, { bytes, isWhole: true, referenceMs: Date.now() }).format);
  const records = scanner.match({ bytes, offset: 0, file: "sample", node: null });
  let end = 0;
  return lines.map(({ length }) => {
    const start = end;
    end += length + 1;
    return records.find(({ offset }) => offset === start)?.values;
  });
}
