/** The chain of an incident leads from its likely origin to the services that it affected. */

import type { Writer } from "../failures/services.js";
import type { Finding, OriginEvidence } from "../series/why-model.js";

export const MAX_STEPS = 8;

/** The record with which an incident reached a service. */
export interface Step extends Writer {
  readonly timeMs: number;
  readonly offset: number;
  readonly message: string;
  readonly trace?: string | undefined;
}

export interface Chain {
  readonly steps: readonly Step[];
  /** What puts the first step first. Null if nothing does, or if the logs have only one service. */
  readonly evidence: OriginEvidence | null;
  /** Whether the first step only reports that a call failed. */
  readonly isRelayed?: boolean;
  /** The time of the first step, if its error had never occurred before. */
  readonly newSinceMs?: number | undefined;
  /** The exception of the first step. */
  readonly exception?: Finding | undefined;
}

export const NO_CHAIN: Chain = { steps: [], evidence: null };
