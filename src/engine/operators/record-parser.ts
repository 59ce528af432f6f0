/** Fills the columns of a batch: from the log's main format, from those of its foreign records, and by the rules for crashes. */

import { lazy } from "../../base/lazy.js";
import { noFailures, type Step } from "../batches/step.js";
import { canonicalValue, withCanonicalFields } from "../formats/canonical/canonical-fields.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS } from "../kernels/layout.js";
import type { MapPlan } from "../plan.js";
import { crashLevelStep } from "./crash-levels.js";
import { CrashTimes } from "./crash-times.js";
import { detailFormats, type MainParser, rejectedFormats, timedFormats } from "./foreign-formats.js";
import { type ForeignList, ForeignRecords } from "./foreign-records.js";
import { clearUnparsedStep } from "./keep-unparsed.js";
import { withSampleChecks } from "./sample-checks.js";
import { SavedRows } from "./saved-rows.js";

export interface Parser extends MainParser {
  /** The marks of ignored lines, which the main format sets. */
  readonly ignored: Address;
  /** Called for a batch with rows of a format that no sample had, while `live` marks those. */
  onStrays(rows: number): void;
}

/** Returns the step that parses a batch, and the part of it that gives crashes a time, if the plan needs that. */
export function recordParser(
  parser: Parser,
  plan: MapPlan,
): { readonly parse: Step; readonly crashTimes?: CrashTimes } {
  const { batch, format, fields } = parser;
  const unparsed = lazy(() => new SavedRows(batch));
  const crashTimes = CrashTimes.of(batch, format, fields, unparsed);
  const fillLevels = crashLevelStep(batch, format, fields, unparsed);
  const details = detailFormats(parser);
  const addDetails = details && detailsStep(parser, details, unparsed());
  const rejected = rejectedFormats(parser, plan, crashTimes);
  const addRows = rejected && lazy(() => rowsStep(parser, rejected(), unparsed()));
  const parseChecked = withSampleChecks(batch, withCanonicalFields(format), fields, (rows, failures) => {
    const unparsedBefore = failures.unparsed;
    fields.run(rows, failures);
    addDetails?.(rows, failures);
    if (failures.unparsed > unparsedBefore) addRows?.()(rows, failures);
  });
  if ((addDetails ?? addRows ?? crashTimes ?? fillLevels) === undefined) return { parse: parseChecked };
  const parse: Step = (rows, failures) => {
    unparsed().save(rows);
    parseChecked(rows, failures);
    crashTimes?.fill(rows);
    fillLevels?.(rows);
  };
  return { parse, ...(crashTimes && { crashTimes }) };
}

/** Lets other formats supply the canonical columns of the live rows. */
function detailsStep({ batch, format, fields }: Parser, list: ForeignList, unparsed: SavedRows): Step {
  const { call, memory } = batch.kernels;
  const foreign = new ForeignRecords(batch, format, list, unparsed);
  const pending = memory.allocate(BATCH_ROWS).address;
  const parsed = new SavedRows(batch);
  const within = format.others?.within;
  const [ownLevel, level] = [within && fields.find(within.level), fields.find(canonicalValue("_level"))];
  return (rows, failures) => {
    parsed.save(rows);
    call.copyMemory(pending, batch.live, rows);
    foreign.take(pending, rows, failures);
    parsed.restore(rows);
    if (ownLevel !== undefined && level !== undefined)
      call.copyLiveValues(ownLevel.vector, batch.live, level.vector, rows);
  };
}

/** Makes rows of the records that the main format has rejected, and that another format accepts. */
function rowsStep({ batch, format, fields, ignored, onStrays }: Parser, list: ForeignList, unparsed: SavedRows): Step {
  const { call, memory } = batch.kernels;
  const { live } = batch;
  const foreign = new ForeignRecords(batch, format, list, unparsed);
  const pending = memory.allocate(BATCH_ROWS).address;
  const clearUnparsed = clearUnparsedStep(batch, fields.parsedColumns);
  const parsed = new SavedRows(batch);
  return (rows, failures) => {
    parsed.save(rows);
    call.copyMemory(pending, live, rows);
    call.invertLive(pending, ignored, rows);
    clearUnparsed(rows);
    const takenLines = foreign.take(pending, rows, failures);
    parsed.restore(rows);
    failures.unparsed -= takenLines;
    call.copyMemory(live, foreign.unsampled, rows);
    if (batch.hasLiveRow(rows)) onStrays(rows);
    call.copyMemory(live, pending, rows);
    call.invertLive(live, ignored, rows);
  };
}

/**
 * Returns a step for `FROM records()` that gives values to the lines of `timedFormats`. It is called while `live` marks the rows that
 * have parsed, and leaves those lines live instead.
 */
export function timedLinesStep(parser: MainParser): (rows: number) => void {
  const { batch, format } = parser;
  const { call } = batch.kernels;
  const [pending = 0, noneIgnored = 0] = [0, 1].map(() => batch.storeBytes(new Uint8Array(BATCH_ROWS)));
  const saved = new SavedRows(batch);
  const foreign = new ForeignRecords(batch, format, timedFormats(parser), saved);
  return (rows) => {
    saved.save(rows);
    call.copyMemory(pending, batch.live, rows);
    call.invertLive(pending, noneIgnored, rows);
    foreign.take(pending, rows, noFailures());
    call.copyMemory(batch.live, foreign.unsampled, rows);
  };
}
