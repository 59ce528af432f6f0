/**
 * Group lookups for plans that share a scan. Rows whose keys were seen before find their groups through memos, without
 * building a composite key. A key prefix common to several plans is assigned its IDs only once. This saves 8% of an
 * HTML report's CPU time.
 */

import type { Batch, Column } from "../../batches/batch.js";
import type { GroupTable } from "../../kernels/group-table.js";
import type { Address } from "../../kernels/kernel-exports.js";
import type { Expression, MapPlan } from "../../plan.js";
import type { Compilation } from "../calls/call-compiler.js";
import { expressionText } from "../expression-text.js";
import { compileGroupLookup, type GroupLookup, groupable } from "../group-lookup.js";
import { Dictionary } from "./dictionary.js";
import { KeyMemo } from "./key-memo.js";

/** Size at which a dictionary is reset. Strings that repeat tend to repeat soon, and a larger dictionary is slower. */
const MAX_DICTIONARY_BYTES = 20 * 1024 * 1024;

/** IDs have 31 bits. They restart well before they would overflow. */
const MAX_IDS = 2 ** 30;

/** Number of a batch's memo misses that are looked up in the first round. */
const FIRST_MISSED_ROWS = 64;

const textOf = (keys: readonly Expression[]): string => keys.map(expressionText).join();

export class SharedKeys {
  readonly #batch: Batch;
  readonly #dictionaries: Dictionary[];
  readonly #memos: KeyMemo[] = [];
  /** The IDs of each shared key prefix, one u32 per row. */
  readonly #prefixIds = new Map<string, Address>();
  /** Maps an expression to the dictionary that produces it. */
  readonly #owners: ReadonlyMap<string, Dictionary>;
  /** Number of plans that group by each key. */
  readonly #useCounts = new Map<string, number>();

