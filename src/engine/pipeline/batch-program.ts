/**
 * Map plans compiled for one format. It parses lines into columns and aggregates them. JavaScript only sequences kernel
 * calls.
 */

import { assert } from "../../base/assert.js";
import { lazy } from "../../base/lazy.js";
import { mergeDropped } from "../../job/dropped-values.js";
import type { FilePod } from "../../job/pods.js";
import type { Batch, Column } from "../batches/batch.js";
import type { ScanFailures, Step } from "../batches/step.js";
import { RECORD_TIME, withCanonicalFields } from "../formats/canonical/canonical-fields.js";
import { exceptionFieldsOf } from "../formats/canonical/exception-columns.js";
import { fieldOf } from "../formats/definitions/formats.js";
import { skipsNuls, splitsAtNuls } from "../formats/lines/nul-runs.js";
import { type RecordRule, recordRule } from "../formats/lines/record-rule.js";
import { recordReachOf } from "../formats/lines/record-shapes.js";
import type { Format } from "../formats/model/format.js";
import { uncolorStep } from "../formats/steps/cleanup-steps.js";
import { FieldColumns } from "../formats/steps/field-columns.js";
import { csvRuleOf, type RowKind } from "../formats/steps/line-splitter.js";
import { runBetweenNuls } from "../formats/steps/nul-parts.js";
import { storeNeedles } from "../formats/steps/stored-needles.js";
import { TextJoiner } from "../formats/steps/text-joiner.js";
import { collectFindings } from "../formats/steps/type-checks.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS } from "../kernels/layout.js";
import { ArrivalTimes } from "../operators/arrival-times.js";
import type { CrashEvidence, CrashTimes, ScannedText } from "../operators/crash-times.js";
import { fieldsOf } from "../operators/dictionaries/string-uses.js";
import { expressionText } from "../operators/expression-text.js";
import { FirstUnparsed, type UnparsedLine } from "../operators/first-unparsed.js";
import { fillsTimedLines, foreignFieldsOf, type MainParser, takesTimedRows } from "../operators/foreign-formats.js";
import { InheritedTimes } from "../operators/inherited-times.js";
import { keepUnparsedStep } from "../operators/keep-unparsed.js";
import { prefilterOf } from "../operators/line-prefilter.js";
import { NearMissCounter } from "../operators/near-miss-counter.js";
import { nearMissRules } from "../operators/plan-near-misses.js";
import { fieldsRead } from "../operators/plan-steps.js";
import { recordParser, timedLinesStep } from "../operators/record-parser.js";
import { hasNonAsciiText } from "../operators/sample-checks.js";
import { UnlistedKeys } from "../operators/unlisted-keys.js";
import { ZoneMapBuilder } from "../operators/zone-map-builder.js";
import { type Expression, inputOrderLimit, type MapPlan, POSITION_FILE_BYTES } from "../plan.js";
import type { ScannedFile } from "../plan-ranges.js";
import { timeFieldOf, timeLimitsOf } from "../plan-time.js";
import type { PlanGroups } from "./plan-groups.js";
import { SampledRows, sampleConditionOf } from "./sampled-rows.js";
import { groupingForFormat, SharedSteps } from "./shared-steps.js";

/** A program with many columns takes fewer rows per batch, so that its columns use about as much memory as 64 full ones. */
const MAX_BATCH_VALUES = 64 * BATCH_ROWS;
const MIN_BATCH_ROWS = BATCH_ROWS / 4;

/** What a program was compiled from, and the columns that its operators read. */
interface ProgramParts {
  readonly plans: readonly MapPlan[];
  readonly format: Format;
  readonly names: readonly string[];
  readonly fields: FieldColumns;
  readonly positions: readonly Column[];
}

const findsKeys = (groupings: readonly PlanGroups[]): boolean => groupings.some(({ plan }) => plan.findsKeys);

