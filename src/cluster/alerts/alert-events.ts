/** The inputs and effects of the alert core, and the messages between nodes. */

import type { NodeId } from "../../base/ids.js";
import type { AlertRule, Receiver } from "../../job/alert-rule.js";
import type { AlertEvent, Observation } from "../../job/alert-status.js";
import type { View } from "../member.js";
import type { AppliedRule, Applier, Entry } from "./entries.js";
import type { LateCheck } from "./late-watch.js";
import type { Observed } from "./rule-progress.js";

/** The node's situation when it handles an input. */
export interface AlertContext {
  /** Monotonic milliseconds. */
  readonly nowMs: number;
  /** Unix milliseconds by the median clock of the cluster. */
  readonly wallMs: number;
  /** How far the clocks on either side of the median are apart, if the number of nodes is even. */
  readonly spreadMs: number;
  readonly view: View;
  readonly isReady: boolean;
  /** Whether the cluster is short of CPU time for the queries of users. */
  readonly isStrained?: boolean | undefined;
}

export const nodeNameOf = ({ view }: AlertContext): string =>
  view.members.find(({ id }) => id === view.self)?.name ?? "";

/** The result of an attempt to deliver a notification. After `pending`, another attempt follows. */
export type AttemptResult =
  | { readonly outcome: "sent" }
  | { readonly outcome: "pending" | "failed"; readonly error: string };

export type AlertMessage =
  /** Starts a sync. A peer with a different digest replies with its index. `savedDigest` covers the dashboards and views. */
  | { readonly kind: "digest"; readonly digest: string; readonly savedDigest: string }
  /** The digest of each entry, by key. */
  | { readonly kind: "index"; readonly digests: readonly (readonly [string, string])[] }
  | {
      readonly kind: "entries";
      readonly entries: readonly Entry[];
      /** Keys of entries to send back. */
      readonly wants?: readonly string[];
      /** Entries were left out for size, so the receiver starts another sync. */
      readonly hasMore?: boolean;
      /** Requests a `stored` reply with this number. */
      readonly commit?: number;
    }
  | { readonly kind: "stored"; readonly commit: number };

/** The outcome of replicating a change. */
export interface Replicated {
  /** The number of nodes that have the change on disk. */
  readonly copies: number;
  /** Names of the other members. */
  readonly absent: readonly string[];
}

/** What an evaluation has observed before its backfill. */
export interface NewestTick {
  /** In the order of the effect's rules. */
  readonly observations: readonly Observation[];
  readonly sources: readonly string[];
}

export type AlertInput =
  | { readonly kind: "tick" }
  /** The node is shutting down. */
  | { readonly kind: "flush" }
  | { readonly kind: "message"; readonly from: NodeId; readonly message: AlertMessage }
  /** The outcome of the `store` effect. */
  | { readonly kind: "stored"; readonly isDurable: boolean }
  /** Writes entries for a client, and answers with a `replicated` effect. */
  | { readonly kind: "change"; readonly caller: number; readonly entries: readonly Entry[] }
  /** An evaluation has observed its own tick, and continues with those that were missed. */
  | { readonly kind: "backfilling"; readonly group: string; readonly newest: NewestTick }
  | {
      readonly kind: "evaluated";
      readonly group: string;
      /** In the order of the effect's rules. */
      readonly observed: readonly Observed[];
      readonly sources: readonly string[];
    }
  | { readonly kind: "attempted"; readonly delivery: string; readonly result: AttemptResult };

export type AlertEffect =
  | { readonly kind: "send"; readonly to: NodeId; readonly message: AlertMessage }
  | { readonly kind: "store"; readonly entries: readonly Entry[] }
  | ({ readonly kind: "replicated"; readonly caller: number } & Replicated)
  | {
      readonly kind: "evaluate";
      readonly group: string;
      readonly rules: readonly AlertRule[];
      readonly applier: Applier | undefined;
      readonly tickMs: number;
      /** For each rule, the earlier ticks to evaluate as well if `tickMs` has all logs, oldest first. */
      readonly missedMs: readonly (readonly number[])[];
      /** For each rule, when it was applied, in Unix milliseconds. */
      readonly appliedMs: readonly number[];
      readonly lateChecks: readonly LateCheck[];
      /** Set if the tick is evaluated again, to a value that differs from that of earlier attempts. */
      readonly retry?: number;
    }
  /** Cancels the evaluation of a group. It must not report anything afterward. */
  | { readonly kind: "abandon"; readonly group: string }
  | {
      readonly kind: "notify";
      readonly delivery: string;
      readonly applied: AppliedRule;
      readonly event: AlertEvent;
      readonly receiver: Receiver;
    }
  /** Stops the retries of a delivery, which another node has completed or taken over. */
  | { readonly kind: "withdraw"; readonly delivery: string }
  /** Repeats the events that are still in effect, for receivers that would otherwise expire them. */
  | {
      readonly kind: "refresh";
      readonly applied: AppliedRule;
      readonly events: readonly AlertEvent[];
      readonly receiver: Receiver;
    };
