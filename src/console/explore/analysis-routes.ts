/** The routes for Patterns, What's different and Alert on this. Each calls what the matching command calls. */

import type { PatternResult } from "../../analysis/patterns/find-patterns.js";
import type { Backtest } from "../../analysis/rules/backtest.js";
import type { WhyResult } from "../../analysis/series/why-model.js";
import type { Analyzed } from "../../client/analyze-logs.js";
import { backtestLogs } from "../../client/backtest-logs.js";
import { logPatterns } from "../../client/log-patterns.js";
import { timesOf } from "../../client/time-range.js";
import { whyLogs, windowOf } from "../../client/why-logs.js";
import { parseSearch } from "../../engine/front/search.js";
import { choice, required, SELECTION, text } from "../../service/parameters.js";
import { type Emit, eventRoute } from "../../service/route.js";
import { parseFormRules } from "../routes/parse-form-rules.js";
import { coverageOf } from "./lines.js";
import type { Coverage } from "./model.js";
import { SEARCH } from "./search-route.js";

interface AnalysisEvent<Value> {
  readonly type: "result";
  readonly value: Value;
  readonly coverage: Coverage;
}

export type PatternsEvent = AnalysisEvent<PatternResult>;
export type WhyEvent = AnalysisEvent<WhyResult>;

export interface BacktestEvent {
  readonly type: "result";
  readonly backtests: readonly Backtest[];
}

const eventOf = <Value>(analyzed: Analyzed<Value>): AnalysisEvent<Value> => ({
  type: "result",
  value: analyzed.value,
  coverage: coverageOf(analyzed),
});

export const patternsRoute = eventRoute({
  name: "explore/patterns",
  omitsLateNodes: true,
  summary: "Return the message templates of the matches, as logmr patterns does.",
  body: SEARCH,
  async run({ text, ...times }, { options }, emit: Emit<PatternsEvent>) {
    const search = text ? parseSearch(text) : undefined;
    await emit(
      eventOf(await logPatterns(options, { ...timesOf(times, undefined, ""), search, mergesExceptions: true })),
    );
  },
});

export const whyRoute = eventRoute({
  name: "explore/why",
  omitsLateNodes: true,
  summary: "Return what sets the matches apart, as logmr why does.",
  body: {
    ...SELECTION,
    text: text("The search. The default matches the errors."),
    from: text("The start of the time to compare. The default is the onset of a rise."),
    to: text("The end of the time to compare."),
    baseline: choice("The records to compare with.", ["before", "same-time"]),
  },
  async run({ text, baseline, ...times }, { options }, emit: Emit<WhyEvent>) {
    const search = text === undefined ? undefined : parseSearch(text);
    const request = { ...timesOf(times, undefined, ""), search, baseline, window: windowOf(times, "") };
    await emit(eventOf(await whyLogs(options, request)));
  },
});

export const backtestRoute = eventRoute({
  name: "explore/backtest",
  summary: "Replay alert rules over the inputs, as logmr alerts test does.",
  body: { ...SELECTION, rules: required(text("The rules, in YAML.")) },
  async run({ rules: yaml, ...times }, { options }, emit: Emit<BacktestEvent>) {
    const { rules } = parseFormRules(yaml, { hasInputs: true });
    const { backtests } = await backtestLogs(options, rules, timesOf(times, undefined, ""));
    await emit({ type: "result", backtests });
  },
});
