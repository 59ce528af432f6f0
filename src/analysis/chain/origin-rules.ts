/** The rules that order failing services from the origin outward. For each pair, the first rule that applies decides. */

import type { OriginEvidence } from "../series/why-model.js";
import type { Suspect } from "./chain-model.js";
import { isStray } from "./group-failures.js";
import { mentions, quotes } from "./quotations.js";
import { byClock, byTraces, type Clues, either, type Test } from "./trace-order.js";

interface Rule {
  readonly name: string;
  readonly reason: string;
  readonly evidence: OriginEvidence;
  /** Whether the service that it puts last has nothing to do with the incident. */
  readonly isUnrelated?: boolean;
  testOf(clues: Clues): Test<Suspect>;
}

/** `precedes` returns whether the first suspect is closer to the origin. */
const where =
  (precedes: (one: Suspect, other: Suspect) => boolean): Rule["testOf"] =>
  () =>
    either(precedes);

const calls = (caller: Suspect, callee: Suspect): boolean =>
  callee.callers.some(({ service }) => service === caller.service);
/** The calls that failed are part of the callee's failure, however little it logged. */
const sizeOf = ({ count, callers }: Suspect): Pick<Suspect, "count"> => ({
  count: Math.max(count, ...callers.map((caller) => caller.count)),
});
const depthOf = ({ callers }: Suspect): number => Math.max(0, ...callers.map(({ call }) => (call?.isUpstream ? 1 : 2)));
const byFirstError = (clues: Clues): Test<Suspect> => {
  const test = byClock(clues);
  return (one, other) =>
    one.hasBackground || other.hasBackground || one.pattern === other.pattern ? 0 : test(one, other);
};

/** From the strongest to the weakest. docs/internals/detection.md has the same table. */
export const ORIGIN_RULES: readonly Rule[] = [
  {
    name: "trace",
    reason: "The deepest failure of a trace causes those above it.",
    evidence: "traces",
    testOf: byTraces,
  },
  {
    name: "changed caller",
    reason: "If a callee rejects only one instance, or a caller that has just started, the caller is what changed.",
    evidence: "calls",
    testOf: where(
      (one, other) =>
        calls(one, other) &&
        other.isServer &&
        one.call?.outcome === "rejected" &&
        (one.instance ?? one.start) !== undefined &&
        other.start === undefined,
    ),
  },
  {
    name: "failed call",
    reason: "An error that reports a failed call points to the callee.",
    evidence: "calls",
    testOf: where((one, other) => calls(other, one)),
  },
  {
    name: "quotation",
    reason: "A caller repeats the error that it received.",
    evidence: "messages",
    testOf: where((one, other) => !one.reported && !other.reported && !one.isRequest && quotes(other, one)),
  },
  {
    name: "stray error",
    reason: "A few errors that nothing points to do not explain ten times as many.",
    evidence: "messages",
    testOf: where((one, other) => isStray(sizeOf(other), sizeOf(one))),
  },
  {
    name: "proxy",
    reason: "A status, or the error of a proxy, only relays the failure of an application.",
    evidence: "messages",
    testOf: where((one, other) => other.isRequest || (other.isProxy && !one.isRequest)),
  },
  {
    name: "deepest callee",
    reason: "A callee explains the errors of its callers too, and applications call more deeply than proxies.",
    evidence: "calls",
    testOf: where((one, other) => depthOf(one) > depthOf(other)),
  },
  {
    name: "unreported",
    reason: "A database or a cache whose errors no caller reports is not what failed the callers.",
    evidence: "messages",
    isUnrelated: true,
    testOf: where((one, other) => other.isServer && depthOf(other) === 0 && !one.isServer && !one.call),
  },
  {
    name: "mention",
    reason: "An error that names another service is about that service.",
    evidence: "messages",
    testOf: where((one, other) => mentions(other, one.service)),
  },
  {
    name: "clock",
    reason: "A cause precedes its effects, if the clocks are close enough to show it.",
    evidence: "order",
    testOf: byFirstError,
  },
  {
    name: "unknown callee",
    reason: "A failed call to an unknown callee may have gone to the service that has an error of its own.",
    evidence: "weak",
    testOf: where((_, other) => other.call !== undefined),
  },
];

/** Takes one suspect for each service. The evidence is null if several could be the origin. */
export function orderSuspects(
  suspects: readonly Suspect[],
  clues: Clues,
): { readonly steps: readonly Suspect[]; readonly evidence: OriginEvidence | null } {
  const tests = ORIGIN_RULES.map(({ testOf }) => testOf(clues));
  /** Returns the index of the rule that puts one suspect before the other, or nothing. */
  const rulesFor = (one: Suspect, other: Suspect): readonly number[] => {
    const index = one === other ? -1 : tests.findIndex((test) => test(one, other) !== 0);
    return (tests[index]?.(one, other) ?? 0) > 0 ? [index] : [];
  };
  const ranked = suspects.map((step) => ({ step, against: suspects.flatMap((other) => rulesFor(other, step)) }));
  const strongest = ({ against }: (typeof ranked)[number]): number => Math.min(tests.length, ...against);
  ranked.sort((left, right) => left.against.length - right.against.length || left.step.timeMs - right.step.timeMs);
  const [first, ...others] = ranked;
  if (first === undefined || first.against.length > 0) return { steps: ranked.map(({ step }) => step), evidence: null };
  // The origin is as certain as the weakest of the rules that exclude the other services.
  const weakest = others.length === 0 ? "order" : ORIGIN_RULES[Math.max(...others.map(strongest))]?.evidence;
  const related = ranked.filter((one) => !ORIGIN_RULES[strongest(one)]?.isUnrelated);
  const isCalled = weakest === "messages" && first.step.callers.length > 0;
  return { steps: related.map(({ step }) => step), evidence: isCalled ? "calls" : (weakest ?? null) };
}
