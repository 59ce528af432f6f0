/** The kernels of assembly/dictionary.ts and assembly/key-memo.ts, for plans that share a scan. Part of `KernelExports`. */

import type { Address, VectorAddress } from "./kernel-exports.js";

export interface DictionaryKernels {
  repeatEntry(entry: Address, entries: Address, rows: number): void;
  areAllNull(column: VectorAddress, rows: number): number;
  recallStrings(entries: Address, accumulatorBytes: number, out: VectorAddress, rows: number): void;
  recallWide(entries: Address, flagsOffset: number, valueOffset: number, out: VectorAddress, rows: number): void;
  recallBools(entries: Address, flagsOffset: number, out: VectorAddress, rows: number): void;
  keepWide(entries: Address, flagsOffset: number, valueOffset: number, column: VectorAddress, count: number): void;
  keepBools(entries: Address, flagsOffset: number, column: VectorAddress, count: number): void;
  recallOwnGroups(
    entries: Address,
    offset: number,
    age: number,
    selection: Address,
    count: number,
    groups: Address,
    missedRows: Address,
    missedPlaces: Address,
  ): number;
  listNewPairs(
    entries: Address,
    offset: number,
    age: number,
    others: VectorAddress,
    groups: Address,
    selection: Address,
    count: number,
    missedRows: Address,
    missedPlaces: Address,
  ): number;
  keepOwnGroups(
    entries: Address,
    offset: number,
    age: number,
    groups: Address,
    missedRows: Address,
    missedPlaces: Address,
    found: Address,
    count: number,
  ): void;
  listNewStrings(entries: Address, count: number, offset: number, list: Address): number;
  numberKeys(
    memo: Address,
    before: Address,
    column: VectorAddress,
    selection: Address,
    count: number,
    out: Address,
  ): void;
  recallGroups(
    memo: Address,
    before: Address,
    column: VectorAddress,
    selection: Address,
    count: number,
    groups: Address,
    missedRows: Address,
    missedPlaces: Address,
  ): number;
  spreadGroups(selection: Address, groups: Address, count: number, out: Address): void;
  pairStrings(first: VectorAddress, second: VectorAddress, out: VectorAddress, rows: number): void;
  gatherGroups(spread: Address, selection: Address, count: number, groups: Address): void;
  recallMissed(
    memo: Address,
    before: Address,
    column: VectorAddress,
    groups: Address,
    missedRows: Address,
    missedPlaces: Address,
    from: number,
    count: number,
  ): number;
  keepGroups(
    memo: Address,
    before: Address,
    column: VectorAddress,
    groups: Address,
    missedRows: Address,
    missedPlaces: Address,
    found: Address,
    count: number,
  ): void;
}
