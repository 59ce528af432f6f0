/** Kernels that search, transform and concatenate strings, and that read memoized results. Part of `KernelExports`. */

import type { Address, CompareKernel, PairKernel, VectorAddress } from "./kernel-types.js";

export interface TextKernels {
  findStrings: CompareKernel;
  likeStrings(text: VectorAddress, pattern: Address, out: VectorAddress, rows: number): void;
  matchDfa(text: VectorAddress, dfa: Address, out: VectorAddress, rows: number): void;
  matchBitNfa(text: VectorAddress, nfa: Address, out: VectorAddress, rows: number): void;
  listIllFormed(text: VectorAddress, matches: VectorAddress, rows: number, list: Address): number;
  trimStrings(text: VectorAddress, characters: Address, ends: number, out: VectorAddress, rows: number): void;
  splitStrings(
    text: VectorAddress,
    separator: Address,
    length: number,
    number: number,
    out: VectorAddress,
    rows: number,
  ): void;
  sliceStrings(text: VectorAddress, from: number, to: number, out: VectorAddress, rows: number): void;
  countBytes(text: VectorAddress, out: VectorAddress, rows: number): void;
  reverseStrings(text: VectorAddress, target: Address, out: VectorAddress, rows: number): void;
  illFormedBytes(text: VectorAddress, rows: number): bigint;
  repairStrings(text: VectorAddress, target: Address, out: VectorAddress, rows: number): void;
  extractGroups(text: VectorAddress, dfa: Address, out: VectorAddress, rows: number): void;
  replaceMatches(
    text: VectorAddress,
    dfa: Address,
    replacement: Address,
    target: Address,
    limit: Address,
    out: VectorAddress,
    rows: number,
  ): number;
  measureStrings(text: VectorAddress, out: VectorAddress, rows: number): void;
  stringBytes(text: VectorAddress, rows: number): bigint;
  foldCase(text: VectorAddress, firstLetter: number, target: Address, out: VectorAddress, rows: number): void;
  entryBytes(rows: number): number;
  composeEntries(locations: Address, values: VectorAddress, target: Address, out: VectorAddress, rows: number): void;
  joinStrings(left: VectorAddress, right: VectorAddress, target: Address, out: VectorAddress, rows: number): void;
  listUncomputed(groups: Address, count: number, list: Address): number;
  loadMemoizedResults(
    groups: Address,
    offset: number,
    selection: Address,
    count: number,
    isBool: number,
    out: VectorAddress,
    rows: number,
  ): number;
  writeIntegers(integers: VectorAddress, target: Address, out: VectorAddress, rows: number): void;
  countOccurrences(text: VectorAddress, search: Address, length: number, rows: number): bigint;
  replaceOccurrences(
    text: VectorAddress,
    search: Address,
    length: number,
    replacement: Address,
    replacementLength: number,
    target: Address,
    out: VectorAddress,
    rows: number,
  ): void;
  locateStrings: PairKernel;
}
