/** Writes values and names as SQL text. Code that builds a query quotes everything with these functions. */

export const sqlString = (text: string): string => `'${text.replaceAll("'", "''")}'`;

export const sqlName = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** Quotes a name only if it is not one word, for SQL that people read. */
export const readableSqlName = (name: string): string => (/^[a-z_]\w*$/i.test(name) ? name : sqlName(name));

/** `ms` is in Unix milliseconds. */
export const sqlTime = (ms: number): string => `TIMESTAMP '${new Date(ms).toISOString()}'`;

/** Returns the start of the bucket that contains `time`. */
export const sqlBucket = (seconds: number, time = "_time"): string => `time_bucket('${seconds} seconds', ${time})`;

/** Selects the records of one file. `node` is null for a local or shared file. */
export const fileCondition = ({ node, file }: { readonly node: string | null; readonly file: string }): string =>
  `_file = ${sqlString(file)}${node === null ? "" : ` AND _node = ${sqlString(node)}`}`;
