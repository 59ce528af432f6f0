import { definedOnly } from "../../base/defined-only.js";
import { isTablePath } from "../../base/rotated-names.js";
import {
  actorOrigins,
  canonicalOrigins,
  columnExamples,
  type FormatSample,
  formatByName,
  resolveFormat,
  SAMPLED_LINES,
  sampleLines,
  shortName,
} from "../../engine/front/formats.js";
import { maskSample, sampleMaskOf } from "../../engine/front/masking.js";
import { withoutMasks } from "../../job/masks.js";
import type { Note } from "../../job/note.js";
import { FULLY_NOTED_SQL } from "../../planner/canonical-notes.js";
import { formatNotes } from "../../planner/format-notes.js";
import { readRange } from "../../sources/files/read-at.js";
import { type InputFile, inspectInputs } from "../../sources/local/inputs.js";
import { withReader } from "../../sources/reading/open-reader.js";
import { SAMPLE_BYTES, sampleOf } from "../../sources/reading/sample.js";
import { withComputedExamples } from "../computed-examples.js";
import { detectedZone } from "../detected-zone.js";
import { ownPseudonymKey } from "../pseudonym-key.js";
import type { DetectedFile } from "../query-client.js";
import { runLocalQuery } from "./local-query.js";

/** Detects each file's format from its sample, then scans the whole file once to count its lines. */
export async function detectFiles(files: readonly string[], given: string | undefined): Promise<DetectedFile[]> {
  const detected: DetectedFile[] = [];
  const mask = sampleMaskOf(given);
  const query = { sql: "SELECT count(*) FROM logs", ...definedOnly({ format: given }) };
  for (const input of await inspectInputs(files, { format: given, keepsDuplicates: true })) {
    const { table, formats, leftOut } = await runLocalQuery({ ...query, files: [input.path], inputs: [input] });
    const { lines, unparsed } = table.counters;
    const [format = input.format] = formats;
    const sample = maskSample(readSample(input), mask && { ...mask, key: ownPseudonymKey(given) }, format);
    const reason = resolveFormat(given, { ...sample, isTable: isTablePath(input.path) }).reason();
    const { columns, canonical } = await withComputedExamples(
      {
        columns: columnExamples(format, sampleLines(sample)),
        canonical: { ...canonicalOrigins(formatByName(format)), ...actorOrigins(formatByName(format)) },
      },
      // Standard input cannot be read again for the examples.
      { name: input.path, format, requested: input.head === undefined ? given : undefined },
      (sql) => runLocalQuery({ ...query, sql, files: [input.path], inputs: [input] }),
    );
    const parsed = lines - unparsed;
    const isMixed = formatByName(format).others !== undefined;
    const hasOtherSampleCounts = lines > 0 && (isMixed || lines > SAMPLED_LINES);
    const counts = { lines, parsed, leftOut, hasOtherSampleCounts };
    const notes = notesOf(input, format, given);
    const zone = detectedZone(format, input.zoneReason ?? "own", withoutMasks(given));
    detected.push({ file: input.path, zone, format: shortName(format), ...counts, reason, columns, canonical, notes });
  }
  return detected;
}

function notesOf(input: InputFile, format: string, given: string | undefined): readonly Note[] {
  const { path: name, isEmpty, doubts, hasInvalidUtf8 } = input;
  const state = {
    request: { sql: FULLY_NOTED_SQL, ...definedOnly({ format: given }) },
    formats: [format],
    filesByFrom: undefined,
    traitsOf: () => ({ name, isEmpty, doubts, hasUnlistedKeys: false }),
  };
  return formatNotes(state, { nameOf: () => name, hasInvalidUtf8: () => hasInvalidUtf8 });
}

/** Inputs do not keep their samples, which would take too much memory. */
function readSample(input: InputFile): FormatSample {
  const { head, size = 0, encoding, mtimeMs, isFullySampled: isWhole } = input;
  if (head !== undefined) return { bytes: head, isWhole, referenceMs: Date.now() };
  return withReader(input, (read) =>
    encoding === undefined
      ? sampleOf(read, size, mtimeMs)
      : { bytes: readRange(read, 0, SAMPLE_BYTES), isWhole, referenceMs: mtimeMs },
  );
}
