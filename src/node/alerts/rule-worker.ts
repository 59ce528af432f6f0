/** Connects the alert driver to the queries of rules and to their receivers. */

import { evaluateRules, type RunRuleQuery } from "../../analysis/rules/evaluate-rules.js";
import type { Applier } from "../../cluster/alerts/entries.js";
import type { Notifier } from "../adapters/notify/notifier.js";
import type { RuleWorker } from "./alert-driver.js";
import type { EvaluationJobs, Occasion } from "./evaluation-jobs.js";

/** `revocationOf` returns why a user's rules may no longer read logs, or undefined if they may. */
export function ruleWorker(
  jobs: Pick<EvaluationJobs, "run">,
  notifier: Pick<Notifier, "send" | "refresh">,
  revocationOf: (applier: Applier | undefined) => string | undefined,
): RuleWorker {
  /** Adds the sources that the queries read to `sources`. */
  const runner =
    (occasion: Occasion, sources = new Set<string>()): RunRuleQuery =>
    async (query) => {
      const revocation = revocationOf(occasion.applier);
      if (revocation !== undefined) throw new Error(revocation);
      const result = await jobs.run(query, occasion);
      for (const source of result.status.sources) sources.add(source);
      return result;
    };
  return {
    evaluate: ({ rules, applier, tickMs }, done) => {
      const sources = new Set<string>();
      const run = runner({ applier, tickMs, everyMs: rules[0]?.everyMs ?? 0 }, sources);
      // A rule is replicated, so an exception that ended this process would end the next owner too.
      void evaluateRules(rules, tickMs, run)
        .catch((error: unknown) => rules.map(() => ({ tickMs, value: null, breaches: [], unknown: String(error) })))
        .then((observations) => done(observations, [...sources]));
    },
    notify: ({ applied: { rule, applier }, event, receiver }, done) => {
      const withdrawn = new AbortController();
      const run = runner({ applier, tickMs: event.tickMs, everyMs: rule.everyMs });
      void notifier.send(rule, event, receiver, run, withdrawn.signal).then(done, () => done(false));
      return () => withdrawn.abort();
    },
    refresh: ({ applied: { rule, applier }, events, receiver }) => {
      const run = runner({ applier, tickMs: events[0]?.tickMs ?? 0, everyMs: rule.everyMs });
      // A stopped rule never resolves its alerts, so they are left to expire.
      const open = revocationOf(applier) === undefined ? events : events.filter(({ state }) => state !== "firing");
      notifier.refresh(rule, open, receiver, run);
    },
  };
}
