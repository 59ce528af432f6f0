/**
 * Derives one plan's groups from those of another plan in the same scan, such as paths from URLs. This happens after
 * the base groups are complete. The work is then done once per distinct value instead of once per row, and on one
 * thread, with no merge. Without it, the main scan of an HTML report takes about 10% more CPU time.
 */

import type { Batch, Column } from "../batches/batch.js";
import { noFailures, type Step } from "../batches/step.js";
import type { Address } from "../kernels/kernel-exports.js";
import { BATCH_ROWS } from "../kernels/layout.js";
import { conjunctsOf, isInfallible } from "../operators/conditions.js";
import { fieldsOf } from "../operators/dictionaries/string-uses.js";
import { expressionText } from "../operators/expression-text.js";
import { ExpressionCompiler } from "../operators/expressions.js";
import { compileGroupLookup, type GroupLookup } from "../operators/group-lookup.js";
import type { Expression, FieldExpression, MapPlan } from "../plan.js";
import type { PlanGroups } from "./plan-groups.js";

/** The derived groupings among the plans that share a scan. They are neither scanned nor merged. */
export class DerivedGroups {
  readonly #batch: Batch;
  /** Keyed by derived grouping. */
  readonly #derivations = new Map<PlanGroups, Derivation>();
  readonly #filled = new Set<Derivation>();

  /** Finds the groupings that can be derived from others. */
  constructor(batch: Batch, groupings: readonly PlanGroups[]) {
    this.#batch = batch;
    const bases = new Set<PlanGroups>();
    for (const base of groupings) {
      const [field] = base.plan.keys;
      if (field?.kind !== "field" || this.has(base)) continue;
      // A base cannot itself be derived, because it must be complete first.
      const candidates = groupings.filter((one) => one !== base && !this.has(one) && !bases.has(one));
      const derived = candidates.filter((one) => isDerivable(one, base, field));
      if (derived.length === 0) continue;
      bases.add(base);
      const derivation = { base, derived };
      for (const one of derived) this.#derivations.set(one, derivation);
    }
  }

  has(grouping: PlanGroups): boolean {
    return this.#derivations.has(grouping);
  }

  /** Returns the grouping that is actually scanned: its base if it is derived, and otherwise itself. */
  baseOf(grouping: PlanGroups): PlanGroups {
    return this.#derivations.get(grouping)?.base ?? grouping;
  }

  /** Call this whenever the base groups change. */
  invalidate(): void {
    this.#filled.clear();
  }

