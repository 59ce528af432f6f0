/** Saves the form of a rule as a change to the version that the user saw. */

import { Merge } from "../../../base/three-way-merge.js";
import type { ListedRule } from "../../../cluster/alerts/listed-rule.js";
import type { Choice } from "../../dashboards/model.js";
import { request } from "../api.js";
import { ConflictError } from "../modal-form.js";
import { type Draft, draftOf, mergeDrafts, rulesFileOf } from "./draft.js";
import { changeRule } from "./rules.js";

interface RuleEdit {
  readonly mine: Draft;
  readonly base: Draft;
  /** That of `base`. Undefined for a new rule. */
  readonly appliedAt: string | undefined;
  readonly consoleUrl: string | undefined;
}

/** Throws a {@link ConflictError}, or like `request`. */
export async function saveRule(
  { mine, base, appliedAt, consoleUrl }: RuleEdit,
  choice: Choice | undefined,
): Promise<void> {
  const save = (draft: Draft, replaced: string | undefined): Promise<void> =>
    changeRule("save", { rules: rulesFileOf(draft, consoleUrl), appliedAt: replaced }, `${draft.name} is saved.`);
  if (appliedAt === undefined) return await save(mine, undefined);
  const rules: readonly ListedRule[] = await (await request("alerts")).json();
  const current = rules.find(({ name }) => name === base.name);
  const version = current?.appliedAt ?? "";
  const side = choice?.version === version ? choice.side : undefined;
  const merge = new Merge(side);
  const merged = mergeDrafts(merge, { base, mine }, current && draftOf(current.rule));
  if (merge.conflicts.length > 0 && side === undefined) {
    throw new ConflictError({ conflicts: merge.conflicts, version, changedBy: current?.appliedBy ?? undefined });
  }
  if (merged !== undefined) await save(merged, current?.appliedAt);
}
