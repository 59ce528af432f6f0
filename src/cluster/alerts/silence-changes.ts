/** Checks a client's changes of the silences with labels or a start, and turns them into entries. */

import { canonicalJson } from "../../base/canonical-json.js";
import { digestOf } from "../../base/digest.js";
import { DAY_MS } from "../../base/time-units.js";
import { shownLabels } from "../../job/alert-labels.js";
import { type Labels, MAX_COMMENT_CHARACTERS } from "../../job/alert-rule.js";
import type { AlertTable } from "./alert-table.js";
import { silencesEntry } from "./entries.js";
import { type ChangeRefusal, type Editor, findRule, type Planned, type SilenceRequest } from "./rule-changes.js";
import { hasLabels, MAX_SILENCES, type Silence, scopeText } from "./silences.js";

export const MAX_SILENCE_MS = 365 * DAY_MS;
const MAX_LABELS_CHARACTERS = 1000;

export interface NewSilence extends SilenceRequest {
  readonly labels: Labels;
  /** Unix milliseconds. The default is now. */
  readonly fromMs?: number | undefined;
}

export interface AddedSilence extends Planned {
  readonly silence: Silence;
  readonly notes: readonly string[];
}

export type SilenceRefusal = ChangeRefusal | { readonly code: "invalid-argument"; readonly message: string };

function problemOf({ labels, durationMs }: NewSilence, aheadMs: number): string | undefined {
  if (!(durationMs > 0 && durationMs <= MAX_SILENCE_MS)) return "a silence needs a duration above 0, up to one year";
  if (!(aheadMs <= MAX_SILENCE_MS)) return "a silence must start within one year";
  if (aheadMs + durationMs <= 0) return "this silence would be over already; choose a later start";
  if (Object.hasOwn(labels, "")) return "a label needs a name";
  if (scopeText(labels).length <= MAX_LABELS_CHARACTERS) return undefined;
  return `the labels of a silence can have at most ${MAX_LABELS_CHARACTERS} characters`;
}

/** Adds a silence, and leaves the rule's others as they are. */
export function addSilence(
  table: AlertTable,
  request: NewSilence,
  editor: Editor,
  wallMs: number,
): AddedSilence | SilenceRefusal {
  const { name, labels, durationMs, comment, fromMs = wallMs } = request;
  const rule = findRule(table, name, editor);
  if ("code" in rule) return rule;
  const problem = problemOf(request, fromMs - wallMs);
  if (problem !== undefined) return { code: "invalid-argument", message: problem };
  const stored = table.get("silences", name)?.value ?? [];
  if (stored.filter(({ untilMs }) => untilMs > wallMs).length >= MAX_SILENCES) {
    const limit = `a rule can have ${MAX_SILENCES} unexpired silences, including those that were ended early`;
    return { code: "too-many", message: `${limit}; wait for one to expire, or silence the whole rule` };
  }
  const fields = {
    labels,
    fromMs,
    untilMs: fromMs + durationMs,
    ...(editor.applier && { by: editor.applier.name }),
    ...(comment && { comment: comment.slice(0, MAX_COMMENT_CHARACTERS) }),
  };
  // A silence that is added again must not get the ID of its tombstone.
  const silence = { id: digestOf(canonicalJson([fields, wallMs, stored.length])).slice(0, 12), ...fields };
  const alerts = table.get("evaluation", name)?.value.status.alerts ?? [];
  const shown = alerts.flatMap((alert) => shownLabels(rule.value?.rule, alert.labels));
  const missesAll = fromMs <= wallMs && alerts.length > 0 && !shown.some((own) => hasLabels(own, labels));
  const notes = missesAll ? [`no current alert of ${name} has ${scopeText(labels)}`] : [];
  return { entries: [silencesEntry(rule, [silence])], silence, notes };
}

/** Ends a silence, or cancels one that has not started. */
export function endSilence(
  table: AlertTable,
  { name, id }: Readonly<Record<"name" | "id", string>>,
  editor: Editor,
): Planned | ChangeRefusal {
  const rule = findRule(table, name, editor);
  if ("code" in rule) return rule;
  const silence = table.get("silences", name)?.value.find((one) => one.id === id);
  if (silence !== undefined) return { entries: [silencesEntry(rule, [{ ...silence, isEnded: true }])] };
  const message = `the rule ${name} has no silence ${JSON.stringify(id.slice(0, 100))}; see logmr alerts list`;
  return { code: "not-found", message };
}
