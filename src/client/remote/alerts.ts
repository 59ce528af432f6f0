/** Reads the alert rules of a cluster. */

import type { ListedRule } from "../../cluster/alerts/listed-rule.js";
import { withNode } from "./connect.js";

/** Returns the rules over sources that the user may read, ordered by name. Throws a `CommandError`. */
export const listAlerts = (node: string | undefined): Promise<readonly ListedRule[]> =>
  withNode(node, (client) => client.alerts((alerts) => alerts.list()));
