/** The alert rules, which the navigation and the Alerts page both show. */

import { signal } from "@preact/signals";
import type { ListedRule } from "../../../cluster/alerts/listed-rule.js";
import type { Tone } from "../parts.js";
import { type Polled, poll } from "../requests.js";

const POLL_MS = 4_000;

export const rules = signal<Polled<readonly ListedRule[]>>({});

export function watchRules(abort: AbortSignal): void {
  void poll<readonly ListedRule[]>("alerts", POLL_MS, abort, (result) => {
    rules.value = result;
  });
}

/** From the most to the least urgent. */
export const STATES: Readonly<
  Record<ListedRule["state"] | "resolved", { readonly label: string; readonly tone: Tone }>
> = {
  firing: { label: "Firing", tone: "bad" },
  unknown: { label: "Unknown", tone: "warn" },
  pending: { label: "Pending", tone: "warn" },
  ok: { label: "OK", tone: "good" },
  resolved: { label: "Resolved", tone: "good" },
};
