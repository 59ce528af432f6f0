import { definedOnly } from "../../base/defined-only.js";
import { sampleLines } from "../../engine/formats/detect-format.js";
import { fieldExamples } from "../../engine/formats/field-examples.js";
import { formatByName, shortName } from "../../engine/formats/formats.js";
import { inspectInputs } from "../../sources/local/inputs.js";
import type { DetectedFile } from "../query-client.js";
import { runLocalQuery } from "./local-query.js";

/** Detects each file's format from its sample, then scans the whole file once to count its lines. */
export async function detectFiles(files: readonly string[], given: string | undefined): Promise<DetectedFile[]> {
  const detected: DetectedFile[] = [];
  const query = { sql: "SELECT count(*) FROM logs", ...definedOnly({ format: given }) };
  for (const input of await inspectInputs(files, { keepsDuplicates: true })) {
    const { table, formatAt, leftOut } = await runLocalQuery({ ...query, files: [input.path], inputs: [input] });
    const { lines, unparsed } = table.counters;
    const { format, reason } = formatAt(0);
    const sample = { bytes: input.sample, isWhole: input.isSampleWhole, referenceMs: input.mtimeMs };
    const columns = fieldExamples(formatByName(format), sampleLines(sample));
    const parsed = lines - unparsed;
    detected.push({ file: input.path, format: shortName(format), lines, parsed, reason, columns, leftOut });
  }
  return detected;
}
