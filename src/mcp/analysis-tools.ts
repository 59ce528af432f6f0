/** The tools that run the analyses of `logmr patterns` and `logmr why`. */

import type { Incident, WhyResult } from "../analysis/series/why-model.js";
import { logPatterns } from "../client/log-patterns.js";
import { timesOf } from "../client/time-range.js";
import { whyLogs, windowOf } from "../client/why-logs.js";
import { parseSearch } from "../engine/front/search.js";
import { flag, integer, text, texts } from "../service/parameters.js";
import { optionsOf } from "../service/scope.js";
import { SEARCH_TEXT, SELECTION } from "./selection.js";
import { type Shorten, tool } from "./tool.js";

const DEFAULT_PATTERNS = 15;

export const patternsTool = tool({
  name: "patterns",
  summary:
    "Group records by exception or message template, and count them. New patterns come first, then the most severe and frequent.",
  body: {
    text: SEARCH_TEXT,
    ...SELECTION,
    limit: integer(`The number of patterns to return. The default is ${DEFAULT_PATTERNS}.`, 1, 200),
  },
  async run({ text, inputs, limit = DEFAULT_PATTERNS, ...times }, scope) {
    const search = text ? parseSearch(text) : undefined;
    const request = { ...timesOf(times, undefined, ""), search, mergesExceptions: true };
    const { value, leftOut, ...coverage } = await logPatterns(await optionsOf(scope, inputs), request);
    const { patterns } = value;
    return {
      ...coverage,
      leftOut: value.includesUnparsed ? undefined : leftOut,
      items: Math.min(limit, patterns.length),
      content: (shown, shorten) => ({
        facts: { matches: value.lines, patterns: patterns.length, shown, omitted: patterns.length - shown },
        logData: patterns
          .slice(0, shown)
          .map(({ pattern, signature, exception, counts: _, first, search, ...rest }) => ({
            pattern: shorten(pattern),
            signature: signature && shorten(signature),
            exception: exception && { type: shorten(exception.type), message: shorten(exception.message) },
            ...rest,
            first: first && { node: first.node ?? undefined, file: first.file, offset: first.offset },
            // A shortened search would find other records.
            search: search !== null && shorten(search) === search ? search : undefined,
          })),
      }),
    };
  },
});

export const whyTool = tool({
  name: "why",
  summary:
    "Start an investigation here. Lists incidents: rises of errors or of a search's matches, slowness, and silent " +
    "machines. Each has its onset, its chain of services from the likely origin, the values that its records share, and the messages that first appeared just before.",
  body: {
    text: SEARCH_TEXT,
    ...SELECTION,
    slow: flag("Look only for slow requests."),
    from: text("Compare the matches from this time on, instead of finding the onset."),
    to: text("Compare only the matches before this time."),
    baselineInputs: texts("Healthy logs. Their errors are normal, and all others are an incident."),
  },
  async run({ text, inputs, slow, baselineInputs, ...times }, scope) {
    const search = text ? parseSearch(text) : undefined;
    const baselineLogs = baselineInputs?.length ? await optionsOf(scope, baselineInputs) : undefined;
    const request = { ...timesOf(times, undefined, ""), search, slow, baselineLogs, window: windowOf(times, "") };
    const { value, ...coverage } = await whyLogs(await optionsOf(scope, inputs), { ...request, searchesEarlier: true });
    const { incidents, timeline } = value;
    const explanations = incidents.length > 0 ? incidents : [value];
    const lengths = explanations.flatMap((one) =>
      [one.summary, one.findings, one.patterns, one.justBefore, "chain" in one ? one.chain : []].map(
        ({ length }) => length,
      ),
    );
    return {
      ...coverage,
      items: Math.max(explanations.length, ...lengths),
      content: (shown, shorten) => ({
        facts: {
          matches: timeline?.matches.reduce((sum, count) => sum + count, 0) ?? 0,
          incidents: incidents.length,
          ...(value.unchecked.length > 0 && { unchecked: value.unchecked.join(" ") }),
          omitted: [explanations.length, ...lengths].reduce((sum, length) => sum + Math.max(0, length - shown), 0),
        },
        logData: explanations.slice(0, shown).map((one) => describeExplanation(one, shown, shorten)),
      }),
    };
  },
});

/** Returns an incident, or the verdict if there is none, with at most `count` items of each list. */
function describeExplanation(explanation: Incident<null> | WhyResult<null>, count: number, shorten: Shorten): object {
  const { onset, end, window, summary, findings, patterns, justBefore } = explanation;
  const shares = ({ share, baselineShare }: Record<"share" | "baselineShare", number>): object => ({
    share: Number(share.toPrecision(3)),
    baselineShare: Number(baselineShare.toPrecision(3)),
  });
  return {
    ...("kind" in explanation && {
      kind: explanation.kind,
      context:
        explanation.context &&
        [explanation.context.before, explanation.context.line, explanation.context.after].flat().map(shorten),
      search: explanation.search ?? undefined,
      evidence: explanation.evidence ?? undefined,
      chain: explanation.chain
        .slice(0, count)
        .map((one) => ({ ...one, service: shorten(one.service), message: shorten(one.message) })),
    }),
    onset,
    end,
    window,
    summary: summary.slice(0, count).map(shorten),
    findings: findings
      .slice(0, count)
      .map((one) => ({ field: one.field, value: shorten(one.value), ...shares(one), search: one.search })),
    patterns: patterns.slice(0, count).map((one) => ({
      pattern: shorten(one.pattern),
      signature: one.signature && shorten(one.signature),
      exceptionTemplate: one.exceptionTemplate && shorten(one.exceptionTemplate),
      ...shares(one),
      firstSeen: one.firstSeen ?? undefined,
    })),
    justBefore: justBefore.slice(0, count).map((one) => ({ ...one, message: shorten(one.message) })),
  };
}
