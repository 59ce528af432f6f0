import { ScriptError } from "../../command-line.js";

/** A failure of the test harness, not of the cluster. */
export class ChaosError extends ScriptError {}
