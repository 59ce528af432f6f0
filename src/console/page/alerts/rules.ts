/** The alert rules, which the navigation and the Alerts page both show. */

import { signal } from "@preact/signals";
import type { ListedRule } from "../../../cluster/alerts/listed-rule.js";
import { messageOf, request } from "../api.js";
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

/** Without `id`, it ends the silence of the whole rule. A failure is shown as a toast. */
export async function endSilence(name: string, id?: string): Promise<void> {
  const done = id === undefined ? `${name} is not silenced.` : "Silence ended.";
  await changeRule("silence", { name, minutes: 0, id }, done).catch((error: unknown) => toast(messageOf(error)));
}

/** Whether the whole rule is silenced, or every alert that it fires. */
export function isSilenced({ state, silencedUntil, alerts }: ListedRule): boolean {
  const firing = state === "firing" ? alerts.filter((alert) => alert.state === "firing") : [];
  return silencedUntil !== null || (firing.length > 0 && firing.every((alert) => alert.silencedUntil !== undefined));
}

/** Whether a rule is firing, and notifies someone of it. */
export const isPaging = (rule: ListedRule): boolean => rule.state === "firing" && !isSilenced(rule);

/** From the most to the least urgent. */
export const STATES: Readonly<
  Record<ListedRule["state"] | "resolved" | "evaluable", { readonly label: string; readonly tone: Tone }>
> = {
  firing: { label: "Firing", tone: "bad" },
  unknown: { label: "Unknown", tone: "warn" },
  pending: { label: "Pending", tone: "warn" },
  ok: { label: "OK", tone: "good" },
  resolved: { label: "Resolved", tone: "good" },
  evaluable: { label: "Can be evaluated again", tone: "none" },
};
