/** Chooses the inputs of a command that names none. */

import type { ClientOptions } from "./query-client.js";

/**
 * Without inputs, and unless `sql` names some in FROM, selects every source that the user may read, or else piped input.
 * Throws a CommandError if there is neither.
 */
export async function withDefaultInputs(options: ClientOptions, sql?: string): Promise<ClientOptions> {
  if (options.inputs.length > 0 || (sql !== undefined && (await namesInputs(sql)))) return options;
  return { ...options, ...(await (await import("./remote/all-sources.js")).allSources(options.node)) };
}

async function namesInputs(sql: string): Promise<boolean> {
  const { sourcesOfQuery } = await import("../engine/front/sql.js");
  return sourcesOfQuery(sql).some((from) => from !== null);
}
