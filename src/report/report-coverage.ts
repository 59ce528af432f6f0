/** Tracks what the scans of a report lack, since a node may fail after the first one. */

import { combinedStatus } from "../client/combined-status.js";
import { missingText } from "../client/missing-text.js";
import type { QueryResult, Snapshot } from "../client/query-client.js";
import { type MissingEvidence, missingInput } from "./verdict/evidence.js";

export class ReportCoverage {
  /** Its queries are tracked after {@link start}. */
  readonly snapshot: Snapshot;
  /** The nodes that only later scans lack. */
  readonly lostNodes = new Set<string>();
  readonly #onLoss: ((result: QueryResult) => void) | undefined;
  #result: QueryResult | undefined;

  /** `onLoss` receives the first result, with a status that also names the lost nodes. */
  constructor(snapshot: Snapshot, onLoss: ((result: QueryResult) => void) | undefined) {
    this.#onLoss = onLoss;
    this.snapshot = {
      ...snapshot,
      query: async (request) => {
        const result = await snapshot.query(request);
        this.add(result.status);
        return result;
      },
    };
  }

  start(first: QueryResult): void {
    this.#result = first;
  }

  readonly add = (status: QueryResult["status"]): void => {
    const known = this.#result;
    const lost = (status.absentHolders ?? []).filter((name) => !known?.status.absentHolders?.includes(name));
    if (known === undefined || lost.length === 0) return;
    for (const name of lost) this.lostNodes.add(name);
    this.#result = { ...known, status: combinedStatus(known.status, status) };
    this.#onLoss?.(this.#result);
  };

  /** Whether the logs without levels have a format that does not record them, such as syslog. */
  get areLevelsOptional(): boolean {
    const codes = this.#result?.notes.map(({ code }) => code) ?? [];
    return codes.includes("level-optional") && !codes.includes("no-level");
  }

  get missing(): readonly MissingEvidence[] {
    if (this.#result === undefined) return [];
    const { status, notes } = this.#result;
    return missingInput(missingText(status, undefined, notes), notes);
  }
}
