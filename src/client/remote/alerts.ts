/** Reads the alert rules of a cluster. */

import type { ListedRule } from "../../cluster/alerts/listed-rule.js";
import { withNode } from "./connect.js";
import type { RoamingClient } from "./roaming-client.js";

/** Returns the rules over sources that the user may read, ordered by name. */
export const rulesOf = async (client: RoamingClient): Promise<readonly ListedRule[]> =>
  (await client.alerts.listRules({})).map(({ json }) => JSON.parse(json) as ListedRule);

/** Like {@link rulesOf}, over a new connection. Throws a `CommandError`. */
export const listAlerts = (node: string | undefined): Promise<readonly ListedRule[]> => withNode(node, rulesOf);
