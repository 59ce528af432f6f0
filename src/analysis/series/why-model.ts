/** The request and the result of `logmr why`. The result is plain JSON, with times in ISO 8601 and UTC. */

/** Records that precede the last one by more than this are ignored. */
export const MAX_SPAN_DAYS = 28;

export interface TimeWindow {
  /** Inclusive, in milliseconds since 1970 UTC. */
  readonly fromMs: number;
  /** Exclusive. */
  readonly untilMs: number;
}

export interface WhyRequest {
  /** A SQL condition that selects the matches. The default selects errors. With `slow`, it selects the requests. */
  readonly condition?: string | undefined;
  /** The search text that `condition` was compiled from. The summary quotes it if nothing matches. */
  readonly searchText?: string | undefined;
  /** Selects the requests above the duration at which the rise is clearest. A string names the duration field. */
  readonly slow?: boolean | string | undefined;
  /** Limits the records that are read, including the baseline. */
  readonly sinceMs?: number | undefined;
  readonly untilMs?: number | undefined;
  /** If the last {@link MAX_SPAN_DAYS} have no incident, continues with the periods before them, back to `sinceMs`. */
  readonly searchesEarlier?: boolean | undefined;
  /** The zone of the times in the summary. The default is UTC. */
  readonly timeZone?: string | undefined;
  /** Compares the matches in this period, instead of finding an onset. */
  readonly window?: TimeWindow | undefined;
  /** By default, each value is compared with the records of the same time, unless nearly all of them have it. */
  readonly baseline?: Baseline | undefined;
  /** Fields that define the matches, and would be trivial findings. */
  readonly skipFields?: readonly string[] | undefined;
}

/** `same-time` is the records in the window that do not match. `before` is the records that precede the window. */
export type Baseline = "same-time" | "before";

interface Difference {
  /** The fraction of the matches in the window, from 0 to 1. For a field, among the records that have that field. */
  readonly share: number;
  readonly baselineShare: number;
  /** The number of matches that `share` is based on. */
  readonly matches: number;
  /** The first occurrence, if it is new. */
  readonly firstSeen: string | null;
}

export interface Finding extends Difference {
  /** A column, a key in the text, `node`, `file`, `exception`, `error` for the line of a failed job, or `text` for a word in the message. */
  readonly field: string;
  readonly value: string;
  readonly baseline: Baseline;
  /** The time of its first match in the window. Null for a silent machine. */
  readonly firstMatch: string | null;
  /** Search text that selects the records with this value. */
  readonly search: string;
}

/** The baseline of a pattern is the matches before the window. */
export interface PatternFinding extends Difference {
  /** The template of the messages. For an exception, it is the most frequent one. */
  readonly pattern: string;
  /** Identifies the exception, as in `KeyError in product (shop.py)`. Absent without a stack trace. */
  readonly signature?: string;
  /** The template of the exception's message. Absent unless the signature also occurs with other messages. */
  readonly exceptionTemplate?: string;
}

/** The first record of a pattern. */
export interface FirstRecord {
  readonly time: string;
  readonly level: string | null;
  readonly message: string;
  readonly node: string | null;
  readonly file: string;
  /** In bytes. */
  readonly offset: number;
}

/** A machine or log that stopped logging while the others continue. */
export interface Silence {
  readonly field: string;
  readonly value: string;
  /** The time of its last record. */
  readonly since: string;
  /** Its fraction of all records while it was logging. */
  readonly usualShare: number;
}

/** The number of records in each bucket of time. */
export interface Series {
  readonly start: string;
  readonly stepMs: number;
  readonly matches: readonly number[];
}

/** What sets some matches apart. */
export interface Explanation {
  /** The verdict in a few sentences. They contain text from the logs. */
  readonly summary: readonly string[];
  /** The sentence of the summary that names the leading values. Null if none stands out. */
  readonly cause: string | null;
  /** The SQL condition that selected the matches. */
  readonly condition: string;
  /** The period whose matches were compared. */
  readonly window: { readonly from: string; readonly until: string; readonly matches: number } | null;
  /** The most distinctive values first. */
  readonly findings: readonly Finding[];
  readonly patterns: readonly PatternFinding[];
  /** The fields that were compared and have no finding. */
  readonly notDifferent: readonly string[];
  /** Patterns that first appeared shortly before the onset, oldest first. */
  readonly justBefore: readonly FirstRecord[];
}

