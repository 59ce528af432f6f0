import type { JobRequest } from "../../job/request.js";
import { confinedInput, confinement } from "../../sources/model/confinement.js";
import { usageError } from "../exit-codes.js";

/** Expands `web:` to `web:**`. */
export const sourceOfInput = (input: string): string => input.replace(/^[^:]+:$/, "$&**");

/**
 * Makes a query read the input arguments. A single input is written into the SQL, which keeps job listings readable.
 * Without arguments, the parser is not loaded.
 */
export async function bindInputs(sql: string, inputs: readonly string[]): Promise<Pick<JobRequest, "sql" | "inputs">> {
  const [first, second] = inputs;
  if (first === undefined) return { sql };
  const { bindSource, sourcesOfQuery } = await import("../../engine/front/sql.js");
  const [from = null] = sourcesOfQuery(sql);
  const bound = second === undefined ? bindSource(sql, sourceOfInput(first)) : sql;
  if (from === null) return bound === sql ? { sql, inputs } : { sql: bound };
  const problem = `the query reads FROM '${from}', but inputs are given too`;
  throw usageError(`${problem}; use FROM logs, or omit the inputs`);
}

/** Applies {@link confinedInput} to the sources that the queries name. */
export async function confinedQueries(queries: readonly string[]): Promise<readonly string[]> {
  if (confinement() === undefined) return queries;
  const { mapSources } = await import("../../engine/front/sql.js");
  return queries.map((sql) => mapSources(sql, confinedInput));
}
