/**
 * The scan operator: parses the lines of a batch into columns for the fields that a plan needs. The format's required
 * prefix always runs in full, because it determines whether a line parses. The optional rest runs only as far as
 * needed.
 */

import { type FilePod, isPodField, podValue } from "../../../job/pods.js";
import type { Batch, Column } from "../../batches/batch.js";
import type { ScanFailures, Step } from "../../batches/step.js";
import type { Address } from "../../kernels/kernel-exports.js";
import type { ValueType } from "../../plan.js";
import { inLogZone, logZoneName } from "../../time/log-zone.js";
import { RECORD_OFFSET, RECORD_TIME, RECORD_ZONE, withCanonicalFields } from "../canonical/canonical-fields.js";
import { exceptionFieldsOf } from "../canonical/exception-columns.js";
import { readsSingleQuotes, recordOperationOf } from "../canonical/sampled-keys.js";
import { unreadZoneKeysOf } from "../canonical/zone-keys.js";
import { CUSTOM_FORMAT } from "../model/computed-fields.js";
import { isRequired, neededNames, neededOptional, outputsOf } from "../model/field-dependencies.js";
import { customNameOf } from "../model/field-set-prefix.js";
import { type Format, mayBeEmpty } from "../model/format.js";
import { IGNORED_LINE, keysOf, normalizedName, RECORD_TEXT } from "../model/pick.js";
import { resolveField } from "../model/synonyms.js";
import { cleanColumn, cleanLinesStep } from "./cleanup-steps.js";
import { derivationStep, requireStep } from "./derivation-steps.js";
import { FieldContext, type KeySlot, type KeyWatcher } from "./field-context.js";
import { type FusedOperation, fuseOperations } from "./fused-operations.js";
import { emptyStep, operationSteps } from "./operation-steps.js";
import { optionalStep } from "./optional-step.js";
import { type StoredZone, storeZone } from "./stored-zone.js";

export interface FieldOptions {
  /** Receives one byte per line, to mark the ignored lines. */
  readonly ignored?: Address;
  /** See `MapPlan.findsKeys`. */
  readonly unlistedKeys?: KeyWatcher | undefined;
  /** Set outside a scan. A changed directive is then no error, and the canonical columns are added only if `names` has one. */
  readonly isSingleRecord?: boolean;
  /** If set, all optional operations run, and this is called before each. Those that no field needs count no failures. */
  readonly beforeOptional?: (operation: FusedOperation) => void;
}

function formatForRecord(base: Format, names: ReadonlySet<string>): Format {
  const isOwn = (name: string): boolean => base.fields.some((field) => field.name === name);
  const format = [...names].every(isOwn) ? base : withCanonicalFields(base);
  const required = format.required.filter(({ kind }) => kind !== "same-directive");
  return required.length === format.required.length ? format : { ...format, required };
}

export class FieldColumns {
  readonly #batch: Batch;
  readonly format: Format;
  readonly #context: FieldContext;
  readonly #steps: Step[] = [];
  readonly #file: Column;
  readonly #node: Column;
  readonly #nodeZone: Column;
  readonly #podFields: readonly string[];
  /** Spans of the raw lines, if the plan reads `_raw` or the format parses nested values. Otherwise 0. */
  readonly raw: Address;
  readonly #zone: StoredZone | undefined;
  #origin = "";
  readonly #readsOrigin: boolean;
  /** Whether the plan reads `_file` or a pod field, which are constant within a batch. */
  readonly readsFile: boolean;
  /** The byte offset of each row, if the plan reads it. The caller must fill it. */
  readonly offset: Column | undefined;
  readonly unlistedKeys: KeyWatcher | undefined;

