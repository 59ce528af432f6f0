/** Accepts the query in any position among the input arguments. */

const SQL_START = /^(?:\s|\(|--.*\n)*(?:SELECT|WITH)\b/i;

/** Whether an argument is SQL rather than a file name. */
export const isSql = (argument: string): boolean => SQL_START.test(argument);

/** Separates the query from the inputs. */
export function separateQuery(sql: string, files: readonly string[]): readonly [sql: string, files: readonly string[]] {
  const at = isSql(sql) ? -1 : files.findIndex(isSql);
  const query = files[at];
  return query === undefined ? [sql, files] : [query, [sql, ...files.toSpliced(at, 1)]];
}
