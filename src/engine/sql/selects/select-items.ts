/** Expands `*` in the select list, and names the output columns. */

import { synonymsOf } from "../../formats/model/synonyms.js";
import { type Expression, isInnerName, type OutputColumn } from "../../plan.js";
import type { ExpressionBinder } from "../expressions/bind-expression.js";
import type { SyntaxExpression, SyntaxItem, SyntaxSelect, SyntaxSource } from "../parsing/syntax.js";
import { type FieldName, FieldNames } from "../scope.js";
import { tableNamed } from "../tree/table-names.js";
import { isCommon } from "./relation.js";

/** `SELECT *, *` and self-joins double the columns at every level of subqueries. */
const MAX_STAR_COLUMNS = 16_384;

export interface BoundItem {
  readonly item: SyntaxItem;
  readonly expression: Expression;
}

/** Replaces each `*` with all columns. `_raw` is included only if the logs have no other columns. */
export function expandStars(
  binder: ExpressionBinder,
  select: SyntaxSelect,
  columns: readonly FieldName[],
): readonly SyntaxItem[] {
  let { source } = select;
  while (source.kind === "join" && source.filter !== undefined) source = source.left;
  const readsLogs = source.kind !== "query";
  const shown = readsLogs
    ? shownFields(columns, source.kind === "logs" && source.readsUnparsed)
    : columns.filter(({ name }) => !isInnerName(name));
  const items: SyntaxItem[] = [];
  for (let before = 0; before <= select.items.length; before += 1) {
    for (const { start, end, qualifier, excluded, replaced = [] } of select.stars.filter(
      (star) => star.before === before,
    )) {
      const left = new Set(excluded.map((name) => name.toLowerCase()));
      const starred = qualifier === null ? null : starredTable(binder, source, qualifier, start);
      const selected = starred === null ? shown : ofTable(shown, starred, binder.context.fields);
      for (const { name, table = null } of selected) {
        if (left.has(name.toLowerCase())) continue;
        const expression: SyntaxExpression = { kind: "name", qualifier: qualifier ?? table, name, start, end };
        const replacement = replaced.find(({ alias }) => alias?.toLowerCase() === name.toLowerCase());
        if (items.push(replacement ?? { expression, alias: null, start, end }) <= MAX_STAR_COLUMNS) continue;
        throw binder.failure(
          "too-long",
          start,
          `* expands to more than ${MAX_STAR_COLUMNS} columns; name the ones you need`,
        );
      }
      const unused = replaced.find((item) => !items.includes(item));
      if (unused !== undefined && !binder.context.fields.areOpen) {
        const problem = `* has no column "${unused.alias}" to replace; add the expression to the select list instead`;
        throw binder.failure("unknown-column", unused.start, problem);
      }
    }
    const item = select.items[before];
    if (item !== undefined) items.push(item);
  }
  return items;
}

/** Returns the columns of `table.*`. Among the columns of `*`, a USING column belongs only to the left table. */
function ofTable(shown: readonly FieldName[], starred: string, fields: FieldNames): readonly FieldName[] {
  const selected = shown.filter(({ table = null }) => table === null || table.toLowerCase() === starred);
  const own = fields.ofTable(starred);
  const candidates = new FieldNames([...selected, ...shown.filter(({ isShared }) => isShared)]);
  const withShared = shownFields(own.all()).filter(({ name }) => candidates.get(name) !== undefined);
  return own !== fields && withShared.length >= selected.length ? withShared : selected;
}

/** Returns the lowercase name that the columns of `qualifier.*` carry in a JOIN, which is the last name of their table. */
function starredTable(binder: ExpressionBinder, source: SyntaxSource, qualifier: string, start: number): string {
  const written = qualifier.toLowerCase();
  if (source.kind !== "join") return written;
  if (!binder.context.qualifiers.has(written))
    throw binder.failure("unknown-table", start, `unknown table "${qualifier}"; use a name or alias from FROM`);
  return tableNamed(source, qualifier)?.qualifiers.at(-1)?.toLowerCase() ?? written;
}

/** Returns the fields of logs that `*` selects. */
export function shownFields(fields: readonly FieldName[], readsUnparsed = false): readonly FieldName[] {
  const own = fields.filter(({ name, isHidden }) => isHidden !== true && !isCommon(name));
  return own.length > 0 ? own : fields.filter(({ name }) => name === "_raw" || (name === "_file" && readsUnparsed));
}

export function outputColumns(
  binder: ExpressionBinder,
  items: readonly BoundItem[],
  rewrite: (expression: Expression) => Expression,
): readonly OutputColumn[] {
  const taken = new Map<string, number>();
  return items.map(({ item, expression }) => ({
    name: takeName(item.alias ?? columnName(binder, item, expression), taken),
    expression: rewrite(expression),
  }));
}

/** A plain column reference keeps its field's name. A synonym or any other expression is named as it was written. */
function columnName(binder: ExpressionBinder, item: SyntaxItem, expression: Expression): string {
  if (item.expression.kind === "name") {
    const written = item.expression.name;
    const { qualifier } = item.expression;
    const { fields } = binder.context;
    const column = (qualifier === null ? fields : fields.ofTable(qualifier)).get(written);
    if (column?.definition !== undefined) return column.name;
    if (fields.escapedSpellings(written).length > 0) return written;
    if (expression.kind === "field") {
      return synonymsOf(written).includes(expression.name.toLowerCase()) ? written : expression.name;
    }
  }
  return binder.context.sql.slice(item.start, item.end).replace(/\s+/g, " ");
}

/**
 * Numbers a duplicate name, which would otherwise collide in JSON output. `taken` has the last number for each name, so
 * that the search resumes there: a query can have 30,000 columns of one name.
 */
function takeName(name: string, taken: Map<string, number>): string {
  let number = taken.get(name) ?? 0;
  let free = name;
  while (taken.has(free)) {
    number += 1;
    free = `${name}_${number}`;
  }
  taken.set(name, number);
  if (free !== name) taken.set(free, 0);
  return free;
}
