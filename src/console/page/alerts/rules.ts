/** The alert rules, which the navigation and the Alerts page both show. */

import { signal } from "@preact/signals";
import type { ListedRule } from "../../../cluster/alerts/listed-rule.js";
import { request } from "../api.js";
import type { Tone } from "../parts.js";
import { type Polled, poll } from "../requests.js";
import { toast } from "../toast.js";

const POLL_MS = 4_000;

export const rules = signal<Polled<readonly ListedRule[]>>({});

export function watchRules(abort: AbortSignal): void {
  void poll<readonly ListedRule[]>("alerts", POLL_MS, abort, (result) => {
    rules.value = result;
  });
}

/** Calls a route below `alerts/`, shows `done` with the response's notes, and updates the rules. Throws like `request`. */
export async function changeRule(action: "save" | "silence" | "delete", body: object, done: string): Promise<void> {
  const { notes }: { readonly notes: readonly string[] } = await (await request(`alerts/${action}`, body)).json();
  toast([done, ...notes].join(" "));
  // If this fails, the next poll says why.
  const value = await request("alerts").then(
    (response) => response.json(),
    () => undefined,
  );
  if (value !== undefined) rules.value = { value };
}

/** Whether a rule is firing, and notifies someone of it. */
export const isPaging = ({ state, silencedUntil }: ListedRule): boolean => state === "firing" && silencedUntil === null;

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
