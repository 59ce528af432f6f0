import { definedOnly } from "../../base/defined-only.js";
import { isTablePath } from "../../base/rotated-names.js";
import {
  type FormatSample,
  formatByName,
  resolveFormat,
  SAMPLED_LINES,
  sampleLines,
  shortName,
} from "../../engine/front/formats.js";
import { maskSample, sampleMaskOf } from "../../engine/front/masking.js";
import { withoutMasks } from "../../job/masks.js";
import { type Note, noteOf } from "../../job/note.js";
import { FULLY_NOTED_SQL } from "../../planner/canonical-notes.js";
import { formatNotes } from "../../planner/format-notes.js";
import { fileAbove } from "../../sources/archives/member-patterns.js";
import { readRange } from "../../sources/files/read-at.js";
import { type InputFile, inspectInputs } from "../../sources/local/inputs.js";
import { InputError } from "../../sources/model/input-error.js";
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
  const { inputs, skipped } = await readableInputs(files, given);
  for (const input of inputs) {
    const { table, formats, leftOut } = await runLocalQuery({ ...query, files: [input.path], inputs: [input] });
    const { lines, unparsed } = table.counters;
    const [format = input.format] = formats;
    const sample = maskSample(readSample(input), mask && { ...mask, key: ownPseudonymKey(given) }, format);
    const reason = resolveFormat(given, { ...sample, isTable: isTablePath(input.path) }).reason();
    const { columns, canonical } = await withComputedExamples(
      sampleLines(sample),
      // Standard input cannot be read again for the examples.
      { name: input.path, format, requested: input.head === undefined ? given : undefined },
      (sql) => runLocalQuery({ ...query, sql, files: [input.path], inputs: [input] }),
    );
    const parsed = lines - unparsed;
    const isMixed = formatByName(format).others !== undefined;
    const hasOtherSampleCounts = lines > 0 && (isMixed || lines > SAMPLED_LINES);
    const counts = { lines, parsed, leftOut, hasOtherSampleCounts };
    const notes = [...(input === inputs[0] ? skipped : []), ...notesOf(input, format, given)];
    const zone = detectedZone(format, input.zoneReason ?? "own", withoutMasks(given));
    detected.push({ file: input.path, zone, format: shortName(format), ...counts, reason, columns, canonical, notes });
  }
  return detected;
}

/** An unsupported member of an archive only gets a note, so that the user can see which other members there are. */
async function readableInputs(
  files: readonly string[],
  format: string | undefined,
): Promise<{ readonly inputs: readonly InputFile[]; readonly skipped: readonly Note[] }> {
  const unsupported: InputError[] = [];
  const onUnreadable = (error: unknown, path: string): void => {
    if (!(error instanceof InputError && error.code === "unsupported" && fileAbove(path) !== undefined)) throw error;
    unsupported.push(error);
  };
  const inputs = await inspectInputs(files, { format, keepsDuplicates: true, onUnreadable });
  if (inputs.length === 0 && unsupported.length > 0) throw unsupported[0];
  return { inputs, skipped: unsupported.map(({ message, path }) => noteOf("file-unreadable", message, [path])) };
}

function notesOf(input: InputFile, format: string, given: string | undefined): readonly Note[] {
  const { path: name, isEmpty, doubts, hasInvalidUtf8 } = input;
  const request = { sql: FULLY_NOTED_SQL, ...definedOnly({ format: given }) };
  const state = {
    request,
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
