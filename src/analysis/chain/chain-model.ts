/** The chain of an incident leads from its likely origin to the services that it affected. */

import type { FailedCall } from "../calls/failed-calls.js";
import type { UndatedLine } from "../calls/undated-lines.js";
import type { ErrorKind } from "../failures/error-kinds.js";
import type { Writer } from "../failures/services.js";
import type { Measures } from "../series/timeline.js";
import type { ChainStep, Finding, OriginEvidence, Story, TimeWindow } from "../series/why-model.js";

export const MAX_STEPS = 8;

/** The record with which an incident reached a service. */
export interface Step extends Writer {
  readonly timeMs: number;
  readonly offset: number;
  readonly message: string;
  readonly trace?: string | undefined;
  /** As in {@link ChainStep}. */
  readonly instance?: string | undefined;
  readonly observation?: string | undefined;
  /** Set if the service logged nothing, so that the record is that of a caller. */
  readonly reported?: ChainStep["call"] | undefined;
}

export interface Chain {
  readonly steps: readonly Step[];
  /** What puts the first step first. Null if nothing does, or if the logs have only one service. */
  readonly evidence: OriginEvidence | null;
  readonly doubt?: string | undefined;
  /** Whether the steps are spans of slow requests. */
  readonly isTraced?: boolean;
  /** The time of the first step, if its error had never occurred before. */
  readonly newSinceMs?: number | undefined;
  /** The exception of the first step. */
  readonly exception?: Finding | undefined;
  /** The address of a first step that logged nothing, or the client or path that it stands for. */
  readonly callee?: Finding | undefined;
  /** Set if the first step is a flood: its client and route, and the chain if the flood is only a coincidence. */
  readonly flood?: { readonly values: readonly string[]; readonly without: Chain } | undefined;
  readonly topError?: Story["topError"] | undefined;
  /** The line with which the origin started shortly before it failed. */
  readonly start?: Step | undefined;
  /** The service that restarted, if the errors are only the calls that failed meanwhile. */
  readonly restarted?: string | undefined;
  /** The machines and the first error of a later failure that is an incident of its own. */
  readonly unrelated?: { readonly machines: readonly string[]; readonly timeMs: number } | undefined;
}

export const NO_CHAIN: Chain = { steps: [], evidence: null };

/** One record of a failure, with the rows that continue it. */
export interface FailureEvent extends Step {
  readonly pattern: string;
  /** The first line, without the exception or the details. */
  readonly headline: string;
  readonly exception?: string | undefined;
  /** Whether the record only says that a request failed. */
  readonly isRequest: boolean;
  readonly call?: FailedCall | undefined;
  /** The addresses in its text. */
  readonly mentioned?: readonly string[];
}

/** The errors of one service that have one cause: a kind of error, or the calls to one callee. Its record is an early, typical one. */
export interface Failure extends FailureEvent {
  /** An estimate, if a kind of error has several causes. */
  readonly count: number;
  readonly lastMs: number;
  readonly isNew: boolean;
  /** Whether the service had such errors before, so that the time of the first says nothing. */
  readonly hasBackground: boolean;
  /** The addresses that the failed calls went to, the most frequent first. */
  readonly addresses: readonly string[];
}

/** A service that may be the origin. */
export interface Suspect extends Failure {
  /** The failures that report calls to it. */
  readonly callers: readonly Failure[];
  /** Whether it is a database, a cache or a broker. */
  readonly isServer: boolean;
  /** Whether it is a proxy, and the error is not that of an application within it. */
  readonly isProxy: boolean;
  /** The line with which it started shortly before it failed. */
  readonly start?: Step | undefined;
}

/** The beginning of an incident. */
export interface Outbreak
  extends TimeWindow,
    Pick<Measures, "where" | "condition" | "rowCondition" | "listsKinds" | "matchesErrors" | "durationSql"> {
  /** The start of the logs, and the end of the previous incident if that is later. */
  readonly startMs: number;
  readonly calmSinceMs: number;
  /** The end of the logs, if the window has the whole incident. */
  readonly observedUntilMs: number | undefined;
  /** Single records are read up to this time. */
  readonly sampledUntilMs: number;
  /** The errors of all logs from shortly before the onset up to that time. */
  readonly sampledErrors: number;
  /** The size of the buckets to which the window is rounded, and the time of the last record of all. */
  readonly stepMs: number;
  readonly lastMs: number;
  /** Set for slow requests. */
  readonly thresholdMs: number | undefined;
  readonly kinds: readonly ErrorKind[];
  undatedLines(): Promise<readonly UndatedLine[]>;
  /** The most by which two clocks may differ. */
  readonly skewMs: number;
  /** The calls to a callee that went down, which may be too few to count as a rise. */
  readonly lost?: Failure | undefined;
}

/** An origin that has no error of its own. */
export interface QuietOrigin extends Pick<Chain, "doubt"> {
  readonly step: Step;
  /** Set unless the origin is a service. */
  readonly finding?: Finding;
  /** The clients and routes of a flood. */
  readonly values?: readonly string[];
}
