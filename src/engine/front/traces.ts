/** Stack traces, for the analyses. */

export { type RootCause, rootCauseOf } from "../traces/root-cause.js";
export type { Thrown } from "../traces/trace-model.js";
