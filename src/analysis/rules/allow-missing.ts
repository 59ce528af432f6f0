/** `allow-missing`, with which a rule fires and resolves while a few machines are down. */

import { nameList } from "../../base/name-list.js";
import type { AlertRule } from "../../job/alert-rule.js";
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

/** Returns a runner whose results count as complete within the allowance. It adds the machines that they lack to `absent`. */
export function allowingMissing(
  run: RunRuleQuery,
  allowance: Allowance | undefined,
  absent = new Set<string>(),
): RunRuleQuery {
  if (allowance === undefined) return run;
  const allowing: RunRuleQuery = async (request) => {
    const result = await run({ ...request, dropsHolders: true });
    if (!isAllowed(result.status, allowance)) return result;
    for (const name of result.status.absentHolders ?? []) absent.add(name);
    return { ...result, status: { ...result.status, state: "COMPLETED" } };
  };
  return Object.assign(allowing, { scope: run.scope });
}

/** Names the absent machines in each observation, and so in its notifications. */
export function namingAbsent(observer: Observer, absent: ReadonlySet<string> = new Set()): Observer {
  if (absent.size === 0) return observer;
  const omitted = `no logs from ${nameList([...absent].sort())}`;
  return (tickMs) => {
    const observation = observer(tickMs);
    return { ...observation, omitted, note: [omitted, observation.note ?? []].flat().join("; ") };
  };
}