/** Separates the plans that read one sample from the others. `names` are the fields that the first parse needs. */
function splitAtSample(given: readonly PlanGroups[], format: Format, isOfSample: boolean) {
  const all = given.map((grouping) => groupingForFormat(grouping, format));
  const conditions = all.map(({ plan }) => (isOfSample || format.timedLines ? undefined : sampleConditionOf(plan)));
  const condition = conditions.find((one) => one !== undefined);
  const texts = conditions.map((one) => one && expressionText(one));
  const isSampled = (_: unknown, index: number): boolean =>
    condition !== undefined && texts[index] === expressionText(condition);
  const groupings = all.filter((one, index) => !isSampled(one, index));
  const namesOf = (some: typeof all): string[] => some.flatMap(({ plan, schema }) => [...fieldsRead(plan, schema)]);
  const names = new Set([...namesOf(groupings), ...(condition ? fieldsOf(condition).map(({ name }) => name) : [])]);
  return { groupings, names, allNames: new Set(namesOf(all)), condition, sampled: given.filter(isSampled) };
}

export class BatchProgram {
  readonly parts: ProgramParts;
  /** While this is set, it runs the parser, in order to store its output. `parse` returns whether the batch has stray records. */
  recorder: { record(parse: () => boolean, rows: number, failures: ScanFailures): void } | undefined;
  readonly #batch: Batch;
  readonly #fields: FieldColumns;
  /** One byte per line, set to 1 for ignored lines such as comments and headers. */
  readonly #ignored: Address;
  readonly #selectsUnparsed: boolean;
  /** Set if the plan also reads the records that do not parse. */
  readonly #keepUnparsed: Step | undefined;
  /** Fills the field columns. */
  readonly #parse: Step;
  readonly #uncolor: ((rows: number) => void) | undefined;
  readonly #firstUnparsed: FirstUnparsed;
  readonly #format: string;
  readonly #skipsNuls: boolean;
  readonly #splitsAtNuls: boolean;
  readonly #steps: SharedSteps;
  /**
   * The first unparsed line, numbered within its batch. Stays undefined if the plan queries the unparsed lines
   * themselves.
   */
  unparsed: UnparsedLine | undefined;
  /** Undefined unless the scan reads the time of every row. */
  readonly zoneMap: ZoneMapBuilder | undefined;
  /** Undefined unless records inherit their time, and the scan reads it. */
  readonly inheritedTimes: InheritedTimes | undefined;
  /** Undefined unless crashes get the time of the preceding record, and the scan reads it. */
  readonly #crashTimes: CrashTimes | undefined;
  readonly #arrivalTimes: ArrivalTimes | undefined;
  /** Set if some plans read a sample. `program` runs those, and this one parses only what the others need. */
  readonly sample: { readonly rows: SampledRows; readonly program: BatchProgram } | undefined;
  readonly readsBack: boolean;
  /** The prefilter's `NeedleSet` (assembly/needles.ts), or undefined if there is none. */
  readonly needle: Address | undefined;
  /** Undefined if every line is its own record. */
  readonly records: RecordRule | undefined;
  readonly csv: RowKind["csv"];
  readonly elements: RowKind["elements"];
  readonly batchRows: number;
  readonly joiner: RowKind["joiner"];
  /**
   * Whether a batch may mix lines from several files of one node. Requires single-line records and a plan that reads
   * neither file names nor positions.
   */
  readonly canMixFiles: boolean;
  /** Where the current file starts in its bundle. Positions include it, and `_offset` does not. */
  fileStart = 0n;
  /** Whether the result is the first rows in input order, so that findings need their positions. */
  readonly isLimitedByPosition: boolean;

  /** Whether lines that do not parse can have values. See `fillsTimedLines`. */
  readonly readsStrays: boolean;
  /** Whether such lines count as parsed. */
  readonly takesTimedRows: boolean;
  /** Whether the plan reads the exceptions of lines that do not parse. */
  readonly readsUnparsedTraces: boolean;

  /** The number of batches in which the rules for unusual records have made a row. */
  #strayBatches = 0;

  /** Undefined unless the first plan counts near misses, and can have some. */
  readonly nearMisses: NearMissCounter | undefined;

  /** Whether the scan looks for text in another encoding. It cannot if zone maps may skip some, which must not change its findings. */
  readonly checksEncoding: boolean;

