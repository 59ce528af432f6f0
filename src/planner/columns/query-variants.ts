/** Connects one compilation of a query with the variants of its columns: supplies them, and collects how the query uses them. */

import { getOrCreate } from "../../base/get-or-create.js";
import {
  type FieldName,
  fieldsOfMap,
  type Misfit,
  namesPassedTo,
  type PerLogOptions,
  type QueryError,
  type Scope,
} from "../../engine/front/sql.js";
import { columnOfOwnType, type MapPlan, type RecordKey } from "../../engine/plan.js";
import { isSearch, VariedColumns } from "./column-variants.js";
import { queriesOf } from "./computed-fields.js";
import { fractionMisfitsOf } from "./misfits.js";
import { hasDeclaredColumns, hasSeveralLogs, type QueryState } from "./query-state.js";

/** These say where a record comes from. A pair of such a name in a message is about something else, such as another pod. */
const COLUMN_OF_ORIGIN = /^(?:_.*|namespace|pod|container|workload|container[_ ]\w+)$/i;

export class QueryVariants implements PerLogOptions {
  readonly #state: QueryState;
  /** The error that ambiguous values have caused in an earlier compilation. They are NULL as numbers in this one. */
  readonly #avoided: QueryError | undefined;
  readonly #applies: boolean;
  readonly #byFrom = new Map<string | null, VariedColumns>();
  readonly #varied = new Map<string, FieldName>();
  readonly #misfits = new Map<string, Misfit>();

  constructor(state: QueryState, avoided?: QueryError) {
    this.#state = state;
    this.#avoided = avoided;
    this.#applies = hasSeveralLogs(state) && !hasDeclaredColumns(state.request);
  }

  get isSearch(): boolean {
    return isSearch(this.#state);
  }

  get misfits(): readonly Misfit[] {
    return [...this.#misfits.values()];
  }

  onResult({ name, variants = [] }: FieldName, { clause }: Scope): void {
    const extremes = queriesOf(this.#state.request).flatMap((sql) => namesPassedTo(sql, ["min", "max"]));
    const isOrdered = clause === "ORDER BY" || extremes.some((other) => other.toLowerCase() === name.toLowerCase());
    for (const variant of variants) {
      const { ambiguous, reordering } = this.#columnsOf(variant.from);
      if (this.#avoided !== undefined && ambiguous.includes(variant))
        this.onMisfit({ variant, problem: "operation", error: this.#avoided });
      else if (isOrdered && reordering.includes(variant)) this.onMisfit({ variant, problem: "order" });
    }
  }

  onFraction(names: readonly string[]): void {
    for (const { name, variants = [] } of this.#varied.values())
      if (names.includes(name.toLowerCase())) for (const misfit of fractionMisfitsOf(variants)) this.onMisfit(misfit);
  }

  onMisfit(misfit: Misfit): void {
    const key = JSON.stringify([misfit.problem, misfit.converts, misfit.variant.from, misfit.variant.id]);
    if (this.#misfits.get(key)?.error === undefined) this.#misfits.set(key, misfit);
  }

  /** If the ambiguous values of some logs may have caused an error, returns the variants for a compilation that avoids it. */
  without(error: QueryError): QueryVariants | undefined {
    const hasAmbiguous = [...this.#byFrom.values()].some(({ ambiguous }) => ambiguous.length > 0);
    const applies = hasAmbiguous && this.#avoided === undefined && error.code === "type-mismatch";
    return applies ? new QueryVariants(this.#state, error) : undefined;
  }

  /** See `VariedColumns.resolve`. */
  resolve(from: string | null, fields: readonly FieldName[]): readonly FieldName[] {
    if (!this.#applies) return fields;
    const resolved = this.#columnsOf(from).resolve(fields);
    for (const field of resolved) if (field.variants) this.#varied.set(JSON.stringify([from, field.name]), field);
    return resolved;
  }

  /** Tells a scan how to read the columns of its plan in which the formats differ. */
  withVariedKeys(map: MapPlan, from: string | null): MapPlan {
    if (!this.#applies) return map;
    const columns = this.#columnsOf(from);
    const fields = [...fieldsOfMap(map)];
    const branched = fields.flatMap((name) => columnOfOwnType({ kind: "field", type: "string", name }) ?? []);
    const keys = new Map(map.recordKeys?.map((key) => [key.name, key]));
    for (const name of new Set([...fields, ...branched].sort())) {
      const reading = columns.readingOf(name);
      const known = keys.get(name);
      if (reading === undefined) {
        // No format has the column, so the branches tell only the logs of containers from others.
        const varies = { keepsOwnTypes: false, marksFindings: false, mayBeInText: false };
        if (branched.includes(name)) keys.set(name, { ...(known ?? { name, type: "string" }), varies });
        continue;
      }
      const { common, unsampled } = reading;
      const hasBranches = branched.some((other) => other.toLowerCase() === name.toLowerCase());
      const isNamed = columns.isNamed(name);
      const varies: RecordKey["varies"] = {
        keepsOwnTypes: hasBranches,
        marksFindings: isNamed,
        mayBeInText: isNamed && !COLUMN_OF_ORIGIN.test(name),
        ...(isNamed && !columns.isWritten(name) && { isLogSpelling: true }),
      };
      const typing = known?.embedded && { isInferred: true };
      keys.set(name, { ...known, name, type: hasBranches ? unsampled : common.type, ...typing, varies });
    }
    return keys.size === 0 ? map : { ...map, recordKeys: [...keys.values()] };
  }

  #columnsOf(from: string | null): VariedColumns {
    return getOrCreate(this.#byFrom, from, () => new VariedColumns(this.#state, from, this.#avoided !== undefined));
  }
}
