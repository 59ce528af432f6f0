/** Sums the cube's cells for a selection. */

import { getOrCreate } from "../../base/get-or-create.js";
import {
  BUCKET_COUNT,
  bucketSeconds,
  type Cube,
  type CubeTable,
  memberIndexes,
  NO_BUCKET,
  type TableName,
} from "../cube/cube.js";
import type { SlotRange } from "../verdict/periods.js";
import { hasFilters, isWhole, type Selection } from "./selection.js";

/** A decoded table, in which `members` are absolute indexes. */
export type Cells = Omit<CubeTable, "members"> & { readonly members: readonly number[] };

/** Totals of one member or one slot. */
export interface Sums {
  hits: number;
  bots: number;
  bytes: number;
  clientErrors: number;
  serverErrors: number;
  /** Histogram of response times. Empty if the log has none. */
  readonly times: number[];
}

const noSums = (): Sums => ({ hits: 0, bots: 0, bytes: 0, clientErrors: 0, serverErrors: 0, times: [] });

interface Visitors {
  readonly people: number;
  readonly bots: number;
  readonly isEstimate: boolean;
}

export class CubeSums {
  readonly cube: Cube;
  readonly selection: Selection;
  readonly #cells = new Map<TableName, Cells>();

  constructor(cube: Cube, selection: Selection) {
    this.cube = cube;
    this.selection = selection;
  }

  has(name: TableName): boolean {
    return this.cube.tables[name] !== undefined;
  }

  cells(name: TableName): Cells {
    const table = this.cube.tables[name] ?? NO_CELLS;
    return getOrCreate(this.#cells, name, () => ({ ...table, members: memberIndexes(table) }));
  }

  /** Visits each cell that passes the filters, regardless of its time. */
  forEachCell(name: TableName, visit: (cell: number, cells: Cells) => void): void {
    const cells = this.cells(name);
    const [kinds, sections] = [this.#kinds(), this.#sections()];
    for (let cell = 0; cell < cells.hits.length; cell += 1) {
      if (kinds[cells.kinds[cell] ?? 0] && sections[cells.sections[cell] ?? 0]) visit(cell, cells);
    }
  }

  /** Returns the totals per member in a time range. The last entry covers all other members. */
  byMember(name: TableName, [from, to]: SlotRange): readonly Sums[] {
    const sums = Array.from({ length: this.cells(name).names.length + 1 }, noSums);
    this.forEachCell(name, (cell, cells) => {
      const slot = cells.slots[cell] ?? 0;
      const sum = sums[cells.members[cell] ?? 0];
      if (sum !== undefined && slot >= from && slot < to) addCell(sum, cells, cell);
    });
    return sums;
  }

  /** Returns the totals per slot, for one member or all. */
  bySlot(name: TableName, member?: number): readonly Sums[] {
    const sums = Array.from({ length: this.cube.slotCount }, noSums);
    this.forEachCell(name, (cell, cells) => {
      const sum = sums[cells.slots[cell] ?? 0];
      if (sum !== undefined && (member === undefined || cells.members[cell] === member)) addCell(sum, cells, cell);
    });
    return sums;
  }

  /** Whether visitor counts other than the whole log's are estimates. */
  get areVisitorsEstimated(): boolean {
    return this.cube.areVisitorsEstimated || this.cube.who.share < 1;
  }

  /** Counts people and bots in a time range. Whole-log counts are precomputed. */
  visitors(range: SlotRange): Visitors {
    const { cube, selection, areVisitorsEstimated: isEstimate } = this;
    if (range[0] === 0 && range[1] === cube.slotCount && isWhole(selection, cube) && !hasFilters(selection)) {
      return { people: cube.visitors - cube.bots, bots: cube.bots, isEstimate: cube.areVisitorsEstimated };
    }
    const [people = 0, bots = 0] = this.#countVisitors(range, 2, (entry) => (cube.who.kinds[entry] ?? 0) & 1);
    return { people, bots, isEstimate };
  }

  /** Counts people or bots per slot. */
  visitorsBySlot(kind: "people" | "bots"): readonly number[] {
    const { who, slotCount } = this.cube;
    const isCounted = (entry: number): boolean => ((who.kinds[entry] ?? 0) & 1) === Number(kind === "bots");
    return this.#countVisitors([0, slotCount], slotCount, (entry) => (isCounted(entry) ? who.slots[entry] : undefined));
  }

  /** Counts visitors per member, with all other members last. Undefined if the table has no visitor data. */
  visitorsByMember(name: TableName, range: SlotRange): readonly number[] | undefined {
    const members = this.cube.who.members[name];
    return members && this.#countVisitors(range, this.cells(name).names.length + 1, (entry) => members[entry]);
  }

  /** Counts the distinct visitors that pass the filters, in each of `groups` groups. */
  #countVisitors([from, to]: SlotRange, groups: number, groupOf: (entry: number) => number | undefined): number[] {
    const { who } = this.cube;
    const [kinds, sections] = [this.#kinds(), this.#sections()];
    const found = Array.from({ length: groups }, () => new Set<number>());
    for (const [entry, visitor] of who.visitors.entries()) {
      const slot = who.slots[entry] ?? 0;
      if (slot < from || slot >= to) continue;
      if (kinds[who.kinds[entry] ?? 0] && sections[who.sections[entry] ?? 0]) found[groupOf(entry) ?? -1]?.add(visitor);
    }
    return found.map((visitors) => visitors.size / who.share);
  }

  /** Returns which request kinds pass the filters. See `CubeTable.kinds`. */
  #kinds(): readonly boolean[] {
    const { classes, who } = this.selection;
    return Array.from({ length: 12 }, (_, kind) => {
      const isWanted = who === "" || (who === "bots") === ((kind & 1) === 1);
      return isWanted && (classes.size === 0 || classes.has(kind >> 1));
    });
  }

  #sections(): readonly boolean[] {
    return this.cube.sections.map((section) => section.startsWith(this.selection.section));
  }
}

