/** A rule with its state and history, as clients see it. Times are ISO 8601 in UTC. */

import type { AlertRule, Labels } from "../../job/alert-rule.js";
import type { AlertEvent, RuleState } from "../../job/alert-status.js";
import type { DeliveryOutcome } from "./notifications.js";

export interface ListedRule {
  readonly name: string;
  readonly state: RuleState;
  /** The count of a search, the value of a SQL row without labels, or else the number of alerts. */
  readonly value: number | null;
  /** When the rule entered its state. An outage does not interrupt `firing`. */
  readonly since: string;
  /** Why the rule is unknown, or why the value of a firing rule is incomplete. */
  readonly reason: string | null;
  /** The logs that the value lacks, if `allow-missing` covers them. */
  readonly omitted?: string;
  /** A warning that does not affect the state. */
  readonly note: string | null;
  readonly silencedUntil: string | null;
  /** Who set the current silence, and why, if that is known. */
  readonly silencedBy?: string;
  readonly silenceComment?: string;
  /** The current and future silences that have labels or a start. Absent if there are none. */
  readonly silences?: readonly ListedSilence[];
  readonly rule: AlertRule;
  readonly file: string;
  /** Null for local access, and on nodes without credentials. */
  readonly appliedBy: string | null;
  readonly appliedAt: string;
  /** The latest tick that was evaluated. */
  readonly evaluatedAt: string | null;
  /** The name of the node that evaluated it. */
  readonly evaluatedBy: string | null;
  readonly elapsedMs: number | null;
  /** From the latest tick to its result, or from the next tick to now if that is longer. */
  readonly delayMs?: number;
  readonly alerts: readonly ListedAlert[];
  /** The receivers that do not accept the rule's notifications. */
  readonly failing?: readonly FailingReceiver[];
  /** Newest first. */
  readonly history: readonly ListedEvent[];
  /** The values of the latest ticks, oldest first. */
  readonly recent: readonly { readonly time: string; readonly value: number | null }[];
}

interface ListedSilence {
  readonly id: string;
  readonly labels: Labels;
  readonly from: string;
  readonly until: string;
  readonly by?: string;
  readonly comment?: string;
}

interface Episode {
  readonly id: string;
  readonly labels: Labels;
  readonly value: number | null;
}

export interface ListedAlert extends Episode {
  readonly state: "pending" | "firing";
  /** Present while a silence holds it back. */
  readonly silencedUntil?: string;
  readonly since: string;
}

interface ListedEvent extends Episode {
  readonly time: string;
  readonly state: AlertEvent["state"];
  /** Set on a `resolved` that only ends an outage: the rule can be evaluated again, and may still be firing. */
  readonly endsOutage?: true;
  readonly deliveries: readonly ListedDelivery[];
}

interface ListedDelivery {
  readonly receiver: string;
  readonly outcome: DeliveryOutcome;
  /** Why an attempt failed, with the start of the receiver's response. */
  readonly error?: string;
}

export interface FailingReceiver {
  readonly receiver: string;
  /** The number of notifications that it has not accepted. */
  readonly notifications: number;
  /** False if the latest one was given up. */
  readonly isRetrying: boolean;
  /** Why an attempt failed, with the start of the receiver's response. */
  readonly error: string | null;
  /** The name of the node that made the attempt. */
  readonly node: string | null;
}