/** The record with which an incident reached a service. */
export interface ChainStep<Untimed = never> extends Omit<FirstRecord, "level" | "time"> {
  readonly time: string | Untimed;
  readonly service: string;
  /** The ID of its trace, if the logs have spans. */
  readonly trace?: string;
  /** The only one of the service's instances that fails, or the name of what is at an address. */
  readonly instance?: string;
  /** What marks a service without an error as the origin, as in `the log stopped after 540 records per minute`. */
  readonly observation?: string;
  /** Set if the service logged nothing. The record is then that of a caller, and `service` is the address if that is known. */
  readonly call?: { readonly from: string; readonly outcome: CallOutcome };
}

/**
 * How a call failed. `exhausted` means that the caller's pool had no connection, and `rejected` that the callee returned an error.
 * With `failed`, the error has the callee's address, but no known wording.
 */
export type CallOutcome = "unreachable" | "dropped" | "timeout" | "exhausted" | "overloaded" | "rejected" | "failed";

/** What identifies an origin: traces, failed calls to it, errors that quote or name it, the order of the first errors, or its activity. */
export type OriginEvidence = "traces" | "calls" | "messages" | "order" | "activity" | "weak";

export interface Story<Untimed = never> {
  /** From the likely origin to the services that it affected. */
  readonly chain: readonly ChainStep<Untimed>[];
  /** Null if the origin is unknown, or if the logs have only one service. Otherwise, the origin is the first finding. */
  readonly evidence: OriginEvidence | null;
  /** Why the evidence is weak, unless the summary has the usual reason. */
  readonly doubt?: string;
  /** The record of `justBefore` that looks most like a cause, such as a deployment. */
  readonly change: FirstRecord | null;
  /** The most frequent of the errors that are new or have risen, and its number in the first minutes. */
  readonly topError?: { readonly service: string; readonly message: string; readonly count: number };
}

/** A line and its neighbors in the file, without their timestamps. */
export type Context = Readonly<Record<"file" | "line", string> & Record<"before" | "after", readonly string[]>>;

/** `Untimed` is null in a comparison with healthy logs, which needs no timestamps. */
export interface Incident<Untimed = never> extends Explanation, Story<Untimed> {
  /** The first error that the healthy logs lack. */
  readonly context?: Context;
  /** A rise of the matches of a search has the kind `errors` too. */
  readonly kind: "errors" | "slow" | "silent";
  readonly onset: string | Untimed;
  /** Null while it lasts. */
  readonly end: string | null;
  /** The errors or slow requests per minute, or the records of a silent machine. */
  readonly perMinute: number | Untimed;
  readonly usualPerMinute: number | Untimed;
  /** The values to which the incident is limited. It is empty if the total rose. */
  readonly scope: readonly Pick<Finding, "field" | "value">[];
  /** Search text that selects its records within the request's search, or null if no search can. */
  readonly search: string | null;
  /** The count around the incident, in at most 60 buckets. */
  readonly timeline: Series | Untimed;
}

/** Apart from `summary`, the keys of the explanation describe the first incident, or the window that was given. */
export interface WhyResult<Untimed = never> extends Explanation {
  /** When the matches began to rise, or a machine fell silent. Null if neither happened, or if a window was given. */
  readonly onset: string | null;
  /** Null unless the incident is over. */
  readonly end: string | null;
  /** The most urgent first. It is empty if a window was given. */
  readonly incidents: readonly Incident<Untimed>[];
  /** The machines and logs that are still silent. */
  readonly silent: readonly Silence[];
  /** The sentences of the summary about checks that were skipped, because the logs exceed a limit. */
  readonly unchecked: readonly string[];
  /** The matches of the whole period. Null if no record in it has a timestamp. */
  readonly timeline: Series | null;
}
