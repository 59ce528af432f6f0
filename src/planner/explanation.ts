/** What a query would do, as a table that is printed like any other: what it reads, and then the steps of its plan. */

import type { QueryPlan } from "../engine/plan.js";
import { planSteps } from "../engine/plan-text.js";
import { NO_COUNTERS, type ResultTable } from "../job/result.js";

/** A step, and its detail. */
export type ExplainedStep = readonly [step: string, detail: string];

export const explanation = (reading: readonly ExplainedStep[], plan: QueryPlan): ResultTable => ({
  columns: [
    { name: "step", type: "string" },
    { name: "detail", type: "string" },
  ],
  rows: [...reading, ...planSteps(plan).map(({ step, detail }) => [step, detail])],
  counters: NO_COUNTERS,
});

export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;
