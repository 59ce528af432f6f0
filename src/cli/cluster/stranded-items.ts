/** Rules and dashboards are not replicated across semantics versions, so the last members of a version may have the only copies. */

import { safeText } from "../../base/safe-text.js";
import { CommandError, usageError } from "../../client/exit-codes.js";
import { listAlerts } from "../../client/remote/alerts.js";
import { clusterStore } from "../../client/remote/dashboards.js";
import type { ListedMember } from "../../wire/wire-cluster.js";

export const isLastOfItsVersion = (member: ListedMember, remaining: readonly ListedMember[]): boolean =>
  !member.restricted &&
  remaining.length > 0 &&
  remaining.every(({ restricted, semanticsVersion }) => restricted || semanticsVersion !== member.semanticsVersion);

/** Throws a {@link CommandError} if a version's last running member would leave, while `node` has no rule or dashboard. */
export async function refuseToStrandItems(
  node: string | undefined,
  leaving: readonly ListedMember[],
  remaining: readonly ListedMember[],
): Promise<void> {
  const last = leaving.find((member) => member.state === "alive" && isLastOfItsVersion(member, remaining));
  if (last === undefined) return;
  const rules = await listAlerts(node);
  if (rules.length > 0 || (await clusterStore(node).list()).length > 0) return;
  const name = safeText(last.name);
  throw usageError(
    `${name} is the last member with its version, so it may have the only copies of rules and dashboards; ` +
      "restart it with the version of the others and the same data directory, or if it has none, stop it first",
  );
}
