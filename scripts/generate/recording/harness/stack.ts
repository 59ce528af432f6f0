/** What the recorder needs from a stack of servers. `System` is the stack's handle on its running servers. */

import type { SeededRandom } from "../../../../src/base/seeded-random.js";
import type { Program } from "./programs.js";
import type { Workspace } from "./workspace.js";

/** The label of a fault. It follows from what was injected, and not from the logs. */
export interface Diagnosis {
  /**
   * The log files that an engineer would accept as the origin. If the failed component logs nothing, they include the files
   * that report the failed call.
   */
  readonly origins: readonly string[];
  /** Matches the true error. Only its source is saved, so it must have no flags. */
  readonly cause: RegExp;
}

export interface Fault<System> {
  readonly name: string;
  /** Returns the label before the injection, because errors can appear while `inject` is still running. */
  readonly plan: (system: System) => Diagnosis & { readonly inject: () => Promise<unknown> };
}

/** A routine operation, such as a deployment, that must not be reported as an incident. */
export interface Change<System> {
  readonly name: string;
  readonly apply: (system: System) => Promise<unknown>;
}

export interface Request {
  readonly method: "GET" | "POST";
  readonly path: string;
  readonly body?: object;
}

export interface RunningSystem {
  /** The variant of the application, for the label. */
  readonly app: string;
  /** The proxy's port on 127.0.0.1. */
  readonly port: number;
}

export interface Stack<System extends RunningSystem> {
  readonly programs: readonly Program[];
  /** Installs the application's libraries. Runs once per set. */
  readonly prepare?: () => Promise<void>;
  readonly start: (workspace: Workspace, random: SeededRandom) => Promise<System>;
  readonly drawRequest: (random: SeededRandom) => Request;
  readonly faults: readonly Fault<System>[];
  readonly changes: readonly Change<System>[];
}
