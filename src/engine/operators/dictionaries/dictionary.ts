/**
 * A dictionary of the strings of a column: each distinct one is kept once, with the results of all functions that plans call on
 * it alone. Logs repeat themselves, and rows are many: for a string that was seen before nothing is computed.
 */

import { assert } from "../../../base/assert.js";
import { GroupTable } from "../../kernels/group-table.js";
import type { Address, VectorAddress } from "../../kernels/kernel-exports.js";
import { ROW } from "../../kernels/layout.js";
import type { Batch, Column } from "../batch.js";
import { ExpressionCompiler } from "../expressions.js";
import { type GroupLookup, stringLookup } from "../group-lookup.js";
import { noFailures, type Step } from "../step.js";
import { type EntryLayout, entryLayout } from "./entry-layout.js";
import type { StringUse } from "./string-uses.js";

/** {u32 group, u32 age} */
const OWN_GROUP_BYTES = 8;
/** {u32 other, u32 group, u32 age, u32 unused} */
const LAST_PAIR_BYTES = 16;
const SLOT_SEED = 0x9e37_79b9_7f4a_7c15n;

/** What is kept of each string. */
interface DictionaryUse extends StringUse {
  /** Where the calls are computed. */
  readonly scratch: () => Batch;
  /** How many plans group by a call of the string alone, or by the string. */
  readonly ownGroups: number;
  /** How many plans look at what it comes with. */
  readonly lastPairs: number;
}

/** Lists the rows whose string did not come with the same string and group the last time; returns how many. */
export type NewPairs = (
  rows: { readonly others: VectorAddress; readonly groups: Address; readonly age: number; readonly count: number },
  missed: { readonly rows: Address; readonly places: Address },
) => number;

export class Dictionary {
  /** The strings where the dictionary has them: equal ones at one place, which lasts until it is emptied. */
  readonly column: Column;
  /** Of the calls, in their order. */
  readonly results: readonly Column[];
  readonly #batch: Batch;
  readonly #source: Column;
  readonly #table: GroupTable;
  readonly #lookUp: GroupLookup;
  readonly #newStrings: NewStrings | undefined;
  /** By row. */
  readonly #entries: Address;
  /** The entry of rows that are not live: the string and all results are NULL. */
  readonly #noEntry: Address;
  readonly #layout: EntryLayout;
  #freeAt = 0;

  /** Without a `use` it has the strings alone. */
  constructor(batch: Batch, source: Column, use?: DictionaryUse) {
    const { calls = [], ownGroups = 0, lastPairs = 0 } = use ?? {};
    this.#batch = batch;
    this.#source = source;
    this.#layout = entryLayout(calls, ownGroups * OWN_GROUP_BYTES + lastPairs * LAST_PAIR_BYTES);
    this.#table = new GroupTable(batch.kernels, this.#layout.sizeBytes, SLOT_SEED);
    this.#lookUp = stringLookup(batch, this.#table, source, batch.selection);
    this.#entries = batch.newList();
    this.#noEntry = batch.storeBytes(new Uint8Array(this.#table.rowBytes(0)).fill(1, ROW.nullMask, ROW.nullMask + 1));
    this.column = { ...batch.newColumn("string"), isInterned: true };
    this.#newStrings = use === undefined || calls.length === 0 ? undefined : new NewStrings(this.#layout, use);
    this.results = calls.map(({ type }) => ({ ...batch.newColumn(type), isInterned: type === "string" }));
  }

  /** Finds the groups of a table whose keys follow from the string alone; `lookUp` those of strings that are new to it. */
  ownGroups(table: GroupTable, selection: Address, compile: (selection: Address) => GroupLookup): GroupLookup {
    const { kernels, groups } = this.#batch;
    const { call } = kernels;
    const [entries, offset] = [this.#entries, this.#newNote(OWN_GROUP_BYTES)];
    const [found, missedRows, missedIndexes] = [this.#batch.newList(), this.#batch.newList(), this.#batch.newList()];
    const lookUp = compile(missedRows);
    return (count) => {
      const age = table.emptiedTimes;
      const missed = call.loadCachedGroups(entries, offset, age, selection, count, found, missedRows, missedIndexes);
      if (missed > 0) {
        lookUp(missed);
        call.storeCachedGroups(entries, offset, age, found, missedRows, missedIndexes, groups, missed);
      }
      call.copyMemory(groups, found, count * 4);
    };
  }

  /** For one of the plans that look at what strings come with. */
  newPairs(): NewPairs {
    const { kernels, selection } = this.#batch;
    const [entries, offset] = [this.#entries, this.#newNote(LAST_PAIR_BYTES)];
    return ({ others, groups, age, count }, { rows, places }) =>
      kernels.call.listNewPairs(entries, offset, age, others, groups, selection, count, rows, places);
  }

  #newNote(sizeBytes: number): number {
    this.#freeAt += sizeBytes;
    assert(this.#freeAt <= this.#layout.noteBytes, "a dictionary knows beforehand what plans note of its strings");
    return this.#freeAt - sizeBytes;
  }

  /** Grows whenever the places of its strings become void. */
  get emptiedTimes(): number {
    return this.#table.emptiedTimes;
  }

  /** Memory of the entries, and of their results. */
  get arenaBytes(): number {
    return this.#table.arenaBytes + (this.#newStrings?.arenaBytes ?? 0);
  }

  reset(): void {
    this.#table.reset();
    this.#newStrings?.reset();
  }

  /** Fills the columns for the live ones of the first `rows` rows. */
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
    // A format may have a field that a log never has, such as the virtual host.
    const searched = call.areAllNull(this.#source.vector, rows) === 0 ? count : Math.min(1, count);
    this.#lookUp(searched);
    if (searched < count) call.repeatEntry(memory.view.getUint32(groups, true), groups, count);
    if (count < rows) call.repeatEntry(this.#noEntry, this.#entries, rows);
    call.scatterGroups(selection, groups, count, this.#entries);
    if (this.#newStrings === undefined || this.#table.rowCount === this.#newStrings.count) return;
    this.#newStrings.compute(sources, call.listNewStrings(groups, searched, this.#layout.known, sources));
  }
}

/** Computes the calls of strings that a dictionary has not seen before, as if these were a batch of their own. */
class NewStrings {
  /** Entries that have their results. */
  count = 0;
  readonly #batch: Batch;
  readonly #layout: EntryLayout;
  readonly #strings: Column;
  readonly #steps: readonly Step[];
  readonly #results: readonly Column[];
  /** For results that are strings, so that equal ones lie at one place too. */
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

  /** `entries`: addresses of so many rows of the dictionary. */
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
