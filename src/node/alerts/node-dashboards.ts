/** The operations that clients perform on a node's dashboards and saved views, which are replicated with the alert rules. */

import { sourcesOfItem } from "../../analysis/dashboards/panel-sql.js";
import { parseDashboards } from "../../analysis/dashboards/parse-dashboards.js";
import { messageOf } from "../../base/message-of.js";
import type { Replicated } from "../../cluster/alerts/alert-events.js";
import type { AlertTable } from "../../cluster/alerts/alert-table.js";
import { keyOf } from "../../cluster/alerts/entries.js";
import {
  applyItems,
  deleteItem,
  type ItemRequest,
  tombstoneOf,
  visibleItems,
} from "../../cluster/alerts/item-changes.js";
import type { Editor, Planned } from "../../cluster/alerts/rule-changes.js";
import { conflictCopyOf, includesEdit, isLiveItem, savedOf } from "../../cluster/alerts/saved-entries.js";
import type { View } from "../../cluster/member.js";
import type { Saved } from "../../job/dashboard.js";
import { type ApplyRequest, changedMeanwhile, type DeleteRequest, type SavedChange } from "../../job/saved-changes.js";
import { sourceOfEntry } from "../../job/source-rights.js";
import { sourceNames } from "../../planner/finding/source-files.js";
import type { Permit } from "../security/rights.js";
import type { AlertRefusal } from "./alert-refusal.js";

export const MAX_FILE_NAME_CHARACTERS = 256;

export type Outcome<Details = unknown> = Promise<(Replicated & Details) | AlertRefusal>;

/** The replicated table of a running node. */
export interface ReplicatedTable {
  readonly table: AlertTable;
  view(): View;
  editorOf(permit: Permit): Editor;
  /** Resolves when the live nodes have stored the planned entries. */
  change<Plan extends Planned>(
    permit: Permit,
    plan: (editor: Editor, wallMs: number) => Plan | AlertRefusal,
  ): Outcome<Plan>;
}

export class NodeDashboards {
  readonly #replica: ReplicatedTable;

  constructor(replica: ReplicatedTable) {
    this.#replica = replica;
  }

  list(permit: Permit): readonly Saved[] {
    return visibleItems(this.#replica.table, this.#replica.editorOf(permit));
  }

  async apply(
    { file, yaml, version }: ApplyRequest,
    permit: Permit,
  ): Outcome<{ readonly changes: readonly SavedChange[]; readonly notes: readonly string[] }> {
    const { table } = this.#replica;
    const warnings: string[] = [];
    const options = { isCluster: true, onWarning: (message: string): void => void warnings.push(message) };
    let items: ItemRequest["items"];
    try {
      items = parseDashboards(file.slice(-MAX_FILE_NAME_CHARACTERS), yaml, options).map((item) => ({
        ...item,
        sources: sourcesOfItem(item),
      }));
    } catch (error) {
      return { code: "invalid-argument", message: messageOf(error) };
    }
    const view = this.#replica.view();
    const applied = await this.#replica.change(permit, (editor, wallMs) =>
      applyItems(table, { items, version, node: view.self }, editor, wallMs),
    );
    if ("code" in applied) return applied;
    const offered = sourceNames(view);
    const notes = items.flatMap(({ kind, definition, sources }) =>
      [...new Set(sources === "all" ? [] : sources.map(sourceOfEntry))]
        .filter((source) => !offered.includes(source))
        .map((source) => `no member has the source "${source}", which the ${kind} ${definition.name} reads`),
    );
    const edits = applied.entries.filter((_, index) => applied.changes[index]?.action !== "unchanged");
    return (await this.#withdrawLost(edits, permit)) ?? { ...applied, notes: [...warnings, ...notes] };
  }

  delete(request: DeleteRequest, permit: Permit): Outcome {
    return this.#replica.change(permit, (editor, wallMs) => deleteItem(this.#replica.table, request, editor, wallMs));
  }

  /**
   * A peer sends a concurrent edit before it acknowledges this one, so both nodes now know which edit won. The loser's client
   * gets a refusal and still has its text, so the copy that the merge made is not needed.
   */
  async #withdrawLost(edits: Planned["entries"], permit: Permit): Promise<AlertRefusal | undefined> {
    const { table } = this.#replica;
    const lost = edits.filter(isLiveItem).filter((edit) => !includesEdit(table.byKey(keyOf(edit)), edit));
    const [first] = lost;
    if (first === undefined) return undefined;
    await this.#replica.change(permit, (_, wallMs) => ({
      entries: lost.map((edit) => tombstoneOf(conflictCopyOf(edit), wallMs)),
    }));
    const winner = table.byKey(keyOf(first));
    return changedMeanwhile(first, isLiveItem(winner) ? savedOf(winner).changedBy : undefined);
  }
}
