/** Compiles the searches, the filter and the variables of a dashboard for the logs of one snapshot. */

import { allOf } from "../../analysis/search/matches.js";
import { searchScopeOf } from "../../analysis/search/with-predicate.js";
import { sqlName, sqlString } from "../../base/sql-text.js";
import { mayHaveCaseTwins } from "../../charts/condition-search.js";
import type { Snapshot } from "../../client/query-client.js";
import { fieldTerm, NODE, parseSearch, type Search, SearchCompiler } from "../../engine/front/search.js";

export interface Selection {
  readonly filter: Search;
  /** The selected value of each variable. */
  readonly variables: ReadonlyMap<string, string>;
}

/** What is left of a {@link Selection} without the fields that the logs lack. */
export interface AppliedFilter {
  readonly condition: string;
  readonly terms: readonly string[];
  readonly ignoredFields: readonly string[];
}

export class PanelFilter {
  readonly compiler: SearchCompiler;
  readonly #selection: Selection;
  readonly #fields: Snapshot["fields"];
  /** The SQL of the node, or of the directory that stands for it among local files. */
  readonly #node: string;
  /** All values of a variable in the range, if they are known. */
  readonly valuesOf = new Map<string, readonly string[]>();

  private constructor(compiler: SearchCompiler, selection: Selection, fields: Snapshot["fields"], node: string) {
    this.compiler = compiler;
    this.#selection = selection;
    this.#fields = fields;
    this.#node = node;
  }

  /** `searches` are those of the panels, and `names` the fields that {@link lacks} will be asked about. */
  static async of(
    snapshot: Snapshot,
    selection: Selection,
    searches: readonly Search[],
    names: readonly string[],
  ): Promise<PanelFilter> {
    const { fields, traits } = snapshot;
    // A search for each name makes the compiler find out whether it is a field.
    const probes = [...names, ...selection.variables.keys()].map((name) =>
      parseSearch(fieldTerm(columnOf(name, fields), "x")),
    );
    const all = [selection.filter, ...searches, ...probes];
    const scope = await searchScopeOf(snapshot, [...all, parseSearch("node:x")]);
    const node = traits.hasNodes ? "_node" : fields.has(NODE) ? NODE : (scope.machine ?? NODE);
    return new PanelFilter(new SearchCompiler(all, scope), selection, fields, node);
  }

  /** Returns the column that a dashboard means by a name, such as `_level` for `level`. */
  columnOf(name: string): string {
    return columnOf(name, this.#fields);
  }

  sqlOf(name: string): string {
    const column = this.columnOf(name);
    return column === "_node" ? this.#node : sqlName(column);
  }

  /** Whether a query has shown that the logs have no such field. */
  lacks(name: string): boolean {
    const column = this.columnOf(name);
    return this.compiler.unknownNames.includes(column === "_node" ? this.#node : column);
  }

  /** `except` is a variable to leave out. */
  applied(except?: string): AppliedFilter {
    const terms = this.#selection.filter.terms.map(({ text }) => {
      const search = parseSearch(text);
      return { text, search, lacking: this.compiler.namesTakenAsText(search) };
    });
    const kept = terms.filter(({ lacking }) => lacking.length === 0);
    const variables = [...this.#selection.variables].filter(([name]) => name !== except);
    const set = variables.filter(([name]) => !this.lacks(name));
    // Unlike a search term, this matches the value from the menu exactly, whatever its case and type.
    const tests = set.map(([name, value]) => `CAST(${this.sqlOf(name)} AS VARCHAR) = ${sqlString(value)}`);
    const lacking = [
      ...terms.flatMap((term) => term.lacking),
      ...variables.flatMap(([name]) => (this.lacks(name) ? name : [])),
    ];
    return {
      condition: allOf(...kept.map(({ search }) => this.compiler.predicate(search)), ...tests),
      terms: [...kept.map(({ text }) => text), ...set.map(([name, value]) => this.#termOf(name, value))],
      ignoredFields: [...new Set(lacking)],
    };
  }

  /** A plain term is easier to read, but ignores case. It is used only if the value has no other spelling. */
  #termOf(variable: string, value: string): string {
    const column = this.columnOf(variable);
    const isTwin = (other: string): boolean => other !== value && other.toLowerCase() === value;
    const hasTwins = this.valuesOf.get(variable)?.some(isTwin) ?? true;
    return fieldTerm(column, value, hasTwins && mayHaveCaseTwins(column, value));
  }
}

/** As in a search, `level` and `node` are the canonical columns. So is `pattern`, unless the logs have such a field. */
const columnOf = (name: string, fields: Snapshot["fields"]): string =>
  name === "level" || name === NODE || (name === "pattern" && !fields.has(name)) ? `_${name}` : name;
