/**
 * The one place where a search becomes a SQL condition for particular logs. `search`, `tail`, rules, `why`, `patterns` and
 * the console all use it, so they match the same records.
 *
 * Only a query can tell whether a name is a field, because a JSON key may first appear in any record. So every name is
 * assumed to be one, and the search is compiled again when a query fails on an unknown column.
 */

import { messageOf } from "../../base/message-of.js";
import { type Note, noteOf } from "../../job/note.js";
import { LABEL_PREFIX } from "../../job/pods.js";
import { queryErrorOf } from "../../job/query-error-details.js";
import { QueryError } from "../errors/query-error.js";
import {
  CONTAINER_TEXT,
  EMBEDDED_NAMES,
  FILLED_MESSAGE,
  IGNORED_LINE,
  isOptionalColumn,
} from "../formats/model/pick.js";
import { isCidrRange } from "../functions/scalar/addresses.js";
import { quantityOf } from "../functions/scalar/quantity.js";
import type { Search } from "./parse-search.js";
import { leavesOf } from "./parse-search.js";
import { isNodeTest, NODE, type SearchScope, ZONE } from "./search-scope.js";
import { fieldNamesOf, fieldTestsOf, hasSeveralWords, searchPredicate } from "./search-sql.js";

const LABEL_HINT = "; the labels of pods need nodes that run with --kubernetes-node";

export class SearchCompiler {
  readonly #searches: readonly Search[];
  readonly #scope: SearchScope;
  /** The names that no query has rejected. */
  readonly #fields: Set<string>;
  /** The rejected names, each with a similar name that is a field, if there is one. */
  readonly #rejected = new Map<string, string | undefined>();

  /** `searches` run in the same query. */
  constructor(searches: readonly Search[], scope: SearchScope) {
    this.#searches = searches;
    this.#scope = scope;
    this.#fields = new Set([...searches.flatMap(fieldNamesOf), EMBEDDED_NAMES, IGNORED_LINE]);
    if (scope.hasContainerText !== false) this.#fields.add(CONTAINER_TEXT);
    if (scope.hasTemplates !== false && searches.some(({ root }) => hasSeveralWords(root)))
      this.#fields.add(FILLED_MESSAGE);
    if (scope.hasNodeField !== false && searches.some(testsNode)) this.#fields.add(NODE);
  }

  /** The names in the searches that are not fields. */
  get unknownNames(): readonly string[] {
    return [...this.#rejected.keys()].filter((name) => !isOptionalColumn(name));
  }

  /**
   * Returns a condition for `FROM records()`. `search` must consist of terms of this compiler's searches. Throws a
   * QueryError that points into the search text.
   */
  predicate(search: Search): string {
    return searchPredicate(search, (name) => this.#fields.has(name), this.#scope);
  }

  /** Takes the error of a query. Returns whether the predicates have changed, so that the query should run again. */
  recover(error: unknown): boolean {
    const { column: name = "", suggestion } = queryErrorOf(error) ?? {};
    if (!this.#fields.delete(name)) return false;
    // Suggesting `_node` would not help: it is NULL wherever `node:` is taken as text.
    this.#rejected.set(name, name === NODE ? undefined : suggestion);
    return true;
  }

  /**
   * Calls `query` until it does not fail on an unknown name, unless that name is `required`. An error about a value points
   * into the search that has it.
   */
  async run<Output>(query: () => Promise<Output>, required: readonly string[] = []): Promise<Output> {
    for (;;) {
      try {
        return await query();
      } catch (error) {
        if (!this.recover(error)) throw this.#typeErrorOf(error) ?? error;
        if (this.#searches.some((search) => this.namesTakenAsText(search).some((name) => required.includes(name))))
          throw error;
      }
    }
  }

  /** Returns the distinct names whose tests in `search` are searched for as text, although the user probably meant a field. */
  namesTakenAsText(search: Search): readonly string[] {
    const { hasNodes, machine } = this.#scope;
    const tests = fieldTestsOf(search.root).filter((test) => {
      const hasFallback = isNodeTest(test) ? hasNodes || machine !== undefined : test.name === ZONE && hasNodes;
      return this.#rejected.has(test.name) && !hasFallback;
    });
    return [...new Set(tests.map(({ name }) => name))];
  }

  /** Explains the terms that may not mean what the user expects. Call it after a query has succeeded. */
  notes(search: Search): readonly Note[] {
    const notes = this.namesTakenAsText(search).map((name) => {
      const suggestion = this.#rejected.get(name);
      const hint =
        name.startsWith(LABEL_PREFIX) && this.#fields.has(CONTAINER_TEXT)
          ? LABEL_HINT
          : suggestion === undefined
            ? ""
            : `; did you mean "${suggestion}"?`;
      const text = `"${name}" is not a field, so the term was searched for as text${hint}`;
      return noteOf("not-a-field", text, [], { name });
    });
    for (const { name, operator, value } of fieldTestsOf(search.root)) {
      if (operator === ":" || value.kind !== "word" || !this.#fields.has(name) || !hasUnknownUnit(value.text)) continue;
      const text = `${value.text} is not a size or a duration, so it was compared as text; write it like 1.5MB or 200ms`;
      notes.push(noteOf("unknown-unit", text));
    }
    for (const range of bareRangesOf(search.root)) {
      const text = `${range} was searched for as text; to match the addresses in that range, name a field, as in _client:${range}`;
      notes.push(noteOf("range-as-text", text));
    }
    if (this.#scope.hasNodes && this.#fields.has(NODE) && testsNode(search)) {
      const text = 'node: selects a node of the cluster; to select the field "node", write `node`:';
      notes.push(noteOf("ambiguous-node", text));
    }
    return notes;
  }

  /** If a query failed because a value does not fit its field, returns an error that points into the search instead of the SQL. */
  #typeErrorOf(error: unknown): QueryError | undefined {
    const operand = queryErrorOf(error)?.operand;
    for (const { text, root } of this.#searches) {
      const test = fieldTestsOf(root).find(({ name, value }) => operand === name || operand === value.text);
      if (test === undefined) continue;
      // The rest of the message is advice for SQL.
      const [problem = ""] = messageOf(error).split(/[;\n]/);
      const advice = `to search for this term as text, write ${JSON.stringify(test.asText.text)}`;
      return new QueryError("type-mismatch", text, test.position, `${problem}; ${advice}`);
    }
    return undefined;
  }
}

/** Returns the CIDR ranges that have neither a field nor quotes. */
const bareRangesOf = (root: Search["root"]): readonly string[] =>
  leavesOf(root).flatMap((node) => (node.kind === "word" && isCidrRange(node.text) ? node.text : []));

const hasUnknownUnit = (text: string): boolean => /^\d[\d.,]*[a-z]+$/i.test(text) && quantityOf(text) === null;

/** Reports a mistake before any input is opened. Throws a QueryError that points into the search text. */
export function checkSearch(search: Search): void {
  searchPredicate(search);
}

export const testsNode = ({ root }: Search): boolean => fieldTestsOf(root).some(isNodeTest);
