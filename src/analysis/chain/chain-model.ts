/** The chain of an incident leads from its likely origin to the services that it affected. */

import type { ResultTable } from "../../job/result.js";
import type { Writer } from "../failures/services.js";
import type { QueryAnswer } from "../run-query.js";
import type { Finding, OriginEvidence, TimeWindow } from "../series/why-model.js";

export const MAX_STEPS = 8;

/** The record with which an incident reached a service. */
export interface Step extends Writer {
  readonly timeMs: number;
  readonly offset: number;
  readonly message: string;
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

/** A search for a chain in two rounds of aggregate queries, which join the scans that an analysis runs anyway. */
export interface ChainSearch {
  /** Contains all records that the queries read. */
  readonly window: TimeWindow;
  readonly queries: readonly string[];
  follow(answers: readonly QueryAnswer[]): {
    /** Reads the traces that the first round chose. */
    readonly sql: string | undefined;
    chainOf(traces: ResultTable | undefined): Chain;
  };
}