  /** `names` are the fields that the plan reads; those that the format lacks are NULL. */
  constructor(batch: Batch, base: Format, names: ReadonlySet<string>, options: FieldOptions = {}) {
    const { ignored = 0, unlistedKeys, isSingleRecord = false, beforeOptional } = options;
    const format = isSingleRecord ? formatForRecord(base, names) : withCanonicalFields(base);
    this.#batch = batch;
    this.format = format;
    this.#file = batch.constant("string", null);
    this.#node = batch.constant("string", null);
    this.#nodeZone = batch.constant("string", null);
    const resolved = new Set([...names].map(this.#resolveName));
    this.#podFields = [...names].filter(isPodField);
    this.readsFile = resolved.has("_file") || this.#podFields.length > 0;
    const needed = neededNames(format, resolved);
    this.#readsOrigin = this.readsFile || resolved.has("_node") || needed.has(RECORD_ZONE);
    const picks = format.derivations.flatMap((step) =>
      step.kind === "pick" && needed.has(step.field) ? step.sources : [],
    );
    const keys = new Set([...picks.flatMap(keysOf), ...(needed.has(RECORD_TIME) ? unreadZoneKeysOf(format) : [])]);
    this.unlistedKeys = unlistedKeys;
    const picked = {
      operation: recordOperationOf(format),
      keys,
      spelled: new Set(picks.flatMap((one) => ("key" in one && one.inAnySpelling ? normalizedName(one.key) : []))),
      isMixed: format.others?.columns.test("_time") === true || format.timedLines !== undefined,
      readsSingleQuotes: readsSingleQuotes(format),
      unlisted: this.unlistedKeys,
    };
    this.#context = new FieldContext(batch, needed, ignored, picked);
    this.offset = needed.has(RECORD_OFFSET) ? this.#context.newColumn(RECORD_OFFSET, "i64") : undefined;
    this.#context.columns.set("_file", this.#file);
    this.#context.columns.set("_node", this.#node);
    this.#context.columns.set(RECORD_ZONE, this.#nodeZone);
    if (names.has(IGNORED_LINE) && ignored !== 0)
      this.#context.columns.set(IGNORED_LINE, batch.newColumnOver("bool", ignored));
    if (names.has(CUSTOM_FORMAT))
      this.#context.columns.set(CUSTOM_FORMAT, batch.constant("string", encoder.encode(customNameOf(format.name))));
    for (const name of this.#podFields) this.#context.columns.set(name, batch.constant("string", null));
    const isNested = format.required.some(({ kind }) => kind === "enter");
    this.raw = isNested || format.cleanup !== undefined || names.has("_raw") ? this.#addRaw() : 0;
    this.#zone = format.zone && storeZone(batch, format.zone.rules);
    this.#addCleanup(names.has("_raw"));
    if (needed.has(RECORD_TEXT) && !isNested) this.#addText(RECORD_TEXT, format.startShapes !== undefined);
    const lateSteps = this.#addRequired();
    this.#steps.push((rows) => batch.kernels.call.markParsed(batch.lines, rows, batch.live));
    if (this.#hasRecords || format.required[0]?.kind === "csv") {
      this.#steps.push((rows, failures) => {
        failures.unparsed += batch.kernels.call.countUnparsedContinuations(batch.records, batch.live, rows);
      });
    }
    this.#steps.push(...lateSteps);
    this.#addOptional(beforeOptional);
    this.#addDerivations();
    this.#steps.push((rows, failures) => this.#context.dropped.report(format, this.#context.columns, rows, failures));
  }

  /** Returns a field's column. It is all NULL if the format lacks the field or gives it another type. */
  column(name: string, type: ValueType): Column {
    const resolved = this.#resolveName(name);
    const column = this.#context.columns.get(resolved);
    if (column?.type === type) return column;
    const missing = this.#batch.constant(type, null);
    if (column === undefined) this.#context.columns.set(resolved, missing);
    return missing;
  }

  /** Returns a field's column, or undefined if the format lacks the field. */
  find(name: string): Column | undefined {
    return this.#context.columns.get(this.#resolveName(name));
  }

  /** Like {@link find}, but a synonym does not count. */
  findExactly(name: string): Column | undefined {
    return this.#context.columns.get(name);
  }

  /** Returns the tokens of a key that a pick or a check reads. */
  slotOf(key: string): KeySlot | undefined {
    return this.#context.keySlots.get(key);
  }

  isUniform(name: string): boolean {
    return this.find(name)?.isConstant ?? this.find(name) === undefined;
  }

  /** The columns whose values are valid only in the rows that parsed. */
  get parsedColumns(): readonly Column[] {
    const { columns, needed } = this.#context;
    const ofAllRows = [this.offset, ...exceptionFieldsOf(this.format, needed).map((name) => columns.get(name))];
    return [...columns.values()].filter((column) => !ofAllRows.includes(column));
  }

  typeOf(name: string): ValueType | undefined {
    const field = resolveField(this.format.fields, name);
    return field?.isHidden === true ? field.type : undefined;
  }

  /** Sets the `_file`, `_node`, `_zone` and pod fields for subsequent batches. */
  setOrigin(fileName: string, nodeName: string | null, nodeZone?: string, pod?: FilePod): void {
    if (!this.#readsOrigin) return;
    const origin = JSON.stringify([fileName, nodeName, nodeZone, pod]);
    if (origin === this.#origin) return;
    this.#origin = origin;
    this.#batch.setConstant(this.#file, encoder.encode(fileName));
    this.#batch.setConstant(this.#node, nodeName === null ? null : encoder.encode(nodeName));
    this.#batch.setConstant(this.#nodeZone, nodeZone === undefined ? null : encoder.encode(nodeZone));
    for (const name of this.#podFields) {
      const value = podValue(pod, name);
      this.#batch.setConstant(this.column(name, "string"), value === null ? null : encoder.encode(value));
    }
  }

  /** Fills the columns and `live` for the first `rows` lines of the batch. */
  run(rows: number, failures: ScanFailures): void {
    if (this.#zone === undefined) {
      for (const step of this.#steps) step(rows, failures);
      return;
    }
    const { call } = this.#batch.kernels;
    call.useLogZone(this.#zone.address, this.#zone.count, logZoneName(this.format.zone));
    try {
      // Steps fall back to JavaScript for unusual timestamps.
      inLogZone(this.format.zone, () => {
        for (const step of this.#steps) step(rows, failures);
      });
    } finally {
      call.useLogZone(0, 0, 0);
    }
  }

  /** Whether a record may span several lines. */
  get #hasRecords(): boolean {
    return this.format.startShapes !== undefined || this.format.joins !== undefined;
  }

  #addRaw(): Address {
    const { joins, startShapes } = this.format;
    if (joins === undefined) return this.#addText("_raw", startShapes !== undefined);
    this.#context.columns.set("_raw", this.#batch.newColumnOver("string", this.#batch.joinedRaws));
    return this.#batch.joinedRaws;
  }

  /** Saves the text at the cursors, through the end of the line or, with `isMultiline`, of the record. */
  #addText(name: string, isMultiline: boolean): Address {
    const { kernels, lines, records } = this.#batch;
    const values = this.#batch.allocateSpans();
    this.#context.columns.set(name, this.#batch.newColumnOver("string", values));
    this.#steps.push((rows) =>
      isMultiline
        ? kernels.call.copyRecords(lines, records, rows, values)
        : kernels.call.copyLines(lines, rows, values),
    );
    return values;
  }

  #addCleanup(readsRaw: boolean): void {
    const { cleanup, startShapes } = this.format;
    if (cleanup === undefined) return;
    if (readsRaw) {
      const [column, step] = cleanColumn(this.#batch, this.format, cleanup, this.raw);
      this.#context.columns.set("_raw", column);
      this.#steps.push(step);
    }
    this.#steps.push(
      cleanLinesStep(this.#batch, this.format, cleanup, startShapes === undefined ? 0 : this.#batch.records),
    );
  }

  /** Returns the steps that count malformed fields, which must wait until it is known which lines parsed. */
  #addRequired(): readonly Step[] {
    const lateSteps: Step[] = [];
    const innermost = this.format.required.findLast(({ kind }) => kind === "enter" || kind === "joined");
    if (mayBeEmpty(this.format)) this.#steps.push(emptyStep(this.#context));
    for (const operation of fuseOperations(this.format.required, false)) {
      const { take, late } = operationSteps(this.#context, operation, this.#typeOf, false);
      this.#steps.push((rows, failures) => {
        failures.unparsed += take(rows);
      });
      lateSteps.push(...late);
      if (operation === innermost && this.#context.needed.has(RECORD_TEXT)) this.#addText(RECORD_TEXT, false);
    }
    for (const derivation of this.format.derivations) {
      if ((derivation.kind === "convert" || derivation.kind === "time-within") && isRequired(derivation)) {
        this.#steps.push(requireStep(this.#context, derivation));
      }
    }
    return lateSteps;
  }

  #addOptional(before: FieldOptions["beforeOptional"]): void {
    const neededCount = neededOptional(this.format, this.#context.needed);
    const { columns } = this.#context;
    /** For each operation, the values that it and the later ones fill. */
    const outputs: string[][] = [];
    for (const operation of fuseOperations(this.format.optional.slice(0, neededCount), true)) {
      const known = columns.size;
      const { take, late } = operationSteps(this.#context, operation, this.#typeOf, true);
      const own: string[] = [];
      outputs.push(own);
      for (const names of outputs) names.push(...[...columns.keys()].slice(known));
      if (before !== undefined) this.#steps.push(() => before(operation));
      this.#steps.push(optionalStep(this.#context, take, own), ...late);
      if (operation.kind === "rest") this.#extendToRecords(operation.field);
    }
    if (before === undefined) return;
    for (const operation of fuseOperations(this.format.optional.slice(neededCount), true)) {
      this.#steps.push(() => before(operation), operationSteps(this.#context, operation, this.#typeOf, true).take);
    }
  }

  /** A field that takes the rest of the line also includes the record's continuation lines. */
  #extendToRecords(field: string | null): void {
    const column = field === null ? undefined : this.#context.columns.get(field);
    if (column === undefined || !this.#hasRecords) return;
    const { kernels, lines, records, live } = this.#batch;
    this.#steps.push((rows) => kernels.call.extendToRecords(lines, records, live, rows, column.vector));
  }

  #addDerivations(): void {
    for (const derivation of this.format.derivations) {
      if (isRequired(derivation)) continue;
      if (!outputsOf(derivation).some((name) => this.#context.needed.has(name))) continue;
      this.#steps.push(derivationStep(this.#context, derivation));
    }
  }

  /** Resolves a field name in the plan to the format's name for it. */
  readonly #resolveName = (name: string): string => resolveField(this.format.fields, name)?.name ?? name;

  readonly #typeOf = (field: string): ValueType =>
    this.format.fields.find(({ name }) => name === field)?.type ?? "string";
}

const encoder = new TextEncoder();
