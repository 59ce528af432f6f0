import { CommandError, EXIT } from "../exit-codes.js";

/** Returns the source that input arguments name, as FROM would: `web:` is short for `web:**`. */
export function sourceOfInputs([source = "", other]: readonly string[]): string {
  if (other === undefined) return source.replace(/^[^:]+:$/, "$&**");
  const advice = "name one source, and select its files with a glob such as 'web:{access,api}.log'";
  throw new CommandError(EXIT.usage, `a cluster query takes one input argument; ${advice}`);
}

/** Makes a query read the source in the input arguments. Without arguments, the parser is not loaded. */
export async function bindInputs(sql: string, inputs: readonly string[]): Promise<string> {
  if (inputs.length === 0) return sql;
  const { bindSource, sourcesOfQuery } = await import("../../engine/sql/compile-query.js");
  const [from = null] = sourcesOfQuery(sql);
  if (from === null) return bindSource(sql, sourceOfInputs(inputs));
  const problem = `the query reads FROM '${from}', but inputs are given too`;
  throw new CommandError(EXIT.usage, `${problem}; use FROM logs, or omit the inputs`);
}