const NO_CELLS = {
  sql: "",
  names: [],
  distinct: 0,
  members: [],
  slots: [],
  kinds: [],
  sections: [],
  hits: [],
} as const;

function addCell(sum: Sums, cells: Cells, cell: number): void {
  const hits = cells.hits[cell] ?? 0;
  const kind = cells.kinds[cell] ?? 0;
  sum.hits += hits;
  sum.bytes += cells.bytes?.[cell] ?? 0;
  if ((kind & 1) === 1) sum.bots += hits;
  if (kind >> 1 === 4) sum.clientErrors += hits;
  if (kind >> 1 === 5) sum.serverErrors += hits;
  const bucket = cells.buckets?.[cell];
  if (bucket !== undefined && bucket !== NO_BUCKET) sum.times[bucket] = (sum.times[bucket] ?? 0) + hits;
}

export function addSums(sums: readonly Sums[], [from, to]: SlotRange = [0, sums.length]): Sums {
  const total = noSums();
  for (const sum of sums.slice(from, to)) {
    total.hits += sum.hits;
    total.bots += sum.bots;
    total.bytes += sum.bytes;
    total.clientErrors += sum.clientErrors;
    total.serverErrors += sum.serverErrors;
    sum.times.forEach((hits, bucket) => {
      total.times[bucket] = (total.times[bucket] ?? 0) + hits;
    });
  }
  return total;
}

/** Returns a response time quantile in seconds, accurate to 10%, or 0 without data. */
export function quantile(times: readonly number[], share: number): number {
  let left = share * times.reduce((sum, hits) => sum + (hits ?? 0), 0);
  if (left === 0) return 0;
  for (let bucket = 0; bucket < BUCKET_COUNT; bucket += 1) {
    left -= times[bucket] ?? 0;
    if (left <= 0) return bucketSeconds(bucket);
  }
  return bucketSeconds(BUCKET_COUNT);
}

export function averageTime(times: readonly number[]): number {
  let [hits, seconds] = [0, 0];
  times.forEach((count, bucket) => {
    hits += count;
    seconds += count * bucketSeconds(bucket);
  });
  return hits === 0 ? 0 : seconds / hits;
}

export const longestTime = (times: readonly number[]): number =>
  times.length === 0 ? 0 : bucketSeconds(times.length - 1);
