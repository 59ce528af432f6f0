/**
 * Dictionary encoding for a string column. Each distinct string is stored once, along with the results of all calls
 * that depend only on that string. Log values repeat heavily, so most rows need no computation.
 */

import type { Batch, Column } from "../../batches/batch.js";
import { noFailures, type Step } from "../../batches/step.js";
import { GroupTable } from "../../kernels/group-table.js";
import type { Address } from "../../kernels/kernel-exports.js";
import { ROW } from "../../kernels/layout.js";
import { ExpressionCompiler } from "../expressions.js";
import { type GroupLookup, stringLookup } from "../group-lookup.js";
import { type EntryLayout, entryLayout } from "./entry-layout.js";
import type { StringUse } from "./string-uses.js";

const SLOT_SEED = 0x9e37_79b9_7f4a_7c15n;

/** What to cache for each string. */
interface DictionaryUse extends StringUse {
  /** Returns the batch in which calls on new strings are evaluated. */
  readonly scratch: () => Batch;
}

export class Dictionary {
  /** The interned strings. Their addresses stay valid until the dictionary is reset. */
  readonly column: Column;
  /** One column per call, in order. */
  readonly results: readonly Column[];
  readonly #batch: Batch;
  readonly #source: Column;
  readonly #table: GroupTable;
  readonly #lookUp: GroupLookup;
  readonly #newStrings: NewStrings | undefined;
  /** Entry addresses, indexed by row. */
  readonly #entries: Address;
  /** Placeholder entry for rows that are not live. Its string and all its results are NULL. */
  readonly #nullEntry: Address;
  readonly #layout: EntryLayout;

  /** Without `use`, the dictionary only interns strings. */
  constructor(batch: Batch, source: Column, use?: DictionaryUse) {
    const { calls = [] } = use ?? {};
    this.#batch = batch;
    this.#source = source;
    this.#layout = entryLayout(calls);
    this.#table = new GroupTable(batch.kernels, this.#layout.sizeBytes, SLOT_SEED);
    this.#lookUp = stringLookup(batch, this.#table, source, batch.selection);
    this.#entries = batch.newList();
    this.#nullEntry = batch.storeBytes(new Uint8Array(this.#table.rowBytes(0)).fill(1, ROW.nullMask, ROW.nullMask + 1));
    this.column = { ...batch.newColumn("string"), isInterned: true };
    this.#newStrings = use === undefined || calls.length === 0 ? undefined : new NewStrings(this.#layout, use);
    this.results = calls.map(({ type }) => ({ ...batch.newColumn(type), isInterned: type === "string" }));
  }

  /** Memory used by the entries and their results, in bytes. */
  get arenaBytes(): number {
    return this.#table.arenaBytes + (this.#newStrings?.arenaBytes ?? 0);
  }

  reset(): void {
    this.#table.reset();
    this.#newStrings?.reset();
  }

  /** Fills the columns for the live rows among the first `rows`. */
  fill(rows: number): void {
    const { call } = this.#batch.kernels;
    const entries = this.#entries;
    this.#findEntries(rows);
    call.loadEntryStrings(entries, this.#layout.sizeBytes, this.column.vector, rows);
    this.#layout.results.forEach(({ flags, value }, index) => {
      const { vector } = this.results[index] ?? this.column;
      if (value === undefined) call.loadBoolResults(entries, flags, vector, rows);
      else call.loadWideResults(entries, flags, value, vector, rows);
    });
  }

  #findEntries(rows: number): void {
    const { live, selection, groups, sources, kernels } = this.#batch;
    const { call, memory } = kernels;
    const count = call.selectLive(live, rows, selection);
    // A format may define a field that a log never contains, such as the virtual host. One lookup then covers all rows.
    const isUniform = this.#source.isConstant === true || call.areAllNull(this.#source.vector, rows) !== 0;
    const searched = isUniform ? Math.min(1, count) : count;
    this.#lookUp(searched);
    if (searched < count) call.repeatEntry(memory.view.getUint32(groups, true), groups, count);
    if (count < rows) call.repeatEntry(this.#nullEntry, this.#entries, rows);
    call.scatterGroups(selection, groups, count, this.#entries);
    if (this.#newStrings === undefined || this.#table.rowCount === this.#newStrings.count) return;
    this.#newStrings.compute(sources, call.listNewStrings(groups, searched, this.#layout.isComputed, sources));
  }
}

/** Evaluates the calls on a dictionary's new strings, as a separate batch. */
class NewStrings {
  /** Number of entries whose results have been computed. */
  count = 0;
  readonly #batch: Batch;
  readonly #layout: EntryLayout;
  readonly #strings: Column;
  readonly #steps: readonly Step[];
  readonly #results: readonly Column[];
  /** Dictionaries that intern the string results. */
  readonly #interned: Dictionary[] = [];

  constructor(layout: EntryLayout, { subject, calls, scratch }: DictionaryUse) {
    const batch = scratch();
    this.#batch = batch;
    this.#layout = layout;
    this.#strings = batch.newColumn("string");
    const compiler = new ExpressionCompiler(batch, { column: () => this.#strings });
    compiler.define(subject, this.#strings);
    const computed = calls.map((call) => compiler.compile(call));
    this.#steps = compiler.takeSteps();
    this.#results = computed.map((column) => {
      if (column.type !== "string" || column.isInterned === true) return column;
      const dictionary = new Dictionary(batch, column);
      this.#interned.push(dictionary);
      return dictionary.column;
    });
  }

  get arenaBytes(): number {
    return this.#interned.reduce((sum, { arenaBytes }) => sum + arenaBytes, 0);
  }

  reset(): void {
    this.count = 0;
    for (const dictionary of this.#interned) dictionary.reset();
  }

  /** `entries` lists the addresses of `count` dictionary rows. */
  compute(entries: Address, count: number): void {
    const { live, kernels } = this.#batch;
    const { call, memory } = kernels;
    memory.bytes.fill(1, live, live + count);
    call.loadEntryStrings(entries, this.#layout.sizeBytes, this.#strings.vector, count);
    const failures = noFailures();
    for (const step of this.#steps) step(count, failures);
    for (const dictionary of this.#interned) dictionary.fill(count);
    this.#layout.results.forEach(({ flags, value }, index) => {
      const { vector } = this.#results[index] ?? this.#strings;
      if (value === undefined) call.storeBoolResults(entries, flags, vector, count);
      else call.storeWideResults(entries, flags, value, vector, count);
    });
    this.count += count;
  }
}
