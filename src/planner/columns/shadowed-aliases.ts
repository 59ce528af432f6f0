/**
 * A column takes precedence over an alias of the same name, even if it is a key that no sample contains. A field inside text does so
 * only if the name is used before the alias is defined, as in `SELECT took AS ms, 1 AS took`.
 */

import { isDeepStrictEqual } from "node:util";
import {
  type AliasUse,
  type CompileOptions,
  compileQuery,
  type FieldName,
  type FieldsOfFiles,
  QueryError,
} from "../../engine/front/sql.js";
import type { QueryPlan } from "../../engine/plan.js";
import { hasFeature } from "../../job/features.js";

/**
 * Like `compileQuery`, but reports an alias as an unknown column if the files may have a column that would change the plan.
 * `hasKeys` says whether any format has keys.
 */
export function compileUnlessShadowed(sql: string, options: CompileOptions, hasKeys: boolean): QueryPlan {
  const uses = new Map<string, AliasUse[]>();
  const onAlias = (use: AliasUse): void => {
    const key = use.alias.name.toLowerCase();
    const earlier = uses.get(key);
    if (earlier === undefined) uses.set(key, [use]);
    else earlier.push(use);
  };
  const plan = compileQuery(sql, { ...options, onAlias });
  for (const usesOfName of uses.values()) {
    const { alias, definitionStart } = usesOfName.at(-1) as AliasUse;
    const isUsedEarly = usesOfName.some((use) => use.precedesDefinition);
    const mayBeKey = hasKeys && options.mayBeColumn?.(alias.name) === true;
    const mayBeInText =
      isUsedEarly &&
      hasFeature({ lacking: options.lacking }, "extendedSql") &&
      options.mayBeColumn?.(alias.name, true) === true;
    if (!mayBeKey && !mayBeInText) continue;
    const effect = effectOfColumn(plan, sql, withColumn(options, alias));
    // That one SELECT needs its alias says nothing about an early use in another.
    const isAmbiguous = isUsedEarly && usesOfName.some((use) => use.definitionStart !== definitionStart);
    if (effect === "other-plan" || (effect === "invalid-grouping" && isAmbiguous)) {
      throw new QueryError("unknown-column", sql, 0, `unknown column "${alias.name}"`, { column: alias.name });
    }
  }
  return plan;
}

/**
 * Usually the column would only make the query invalid, as in `SELECT lower(a) AS b, count(*) GROUP BY b`. The alias is then the
 * only possible reading, which saves a search of the files.
 */
function effectOfColumn(
  plan: QueryPlan,
  sql: string,
  options: CompileOptions,
): "none" | "other-plan" | "invalid-grouping" {
  try {
    return isDeepStrictEqual(plan, compileQuery(sql, options)) ? "none" : "other-plan";
  } catch (error) {
    return error instanceof QueryError && error.code === "grouping" ? "invalid-grouping" : "other-plan";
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
