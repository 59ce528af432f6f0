/** The note for a change to rules or dashboards that some nodes lack. */

import { nameList } from "../../base/name-list.js";
import type { RuleReplication } from "../../generated/logmr/v1/alerts.js";

export function replicationNotes({ copies, absent }: RuleReplication = { copies: 0, absent: [] }): readonly string[] {
  if (absent.length === 0) return [];
  const stored = `the change is stored on ${copies} of ${copies + absent.length} nodes`;
  return [`${stored}; it reaches ${nameList(absent)} after a reconnection or an upgrade`];
}
