/**
 * A column takes precedence over an alias of the same name, even if it is a key that no sample contains. A field inside text does so
 * only if the name is used before the alias is defined, as in `SELECT took AS ms, 1 AS took`.
 */

import { isDeepStrictEqual } from "node:util";
import {
  type CompileOptions,
  compileQuery,
  type FieldName,
  type FieldsOfFiles,
  QueryError,
} from "../../engine/front/sql.js";
import type { QueryPlan } from "../../engine/plan.js";

/**
 * Like `compileQuery`, but reports an alias as an unknown column if the files may have a column that would change the plan.
 * `hasKeys` says whether any format has keys.
 */
export function compileUnlessShadowed(sql: string, options: CompileOptions, hasKeys: boolean): QueryPlan {
  const aliases = new Map<string, FieldName>();
  const searches = new Map<string, QueryError>();
  const onAlias = (alias: FieldName, search: QueryError | undefined): void => {
    aliases.set(alias.name.toLowerCase(), alias);
    if (search !== undefined) searches.set(alias.name.toLowerCase(), search);
  };
  const plan = compileQuery(sql, { ...options, onAlias });
  for (const [key, alias] of aliases) {
    const mayBeKey = hasKeys && options.mayBeColumn?.(alias.name) === true;
    const search = mayBeKey
      ? new QueryError("unknown-column", sql, 0, `unknown column "${alias.name}"`, { column: alias.name })
      : searches.get(key);
    if (search !== undefined && wouldChange(plan, sql, withColumn(options, alias))) throw search;
  }
  return plan;
}

/**
 * Usually the key would only make the query invalid, as in `SELECT lower(a) AS b, count(*) GROUP BY b`. The alias is then the
 * only possible reading, which saves a search of the files.
 */
function wouldChange(plan: QueryPlan, sql: string, options: CompileOptions): boolean {
  try {
    return !isDeepStrictEqual(plan, compileQuery(sql, options));
  } catch (error) {
    return !(error instanceof QueryError && error.code === "grouping");
  }
}

function withColumn(options: CompileOptions, column: FieldName): CompileOptions {
  const add = <Files extends FieldsOfFiles>(files: Files): Files => ({
    ...files,
    fields: [...files.fields, { ...column, isHidden: true }],
  });
  const fieldsOf = options.fieldsOf && new Map([...options.fieldsOf].map(([from, files]) => [from, add(files)]));
  return { ...add(options), ...(fieldsOf && { fieldsOf }) };
}
