/** The output of `--explain`: a result table that lists what a query reads, followed by the steps of its plan. */

import { infersTypes, planSteps } from "../engine/front/sql.js";
import { NO_COUNTERS, type ResultTable } from "../job/result.js";
import type { Stage } from "./compile-stage.js";

export type ExplainedStep = readonly [step: string, detail: string];

export const explanation = (reading: readonly ExplainedStep[], { plan, search }: Stage): ResultTable => ({
  columns: [
    { name: "step", type: "string" },
    { name: "detail", type: "string" },
  ],
  rows: [
    ...reading,
    ...(infersTypes(plan)
      ? [["search", "for the types of the elements of arrays; the query is planned after that"]]
      : []),
    ...(search === undefined
      ? planSteps(plan).map(({ step, detail }) => [step, detail])
      : [["search", `for the key "${search.name}", which no sample contains; the query is planned after that`]]),
  ],
  counters: NO_COUNTERS,
});
