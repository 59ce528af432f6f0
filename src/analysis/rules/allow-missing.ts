/** `allow-missing`, with which a rule fires and resolves while a few machines are down. */

import type { AlertRule } from "../../job/alert-rule.js";
import { absenceReason, type KeptNode, shortfallOf } from "../shortfall.js";
import type { Observer, RuleResult, RunRuleQuery } from "./rule-query.js";

type Allowance = NonNullable<AlertRule["allowMissing"]>;

/** Parses `3` or `2.5%`. Returns undefined for other text, and above 100%. */
export function parseAllowance(text: string): Allowance | undefined {
  if (/^\d{1,6}$/.test(text)) return { machines: Number(text) };
  const percent = /^\d+(?:\.\d+)?\s*%$/.test(text) ? Number.parseFloat(text) : Number.NaN;
  return percent <= 100 ? { percent } : undefined;
}

/** An unreadable file is never allowed, and neither is a result without any holder. */
function isAllowed(status: RuleResult["status"], allowance: Allowance): boolean {
  const { absentHolders = [], holdersTotal = 0, hasUnreadableInput = false } = status;
  if (absentHolders.length === 0 || absentHolders.length >= holdersTotal || hasUnreadableInput) return false;
  return "machines" in allowance
    ? new Set(absentHolders).size <= allowance.machines
    : absentHolders.length * 100 <= allowance.percent * holdersTotal;
}

/** For each absent machine, how far its logs are included, if they are. */
export type Absences = Map<string, KeptNode | undefined>;

/** Returns a runner whose results count as complete within the allowance. It adds what they lack to `absent`. */
export function allowingMissing(
  run: RunRuleQuery,
  allowance: Allowance | undefined,
  absent: Absences = new Map(),
): RunRuleQuery {
  if (allowance === undefined) return run;
  const allowing: RunRuleQuery = async (request) => {
    const result = await run({ ...request, dropsHolders: true });
    // The logs of a slow machine exist, so the tick is evaluated again.
    if (result.isLate || !isAllowed(result.status, allowance)) return result;
    const { absentNodes, keptUntil } = shortfallOf(result.status, result.status.typedNotes ?? []);
    for (const name of absentNodes)
      absent.set(
        name,
        keptUntil?.find(({ node }) => node === name),
      );
    return { ...result, status: { ...result.status, state: "COMPLETED" } };
  };
  return Object.assign(allowing, { scope: run.scope });
}

/** Names the absent machines in each observation, and so in its notifications. */
export function namingAbsent(observer: Observer, absent: Absences = new Map()): Observer {
  if (absent.size === 0) return observer;
  const keptUntil = [...absent.values()].flatMap((kept) => kept ?? []);
  const omitted = absenceReason({ missing: [], absentNodes: [...absent.keys()].sort(), keptUntil });
  return (tickMs) => {
    const observation = observer(tickMs);
    return { ...observation, omitted, note: [omitted, observation.note ?? []].flat().join("; ") };
  };
}