  /**
   * Recomputes the stale groupings in `wanted`. Groups over the memory budget are spilled. May throw
   * a `SpillError`.
   */
  fill(wanted: readonly PlanGroups[]): void {
    for (const [grouping, derivation] of this.#derivations) {
      if (this.#filled.has(derivation) || !wanted.includes(grouping)) continue;
      derivation.program ??= new DerivationProgram(this.#batch, derivation.base, derivation.derived);
      derivation.program.fill();
      this.#filled.add(derivation);
    }
  }
}

interface DerivedPart {
  readonly grouping: PlanGroups;
  /** Extra filter conditions, all of which must be true. */
  readonly conditions: readonly Column[];
  readonly lookUp: GroupLookup;
}

/** A base grouping and the groupings derived from it. */
interface Derivation {
  readonly base: PlanGroups;
  readonly derived: readonly PlanGroups[];
  /** Compiled lazily, because only one thread needs it. */
  program?: DerivationProgram;
}

class DerivationProgram {
  readonly #batch: Batch;
  readonly #base: PlanGroups;
  readonly #parts: readonly DerivedPart[];
  readonly #steps: readonly Step[];
  readonly #field: Column;
  readonly #entries: Address;
  readonly #selected: Address;

  constructor(batch: Batch, base: PlanGroups, derived: readonly PlanGroups[]) {
    this.#batch = batch;
    this.#base = base;
    this.#field = batch.newColumn("string");
    this.#entries = batch.newList();
    this.#selected = batch.newList();
    const compiler = new ExpressionCompiler(batch, { column: () => this.#field });
    this.#parts = derived.map((grouping) => {
      const { plan, tables } = grouping;
      const [table] = tables;
      if (table === undefined) throw new Error("Assertion failed: a partial has a group table");
      const conditions = (extraConditions(plan, base.plan) ?? []).map((condition) => compiler.compile(condition));
      const keys = plan.keys.map((key) => compiler.compile(key));
      return { grouping, conditions, lookUp: compileGroupLookup(compiler, table.groups, keys, batch.selection) };
    });
    this.#steps = compiler.takeSteps();
  }

  fill(): void {
    for (const { grouping } of this.#parts) grouping.empty();
    const spilled = this.#base.spilledGroups();
    if (spilled === undefined) this.#mergeAll();
    else for (const _range of spilled.ranges()) this.#mergeAll();
  }

  #mergeAll(): void {
    const { kernels, probe, sources } = this.#batch;
    const [table] = this.#base.tables;
    if (table === undefined) return;
    const { groups } = table;
    for (const { start, end } of groups.blocks()) {
      for (let row = start; row < end; row = groups.probedTo) {
        const count = kernels.call.probeRows(groups.address, probe, sources, row, end, BATCH_ROWS, 0, 1);
        this.#merge(count, groups.accumulatorBytes);
        for (const { grouping } of this.#parts) grouping.keepBounded();
      }
    }
  }

  /** Processes the `count` base rows listed in `batch.sources`. */
  #merge(count: number, accumulatorBytes: number): void {
    const { kernels, live, selection, sources, groups } = this.#batch;
    const { call, memory } = kernels;
    // Copy the list, because the steps overwrite `batch.sources`.
    call.copyMemory(this.#entries, sources, count * 4);
    memory.bytes.fill(1, live, live + count);
    call.loadEntryStrings(this.#entries, accumulatorBytes, this.#field.vector, count);
    for (const step of this.#steps) step(count, noFailures());
    for (const { grouping, conditions, lookUp } of this.#parts) {
      memory.bytes.fill(1, live, live + count);
      for (const { vector } of conditions) call.keepTrue(vector, live, count);
      const found = call.selectLive(live, count, selection);
      if (found === 0) continue;
      lookUp(found);
      call.gatherGroups(this.#entries, selection, found, this.#selected);
      for (const { aggregate, offset } of grouping.schema.groups.accumulators) {
        aggregate.mergeKernel(call)(groups, this.#selected, found, offset);
      }
    }
  }
}

/** Whether a plan's groups can be derived from a base plan that groups by one string field. */
function isDerivable({ plan, schema }: PlanGroups, { plan: base }: PlanGroups, field: FieldExpression): boolean {
  const isPlain = [plan, base].every(
    ({ rows, ofUnparsed, input, unnests }) => (rows ?? ofUnparsed ?? input ?? unnests) === undefined,
  );
  if (!isPlain || field.type !== "string" || base.keys.length !== 1 || schema.sides.length > 0) return false;
  const conditions = extraConditions(plan, base);
  if (conditions === undefined || !haveSameAggregates(plan, base)) return false;
  return [...plan.keys, ...conditions].every((expression) => {
    const [only, other] = fieldsOf(expression);
    return other === undefined && only?.name === field.name && only.type === field.type && isInfallible(expression);
  });
}

const haveSameAggregates = (one: MapPlan, other: MapPlan): boolean =>
  JSON.stringify(one.aggregates) === JSON.stringify(other.aggregates);

/**
 * Returns the conditions that a plan adds to those of the base, or undefined if it lacks any of the base's conditions.
 */
function extraConditions({ filter }: MapPlan, base: MapPlan): readonly Expression[] | undefined {
  const conditions = conjunctsOf(filter);
  const known = new Set(conjunctsOf(base.filter).map(expressionText));
  const extra = conditions.filter((condition) => !known.has(expressionText(condition)));
  return conditions.length - extra.length < known.size ? undefined : extra;
}