  /** Throws a `PlanError` if the kernels cannot compute a plan. */
  constructor(batch: Batch, given: readonly PlanGroups[], format: Format, isOfSample = false) {
    const [first] = given;
    assert(first !== undefined, "there is a plan");
    const { plan } = first;
    const { groupings, names, allNames, condition, sampled } = splitAtSample(given, format, isOfSample);
    const isWhole = condition === undefined && !isOfSample;
    this.#batch = batch;
    this.batchRows = Math.max(MIN_BATCH_ROWS, Math.min(BATCH_ROWS, Math.floor(MAX_BATCH_VALUES / allNames.size)));
    this.records =
      format.startShapes && recordRule(batch.kernels, format.startShapes, recordReachOf(format.startShapes));
    const readsTraces = exceptionFieldsOf(withCanonicalFields(format), allNames).length > 0;
    const join = format.joins ?? (readsTraces ? format.traceJoin : undefined);
    this.joiner = join && new TextJoiner(batch, join);
    this.elements = format.elements;
    this.csv = csvRuleOf(format);
    this.#format = format.name;
    this.#uncolor = uncolorStep(batch, format);
    this.#skipsNuls = skipsNuls(format);
    this.#splitsAtNuls = splitsAtNuls(format);
    this.#selectsUnparsed = plan.ofUnparsed === true;
    this.#ignored = batch.kernels.memory.allocate(BATCH_ROWS).address;
    this.readsStrays = fillsTimedLines(format, plan, names);
    this.takesTimedRows = takesTimedRows(format, plan);
    this.readsUnparsedTraces = plan.withUnparsed === true && readsTraces;
    const rules = plan.countsNearMisses === true ? nearMissRules(groupings[0]?.plan ?? plan, [format]) : [];
    const texts = [
      ...(rules.some(({ cause }) => cause === "unparsed") ? ["_raw"] : []),
      ...(rules.some(({ cause }) => cause === "repeated") ? ["message"] : []),
      ...foreignFieldsOf(format, plan, names),
    ];
    const unlistedKeys = findsKeys(given) ? UnlistedKeys.of(batch, format) : undefined;
    this.#fields = new FieldColumns(batch, format, new Set([...names, ...texts]), {
      ignored: this.#ignored,
      unlistedKeys,
    });
    this.nearMisses = rules.length === 0 ? undefined : new NearMissCounter(batch, this.#fields, rules);
    const parser = { batch, format, fields: this.#fields, names };
    const onStrays = (rows: number): void => {
      this.#strayBatches += 1;
      this.nearMisses?.markForeign(rows);
    };
    const adaptive = recordParser({ ...parser, ignored: this.#ignored, onStrays }, plan);
    this.sample = condition && this.#sampleOf(condition, sampled, format);
    this.#crashTimes = adaptive.crashTimes;
    this.#arrivalTimes = ArrivalTimes.of(batch, this.#fields, this.#ignored);
    this.readsBack = adaptive.crashTimes !== undefined || this.sample?.program.readsBack === true;
    this.#parse = this.#recorded(adaptive.parse);
    const times = format.timedLines && this.#fields.find(RECORD_TIME);
    this.inheritedTimes = times && new InheritedTimes(batch, format, times);
    const needles = given.length > 1 || !isWhole || times !== undefined ? undefined : prefilterOf(plan, format);
    this.needle = needles && storeNeedles(batch, needles);
    this.#firstUnparsed = new FirstUnparsed(batch, this.#ignored, this.#fields.raw);
    this.isLimitedByPosition = inputOrderLimit(plan) !== undefined;
    const time = timeFieldOf(names);
    // A zone map is stored for the fields of the whole scan, but the side of a join reads only its own.
    const readsTimes =
      plan.input?.files === undefined &&
      names.has(time) &&
      (time === RECORD_TIME ? this.#fields.find(time) : fieldOf(withCanonicalFields(format), time))?.type ===
        "timestamp";
    this.zoneMap =
      readsTimes && isWhole && this.needle === undefined && !this.#selectsUnparsed
        ? new ZoneMapBuilder(batch, this.#fields.column(time, "timestamp"))
        : undefined;
    this.#steps = new SharedSteps(batch, groupings, this.#fields);
    const plans = [...groupings.map((grouping) => grouping.plan), ...(this.sample?.program.parts.plans ?? [])];
    this.checksEncoding =
      format.cleanup?.includes("windows-1252") !== true &&
      plans.some(hasNonAsciiText) &&
      plans.some((one) => timeLimitsOf(one) === undefined);
    this.parts = { plans, format, names: [...names], fields: this.#fields, positions: this.#steps.positions };
    this.#keepUnparsed = plan.withUnparsed === true ? this.#keepUnparsedStep(parser) : undefined;
    const readsPositions = this.#fields.offset !== undefined || this.#steps.positions.length > 0;
    this.canMixFiles = !this.#hasRecords && !this.#fields.readsFile && !readsPositions && times === undefined;
  }

  /** Whether a record may span several lines outside a crash. */
  get #hasRecords(): boolean {
    const joining = this.records?.crashes?.isLinewise === true ? undefined : this.records;
    return (joining ?? this.joiner ?? this.csv ?? this.elements) !== undefined;
  }

  #sampleOf(condition: Expression, sampled: readonly PlanGroups[], format: Format): BatchProgram["sample"] {
    const rows = new SampledRows(this.#batch, this.#fields, condition);
    return { rows, program: new BatchProgram(this.#batch, sampled, format, true) };
  }

  #keepUnparsedStep(parser: MainParser): Step {
    const readStrays = lazy(() => timedLinesStep(parser));
    return keepUnparsedStep(this.#batch, this.#fields.parsedColumns, (rows) => {
      this.nearMisses?.markParsed(rows, this.#ignored);
      if (!this.readsStrays) return;
      readStrays()(rows);
      this.nearMisses?.markStrays(rows);
    });
  }

  /** Returns a step that runs `parse`, through the recorder while there is one. */
  #recorded(parse: Step): Step {
    return (rows, failures) => {
      if (this.recorder === undefined) return parse(rows, failures);
      const before = this.#strayBatches;
      const findsStrays = (): boolean => {
        parse(rows, failures);
        return this.#strayBatches > before;
      };
      this.recorder.record(findsStrays, rows, failures);
    };
  }

  /** Sets the `_file`, `_node`, `_zone` and pod fields for subsequent batches. */
  setOrigin(fileName: string, nodeName: string | null, nodeZone?: string, pod?: FilePod): void {
    this.#fields.setOrigin(fileName, nodeName, nodeZone, pod);
    this.#steps.setOrigin(fileName, nodeName);
    this.sample?.program.setOrigin(fileName, nodeName, nodeZone, pod);
  }

  /** Call it before each range. It supplies what dates the records without a timestamp. */
  beginUndated(text: ScannedText, file: CrashEvidence & Pick<ScannedFile, "arrivals">): void {
    this.#crashTimes?.begin(text, file);
    if (this.#arrivalTimes !== undefined) this.#arrivalTimes.arrivals = file.arrivals ?? [];
    this.sample?.program.beginUndated(text, file);
  }

  beforeDiscard(line: Address): void {
    this.#crashTimes?.timeBefore(line);
    this.sample?.program.beforeDiscard(line);
  }

  /**
   * Aggregates the first `rows` lines of the batch, and returns the number that passed the filter. `origin` is the
   * position that corresponds to address 0. The flags describe the rows, and only save work.
   */
  run(rows: number, failures: ScanFailures, origin: bigint, mayHaveNuls = true, areObjects = false): number {
    if (!areObjects) this.#uncolor?.(rows);
    if (!mayHaveNuls || !this.#splitsAtNuls) return this.#runPart(rows, failures, origin, 0, mayHaveNuls);
    return runBetweenNuls(this.#batch, rows, (count, before) => this.#runPart(count, failures, origin, before, true));
  }

  #runPart(rows: number, failures: ScanFailures, origin: bigint, linesBefore: number, mayHaveNuls: boolean): number {
    const { kernels, lines, live } = this.#batch;
    const { call } = kernels;
    const { positions } = this.#steps;
    for (const position of positions) call.positionLines(lines, rows, origin, position.vector);
    const { offset } = this.#fields;
    if (offset !== undefined && rows > 0) {
      const first = BigInt(kernels.memory.view.getUint32(lines, true));
      call.positionLines(
        lines,
        rows,
        ((origin - this.fileStart + first) % BigInt(POSITION_FILE_BYTES)) - first,
        offset.vector,
      );
    }
    const { malformedFields: malformedBefore, dropped: droppedBefore } = failures;
    failures.dropped = [];
    this.inheritedTimes?.saveLines(rows);
    this.#arrivalTimes?.saveLines(rows, origin - this.fileStart);
    this.sample?.rows.save(rows);
    if (mayHaveNuls && this.#skipsNuls) call.skipNuls(lines, rows);
    this.#tokenize(rows, failures, origin, linesBefore);
    this.inheritedTimes?.fill(rows, origin);
    this.#collectFindings(failures);
    this.zoneMap?.addFailures(failures.malformedFields - malformedBefore, failures.dropped);
    failures.dropped = mergeDropped(droppedBefore, failures.dropped);
    if (this.#selectsUnparsed) call.invertLive(live, this.#ignored, rows);
    if (this.sample === undefined) return this.runParsed(rows, failures);
    const { rows: chosen, program } = this.sample;
    const areAllSampled = program.parts.plans.length === this.parts.plans.length;
    // The second parse counts the failures of the rows that it keeps.
    if (areAllSampled) [failures.malformedFields, failures.dropped] = [malformedBefore, droppedBefore];
    chosen.choose(rows);
    const matched = this.runParsed(rows, failures);
    const count = chosen.keepChosen(rows);
    program.fileStart = this.fileStart;
    const sampled = count === 0 ? 0 : program.#runPart(count, failures, origin, linesBefore, mayHaveNuls);
    return areAllSampled ? sampled : matched;
  }

  /** Call it before stored columns fill a batch. They replace only text that has no ignored lines, if the plan tests for those. */
  clearIgnored(): void {
    this.#batch.kernels.memory.bytes.fill(0, this.#ignored, this.#ignored + BATCH_ROWS);
  }

  /** Like {@link run}, for a batch whose columns and `live` are already filled. */
  runParsed(rows: number, failures: ScanFailures): number {
    this.zoneMap?.add(rows);
    // Time summaries serve other queries too, so they must not see arrivals.
    this.#arrivalTimes?.fill(rows, this.#crashTimes?.undatedRows ?? []);
    this.nearMisses?.count(rows, failures);
    const matched = this.#steps.run(rows, failures);
    if (this.#fields.unlistedKeys !== undefined) this.#collectFindings(failures);
    return matched;
  }

  #collectFindings(failures: ScanFailures): void {
    if (failures.mismatches.length === 0) return;
    collectFindings(this.#batch.kernels, failures, this.isLimitedByPosition ? this.#steps.positions[0] : undefined);
  }

  /** Fills the field columns, and captures the first unparsed line unless one is already known. */
  #tokenize(rows: number, failures: ScanFailures, origin: bigint, linesBefore: number): void {
    this.#batch.kernels.memory.bytes.fill(0, this.#ignored, this.#ignored + rows);
    if (this.unparsed !== undefined || this.#keepUnparsed !== undefined) {
      this.#parse(rows, failures);
      this.#keepUnparsed?.(rows, failures);
      return;
    }
    const unparsedBefore = failures.unparsed;
    this.#firstUnparsed.begin(rows, this.joiner !== undefined);
    this.#parse(rows, failures);
    if (this.#selectsUnparsed || failures.unparsed === unparsedBefore) return;
    const found = this.#firstUnparsed.find(rows);
    if (found === undefined) return;
    const { start, line, text } = found;
    this.unparsed = { position: origin + BigInt(start), line: linesBefore + line, format: this.#format, text };
  }
}
