/** A column takes precedence over an alias of the same name, even if it is a key that no sample contains. */

import { isDeepStrictEqual } from "node:util";
import {
  type CompileOptions,
  compileQuery,
  type FieldName,
  type FieldsOfFiles,
  QueryError,
} from "../../engine/front/sql.js";
import type { QueryPlan } from "../../engine/plan.js";

/** Like `compileQuery`, but reports an alias as an unknown column if the files may have a key that would change the plan. */
export function compileUnlessShadowed(sql: string, options: CompileOptions): QueryPlan {
  const aliases = new Map<string, FieldName>();
  const plan = compileQuery(sql, { ...options, onAlias: (alias) => aliases.set(alias.name.toLowerCase(), alias) });
  for (const alias of aliases.values()) {
    if (wouldChange(plan, sql, withColumn(options, alias)) && options.mayBeColumn?.(alias.name) === true) {
      throw new QueryError("unknown-column", sql, 0, `unknown column "${alias.name}"`, { column: alias.name });
    }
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
