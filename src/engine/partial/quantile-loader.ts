/**
 * Reloads spilled side-table rows that only quantiles read, if they are too many for memory. A large group is reduced to the
 * values at the ranks that its quantiles read. Their counts include the dropped values, so the quantiles are still exact.
 */

import { getOrCreate } from "../../base/get-or-create.js";
import type { AddressRange } from "../kernels/group-table.js";
import { ROW } from "../kernels/layout.js";
import type { Region } from "../kernels/linear-memory.js";
import type { RanksOf } from "./partial-schema.js";
import type { PartialTable } from "./partial-table.js";
import { DIGITS, RankSelection } from "./rank-selection.js";
import { FIXED_KEY_BYTES } from "./row-schema.js";
import { RowWindow, type TableInput } from "./row-window.js";

/** The rows of a smaller group take less memory than a selection among them. */
const MIN_REDUCED_ROWS = 2048;
const WINDOW_BYTES = 512 * 1024;
const TWO_TO_32 = 2 ** 32;

/** Positions in a row, in 32-bit words. */
const LENGTH_WORD = ROW.keyLength / 4;
const NULL_MASK_WORD = ROW.nullMask / 4;
const COUNT_WORD = ROW.accumulators / 4;
const KEY_WORD = COUNT_WORD + 2;

interface Group {
  /** A copy of one of the group's rows, with zeros for its hash, count and value. */
  readonly row: Uint32Array;
  readonly selection: RankSelection;
}

/** Receives a row's group, the halves of its value, its count, and its address. */
type VisitRow = (selection: RankSelection, high: number, low: number, count: number, row: number) => void;

export class QuantileLoader {
  readonly #table: PartialTable;
  readonly #ranksOf: RanksOf;
  /** The position of the value, which is the last fixed-width key. */
  readonly #valueWord: number;
  /** The groups of the current input, by the words of their `row`. */
  readonly #groups = new Map<string, Group>();
  #window: Region | undefined;

  constructor(table: PartialTable, ranksOf: RanksOf) {
    this.#table = table;
    this.#ranksOf = ranksOf;
    this.#valueWord = KEY_WORD + ((table.schema.fixedKeys - 1) * FIXED_KEY_BYTES) / 4;
  }

  /** Merges the reduced rows into the table. `inputs` have all rows of their groups, each once, and are read up to eight times. */
  load(inputs: readonly TableInput[]): void {
    this.#visitAll(inputs, (selection, high, low, count) => selection.survey(high, low, count));
    const selections = [...this.#groups.values()].map(({ selection }) => selection);
    const large = selections.filter(({ keyCount }) => keyCount >= MIN_REDUCED_ROWS);
    for (const selection of large) selection.begin(this.#ranksOf);
    for (const digit of DIGITS) {
      if (!large.some((selection) => selection.varies(digit))) continue;
      this.#visitAll(inputs, (selection, high, low, count) => selection.count(digit, high, low, count));
      for (const selection of large) selection.narrow(digit);
    }
    for (const block of this.#blocks(inputs)) this.#mergeWanted(block);
    this.#groups.clear();
  }

  #mergeWanted(block: AddressRange): void {
    const { kernels, groups, merger } = this.#table;
    const { view, bytes } = kernels.memory;
    const kept: AddressRange[] = [];
    this.#visit(block, (selection, high, low, count, row) => {
      const weight = selection.hasBegun ? selection.weightOf(high, low) : count;
      if (weight === 0) return;
      view.setBigUint64(row + ROW.accumulators, BigInt(weight), true);
      kept.push({ start: row, end: row + groups.bytesOfRow(row) });
    });
    let top = block.start;
    for (const { start, end } of kept) {
      bytes.copyWithin(top, start, end);
      top += end - start;
    }
    merger.mergeTrusted(bytes.slice(block.start, top));
  }

  #visitAll(inputs: readonly TableInput[], visit: VisitRow): void {
    for (const block of this.#blocks(inputs)) this.#visit(block, visit);
  }

  #visit({ start, end }: AddressRange, visit: VisitRow): void {
    const words = new Uint32Array(this.#table.kernels.memory.bytes.buffer, start, (end - start) / 4);
    const valueWord = this.#valueWord;
    let group: Group | undefined;
    for (let at = 0; at < words.length; at += group.row.length) {
      // Nearly all rows belong to one large group.
      if (group === undefined || !this.#belongsTo(group, words, at)) group = this.#groupOf(words, at);
      const count = (words[at + COUNT_WORD + 1] ?? 0) * TWO_TO_32 + (words[at + COUNT_WORD] ?? 0);
      const high = (words[at + valueWord + 1] ?? 0) | 0;
      visit(group.selection, high, (words[at + valueWord] ?? 0) | 0, count, start + at * 4);
    }
  }

  #belongsTo({ row }: Group, words: Uint32Array, at: number): boolean {
    if (words[at + LENGTH_WORD] !== row[LENGTH_WORD] || words[at + NULL_MASK_WORD] !== row[NULL_MASK_WORD])
      return false;
    for (let word = KEY_WORD; word < row.length; word += 1) {
      const isValue = word === this.#valueWord || word === this.#valueWord + 1;
      if (!isValue && words[at + word] !== row[word]) return false;
    }
    return true;
  }

  #groupOf(words: Uint32Array, at: number): Group {
    const row = words.slice(at, at + this.#table.groups.rowBytes(words[at + LENGTH_WORD] ?? 0) / 4);
    row.fill(0, 0, LENGTH_WORD);
    row.fill(0, COUNT_WORD, KEY_WORD);
    row.fill(0, this.#valueWord, this.#valueWord + 2);
    return getOrCreate(this.#groups, row.join(), () => ({ row, selection: new RankSelection() }));
  }

  /** Yields whole rows in the kernels' memory. Each block is valid until the next. */
  *#blocks(inputs: readonly TableInput[]): Iterable<AddressRange> {
    const { memory } = this.#table.kernels;
    this.#window ??= memory.allocate(WINDOW_BYTES);
    for (const input of inputs) {
      const rows = new RowWindow(this.#table, input);
      while (!rows.isAtEnd) {
        const block = rows.read(this.#window);
        if (block.end > block.start) yield block;
        else this.#window = memory.enlarge(this.#window, this.#window.sizeBytes * 2);
      }
    }
  }
}