  /** Adds steps that assign IDs to the shared key prefixes of all live rows. */
  constructor(compiler: Compilation, plans: readonly MapPlan[], owners: ReadonlyMap<string, Dictionary>) {
    this.#batch = compiler.batch;
    this.#owners = owners;
    this.#dictionaries = [...new Set(owners.values())];
    for (const key of plans.flatMap(({ keys }) => keys)) {
      const text = expressionText(key);
      this.#useCounts.set(text, (this.#useCounts.get(text) ?? 0) + 1);
    }
    const prefixes = plans.flatMap((plan) => {
      const keys = this.#ordered(plan.keys);
      return keys.slice(1).map((_, index) => keys.slice(0, index + 1));
    });
    const seen = new Set<string>();
    for (const keys of prefixes) {
      const text = textOf(keys);
      if (seen.has(text) && !this.#prefixIds.has(text)) this.#assignIds(compiler, keys);
      seen.add(text);
    }
  }

  /**
   * Resets full dictionaries; call it between batches. This also resets the memos, which are keyed by string address.
   */
  keepBounded(): void {
    const full = this.#dictionaries.filter(({ arenaBytes }) => arenaBytes > MAX_DICTIONARY_BYTES);
    if (full.length === 0 && this.#memos.every(({ nextId: numbered }) => numbered <= MAX_IDS)) return;
    for (const dictionary of full) dictionary.reset();
    for (const memo of this.#memos) memo.reset();
  }

  /** Like `compileGroupLookup`, for the keys of one of the plans. */
  lookup(compiler: Compilation, table: GroupTable, planKeys: readonly Expression[], selection: Address): GroupLookup {
    const columns = planKeys.map((key) => compiler.compile(key));
    const [only, second] = columns;
    const [key] = planKeys;
    const owner = key === undefined || second !== undefined ? undefined : this.#owners.get(expressionText(key));
    if (owner !== undefined) {
      return owner.ownGroups(table, selection, (missed) => compileGroupLookup(compiler, table, columns, missed));
    }
    // Interning a single string costs as much as looking up its group directly.
    const isPlain = only === undefined || (second === undefined && only.isInterned !== true);
    if (isPlain || columns.every(({ isConstant }) => isConstant === true)) {
      return compileGroupLookup(compiler, table, columns, selection);
    }
    const { batch } = compiler;
    const { call } = batch.kernels;
    const keys = this.#ordered(planKeys);
    const known = keys.findLastIndex((_, index) => this.#prefixIds.has(textOf(keys.slice(0, index))));
    const comparable = this.#withoutRepeats(keys, Math.max(0, known)).map((column) =>
      column instanceof Dictionary ? column.column : this.#comparable(compiler, compiler.compile(column)),
    );
    const last = comparable.at(-1);
    if (last === undefined) throw new Error("Assertion failed: there are keys");
    const start = known < 0 ? 0 : (this.#prefixIds.get(textOf(keys.slice(0, known))) ?? 0);
    const between = comparable.slice(0, -1).map((column) => ({ column, memo: this.#newMemo() }));
    const ids = between.length === 0 ? start : this.#batch.newList();
    const memo = this.#newMemo();
    const [found, missedRows, missedIndexes] = [this.#batch.newList(), this.#batch.newList(), this.#batch.newList()];
    const lookUp = compileGroupLookup(compiler, table, columns, missedRows);
    let resetCount = table.resetCount;
    return (count) => {
      if (resetCount !== table.resetCount) memo.reset();
      resetCount = table.resetCount;
      let prefix = start;
      for (const { column, memo: pairs } of between) {
        call.assignKeyIds(pairs.address, prefix, column.vector, selection, count, ids);
        prefix = ids;
      }
      const { vector } = last;
      const { address } = memo;
      let missed = call.probeKeyMemo(address, prefix, vector, selection, count, found, missedRows, missedIndexes);
      // Misses often share a key, such as a new hour, so look up a few and retry the rest.
      for (let part = FIRST_MISSED_ROWS; missed > 0; part *= 4) {
        const taken = Math.min(part, missed);
        lookUp(taken);
        call.fillKeyMemo(address, prefix, vector, found, missedRows, missedIndexes, batch.groups, taken);
        missed = call.reprobeMissed(address, prefix, vector, found, missedRows, missedIndexes, taken, missed);
      }
      call.copyMemory(batch.groups, found, count * 4);
    };
  }

  /**
   * Returns the keys starting at index `from`. Several keys derived from the same string are replaced by its
   * dictionary, a single column that determines them all.
   */
  #withoutRepeats(keys: readonly Expression[], from: number): readonly (Expression | Dictionary)[] {
    const owned = keys.slice(from).map((key) => ({ key, owner: this.#owners.get(expressionText(key)) }));
    const isRepeated = (owner: Dictionary | undefined): owner is Dictionary =>
      owner !== undefined && owned.filter((other) => other.owner === owner).length > 1;
    return [...new Set(owned.map(({ key, owner }) => (isRepeated(owner) ? owner : key)))];
  }

  /** Sorts the most widely used keys first, to maximize shared prefixes. */
  #ordered(keys: readonly Expression[]): readonly Expression[] {
    const ranked = keys.map((key) => ({ key, text: expressionText(key) }));
    const useCountOf = (text: string): number => this.#useCounts.get(text) ?? 0;
    ranked.sort((one, other) => useCountOf(other.text) - useCountOf(one.text) || (one.text < other.text ? -1 : 1));
    return ranked.map(({ key }) => key);
  }

  /** Returns the IDs of a key prefix for all live rows, adding the steps that compute them if necessary. */
  #assignIds(compiler: Compilation, keys: readonly Expression[]): Address {
    const text = textOf(keys);
    const known = this.#prefixIds.get(text);
    if (known !== undefined) return known;
    const last = keys.at(-1);
    if (last === undefined) return 0;
    const prefix = this.#assignIds(compiler, keys.slice(0, -1));
    const column = this.#comparable(compiler, compiler.compile(last));
    const memo = this.#newMemo();
    const ids = this.#batch.newList();
    const { live, selection, kernels } = this.#batch;
    compiler.addStep((rows) => {
      const count = kernels.call.selectLive(live, rows, selection);
      kernels.call.assignKeyIds(memo.address, prefix, column.vector, selection, count, ids);
    });
    this.#prefixIds.set(text, ids);
    return ids;
  }

  /** Returns the column as 8-byte values whose equality implies equal keys. */
  #comparable(compiler: Compilation, column: Column): Column {
    if (column.type !== "string") return groupable(compiler, column);
    if (column.isInterned === true) return column;
    const dictionary = new Dictionary(this.#batch, column);
    this.#dictionaries.push(dictionary);
    compiler.addStep((rows) => dictionary.fill(rows));
    return dictionary.column;
  }

  #newMemo(): KeyMemo {
    const memo = new KeyMemo(this.#batch);
    this.#memos.push(memo);
    return memo;
  }
}
