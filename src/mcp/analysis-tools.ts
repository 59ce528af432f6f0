/** The tools that run the analyses of `logmr patterns` and `logmr why`. */

import { logPatterns } from "../client/log-patterns.js";
import { timesOf } from "../client/time-range.js";
import { whyLogs, windowOf } from "../client/why-logs.js";
import { flag, integer, text } from "../console/parameters.js";
import { optionsOf } from "../console/scope.js";
import { parseSearch } from "../engine/front/search.js";
import { SEARCH_TEXT, SELECTION } from "./selection.js";
import { tool } from "./tool.js";

const DEFAULT_PATTERNS = 15;

const rounded = (share: number): number => Number(share.toPrecision(3));

export const patternsTool = tool({
  name: "patterns",
  summary: "Group messages by template, and count them. New patterns come first, then the most severe and frequent.",
  body: {
    text: SEARCH_TEXT,
    ...SELECTION,
    limit: integer(`The number of patterns to return. The default is ${DEFAULT_PATTERNS}.`, 1, 200),
  },
  async run({ text, inputs, limit = DEFAULT_PATTERNS, ...times }, scope) {
    const request = { ...timesOf(times, undefined, ""), search: text ? parseSearch(text) : undefined };
    const { value, leftOut, ...coverage } = await logPatterns(await optionsOf(scope, inputs), request);
    const { patterns } = value;
    return {
      ...coverage,
      leftOut: value.includesUnparsed ? undefined : leftOut,
      items: Math.min(limit, patterns.length),
      content: (shown, shorten) => ({
        facts: { matches: value.lines, patterns: patterns.length, shown, omitted: patterns.length - shown },
        logData: patterns.slice(0, shown).map(({ pattern, counts: _, first, search, ...rest }) => ({
          pattern: shorten(pattern),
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
    "Start an investigation here. Finds when errors, or the matches of a search, began to rise, which values they " +
    "share, and which messages first appeared just before.",
  body: {
    text: SEARCH_TEXT,
    ...SELECTION,
    slow: flag("Explain slow requests instead of errors."),
    from: text("Compare the matches from this time on, instead of finding the onset."),
    to: text("Compare only the matches before this time."),
  },
  async run({ text, inputs, slow, ...times }, scope) {
    const search = text ? parseSearch(text) : undefined;
    const request = { ...timesOf(times, undefined, ""), search, slow, window: windowOf(times, "") };
    const { value, ...coverage } = await whyLogs(await optionsOf(scope, inputs), request);
    const { onset, end, window, timeline, summary, findings, patterns, justBefore, silent } = value;
    const lengths = [summary, findings, patterns, justBefore, silent].map(({ length }) => length);
    const shares = ({ share, baselineShare }: Record<"share" | "baselineShare", number>): object => ({
      share: rounded(share),
      baselineShare: rounded(baselineShare),
    });
    return {
      ...coverage,
      items: Math.max(...lengths),
      content: (shown, shorten) => ({
        facts: {
          matches: timeline?.matches.reduce((sum, count) => sum + count, 0) ?? 0,
          onset,
          end,
          window,
          omitted: lengths.reduce((sum, length) => sum + Math.max(0, length - shown), 0),
        },
        logData: {
          summary: summary.slice(0, shown).map(shorten),
          findings: findings.slice(0, shown).map((one) => ({ ...one, ...shares(one), value: shorten(one.value) })),
          patterns: patterns.slice(0, shown).map((one) => ({ ...one, ...shares(one), pattern: shorten(one.pattern) })),
          justBefore: justBefore.slice(0, shown).map((one) => ({ ...one, message: shorten(one.message) })),
          silent: silent.slice(0, shown),
        },
      }),
    };
  },
});
