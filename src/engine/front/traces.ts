/** Stack traces, for the analyses. */

export { rootCauseOf } from "../traces/root-cause.js";
