/** Calls a route of the console in this process, over local files. */

import type { Route } from "../../src/service/route.js";
import type { Scope } from "../../src/service/scope.js";

/** Returns the body of the response. */
export async function callRoute(
  { handle }: Route,
  body: object,
  given: Pick<Scope, "inputs" | "dashboards">,
): Promise<string> {
  const parts: string[] = [];
  const scope: Scope = { command: "ui", threads: 1, countries: undefined, cluster: undefined, ...given };
  await handle(body, scope, { start() {}, write: async (text) => void parts.push(text) });
  return parts.join("");
}
