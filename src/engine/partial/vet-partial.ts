/** Checks the partial of an untrusted node, so that merging it can only add that node's own rows. */

import { canonicalJson } from "../../base/canonical-json.js";
import { areDroppedValid } from "../../job/dropped-values.js";
import { NO_COUNTERS } from "../../job/result.js";
import type { Accumulator, FoundGroups } from "../accumulator.js";
import { PartialError } from "../errors/partial-error.js";
import { mayHaveRows } from "../file-filter.js";
import { ROW } from "../kernels/layout.js";
import { type Expression, type MapPlan, mapPlanDigest, POSITION_FILE_BYTES } from "../plan.js";
import { FINDING_LIMITS } from "./bounded-findings.js";
import { rowOffsets } from "./group-bucket.js";
import { beginPartial, finishPartial, openPartial } from "./partial-format.js";
import { partialSchemaOf } from "./partial-schema.js";
import { locateKey, type RowSchema } from "./row-schema.js";

/** What is known about the input of a partial. */
export interface PartialOwner {
  /** The value of `_node`. */
  readonly node: string;
  readonly sources: readonly string[];
  /** The indexes that its files have in the positions of rows. */
  readonly slots: readonly { readonly first: number; readonly count: number }[];
}

/** Counts wrap when they are merged, so a huge one would subtract from those of other nodes. */
const MAX_COUNT = 2 ** 40;
const MAX_BYTES = 2 ** 46;

const invalid = (problem: string): PartialError => new PartialError("malformed", problem);

/** Returns the tables of a plan's partials, in order. */
function layoutsOf(map: MapPlan): readonly { readonly plan: MapPlan; readonly schema: RowSchema }[] {
  const plans = [map, ...new Map(map.also?.map((plan) => [canonicalJson(plan), plan])).values()];
  return plans.flatMap((plan) => partialSchemaOf(plan).tables.map((schema) => ({ plan, schema })));
}

/** Returns the partial of no input, which replaces an invalid one. */
export function emptyPartial(map: MapPlan): Uint8Array {
  const contents = { counters: NO_COUNTERS, coverageBytes: 0 };
  const { partial } = beginPartial(
    mapPlanDigest(map),
    contents,
    layoutsOf(map).map(({ schema }) => ({ schema, rowCount: 0, rowsBytes: 0 })),
  );
  finishPartial(partial, contents);
  return partial;
}

/** `accumulator` is empty, and belongs to `map`. Throws a {@link PartialError}. */
export function vetPartial(accumulator: Accumulator, map: MapPlan, partial: Uint8Array, owner: PartialOwner): void {
  const also = map.also ?? [];
  const layouts = layoutsOf(map);
  const { tables, counters, coverageBytes } = openPartial(
    partial,
    mapPlanDigest(map),
    layouts.map(({ schema }) => schema),
  );
  const { lines, unparsed, malformedFields, bytes, findings = [], dropped = [] } = counters;
  if (Math.max(lines, unparsed, malformedFields) >= MAX_COUNT || Math.max(bytes, coverageBytes) >= MAX_BYTES)
    throw invalid("a counter is too large");
  const characters = findings.reduce((sum, { field }) => sum + field.length, 0);
  if (
    findings.length > FINDING_LIMITS.count ||
    characters > FINDING_LIMITS.characters ||
    findings.some(({ position }) => !Number.isFinite(position))
  )
    throw invalid("its findings are invalid");
  if (!areDroppedValid(dropped, MAX_COUNT)) throw invalid("its dropped values are invalid");
  // This validates the structure of the rows, on which the other checks rely.
  accumulator.absorb(partial);
  for (const [index, { plan, schema }] of layouts.entries())
    vetRows(plan, schema, tables[index]?.rows ?? new Uint8Array(), owner);
  const found = [accumulator, ...accumulator.foundBy([...also.keys()])];
  for (const [index, groups] of found.entries()) readSideTables(also[index - 1] ?? map, groups);
}

function vetRows({ also: _, ...plan }: MapPlan, schema: RowSchema, bytes: Uint8Array, owner: PartialOwner): void {
  if (bytes.length > 0 && !mayHaveRows(plan, { _node: owner.node }))
    throw invalid("it has rows, although the filter excludes its node");
  const rows = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const counts = schema.accumulators.filter(({ aggregate }) => aggregate.name === "count");
  const checks = plan.keys.flatMap((key, index) => {
    const [rule, place] = [keyRuleOf(key, owner), schema.keys[index]];
    return rule && place ? { ...rule, place, index } : [];
  });
  for (const row of rowOffsets(view, schema.accumulatorBytes)) {
    const keyAt = row + ROW.accumulators + schema.accumulatorBytes;
    const [keyLength, nulls] = [rows.readUInt32LE(row + ROW.keyLength), rows.readUInt32LE(row + ROW.nullMask)];
    for (const { offset } of counts)
      if (rows.readUInt32LE(row + offset + 4) >= MAX_COUNT / 2 ** 32) throw invalid("a count is too large");
    for (const { isValid, problem, place, index } of checks) {
      const { start, length } = locateKey(schema, place, view, keyAt, keyLength);
      if ((nulls >>> index) & 1 || !isValid(rows.subarray(keyAt + start, keyAt + start + length)))
        throw invalid(problem);
    }
  }
}

interface KeyRule {
  readonly isValid: (key: Buffer) => boolean;
  readonly problem: string;
}

function keyRuleOf(key: Expression, { node, sources, slots }: PartialOwner): KeyRule | undefined {
  if (key.kind === "position") {
    const isValid = (position: Buffer): boolean => {
      const file = Math.floor(position.readUInt32LE(4) / (POSITION_FILE_BYTES / 2 ** 32));
      return slots.some(({ first, count }) => file >= first && file < first + count);
    };
    return { isValid, problem: "a row has the position of another node's file" };
  }
  if (key.kind !== "field" || key.type !== "string") return undefined;
  if (key.name === "_node") return { isValid: (name) => name.toString() === node, problem: "a row names another node" };
  if (key.name !== "_file") return undefined;
  return {
    isValid: (name) => sources.includes(name.toString("utf8", 0, name.indexOf(":"))),
    problem: "a row names another source",
  };
}

/** The rows of side tables are otherwise checked only when a query is finished, where their sender is no longer known. */
function readSideTables(plan: MapPlan, groups: FoundGroups): void {
  const listed = partialSchemaOf(plan).results.flatMap(({ kind }, index) => (kind === "listed" ? index : []));
  if (listed.length === 0) return;
  for (const rows of groups.spilledGroups()?.ranges() ?? [groups.rows()]) {
    rows.forEachRow((row) => {
      for (const aggregate of listed) rows.aggregateValue(row, aggregate);
    });
  }
}
