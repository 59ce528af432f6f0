/** Sends the requests of one small query to its holders, and leaves out those that are late if the client allows it. */

import type { NodeId } from "../../base/ids.js";
import { Lifetime } from "../../base/lifetime.js";
import type { HolderReply, HolderRequest } from "../../ports/holder-requests.js";
import type { HolderTree } from "./holder-tree.js";
import type { LateHolders } from "./late-holders.js";
import type { RecentTrouble } from "./recent-trouble.js";

export type Asked = Pick<HolderRequest, "action" | "questions" | "header" | "tasks">;

export interface HolderTerms {
  readonly isFollowUp: boolean;
  readonly omitsLate: boolean;
  /** See `StragglerTerms`. */
  readonly onUneven: () => void;
  readonly isRefusing: () => boolean;
  readonly onStalled: (holders: readonly NodeId[]) => void;
}

interface Terms extends HolderTerms, Pick<HolderRequest, "isOfSnapshot" | "submitter"> {
  /** Whether an earlier query has opened the snapshot. */
  readonly continuesSnapshot: boolean;
}

export interface HolderContext {
  readonly tree: HolderTree;
  readonly lateHolders: LateHolders;
  readonly trouble: RecentTrouble;
}

export class QueryHolders {
  readonly #context: HolderContext;
  readonly #terms: Terms;
  readonly #lifetime: Lifetime;
  readonly #answered = new Set<NodeId>();
  readonly #omitted = new Set<NodeId>();
  #hasAsked = false;

  constructor(context: HolderContext, terms: Terms, lifetime: Lifetime) {
    this.#context = context;
    this.#terms = terms;
    this.#lifetime = lifetime;
  }

  /** Returns those of `holders` that this query omits. Only the first request of a search tries a holder that was late before. */
  omittedOf(holders: readonly NodeId[], trial?: Lifetime): readonly NodeId[] {
    const isFirst = !this.#hasAsked && !this.#terms.isFollowUp;
    if (this.#terms.omitsLate) {
      const { lateHolders } = this.#context;
      // A search that has waited for a slow holder keeps it, so that all its queries read the same logs.
      const isKept = (holder: NodeId): boolean =>
        this.#answered.has(holder) || (this.#terms.continuesSnapshot && lateHolders.isMerelySlow(holder));
      const skipped = lateHolders.skippedOf(holders, isFirst ? trial : undefined);
      for (const holder of skipped) if (!isKept(holder)) this.#omit(holder);
    }
    return holders.filter((holder) => this.#omitted.has(holder));
  }

  /** Calls `done` once, unless the query ends. `late` in the reply has every holder of the request that was omitted. */
  ask(asked: Asked, done: (reply: HolderReply) => void): void {
    const { onUneven: notifyUneven, isRefusing, onStalled, continuesSnapshot: _, ...common } = this.#terms;
    const lifetime = new Lifetime(this.#lifetime);
    const holders = asked.tasks.map(({ holder }) => holder);
    // A job needs the lists of all its holders.
    const omitsLate = common.omitsLate && asked.action !== "store";
    const skipped = new Set(omitsLate ? this.omittedOf(holders, lifetime) : []);
    const tasks = asked.tasks.filter(({ holder }) => !skipped.has(holder));
    const isRetry = holders.every((holder) => !this.#answered.has(holder));
    const request = { ...asked, ...common, tasks, omitsLate, isFollowUp: common.isFollowUp || this.#hasAsked };
    this.#hasAsked = true;
    let slow: readonly NodeId[] = [];
    const onUneven = (last: readonly NodeId[]): void => {
      slow = last;
      notifyUneven();
    };
    const onReply = lifetime.endWith((reply: HolderReply) => {
      const answered = new Set(reply.holders.map(({ holder }) => holder));
      // A reply that has a scan omits only the holders that were late.
      const isLate = (holder: NodeId): boolean =>
        typeof reply.scan !== "string" || reply.late?.includes(holder) === true;
      const late = tasks.map(({ holder }) => holder).filter((holder) => !answered.has(holder) && isLate(holder));
      if (omitsLate) this.#context.lateHolders.record(late, [...answered], slow);
      for (const holder of answered) this.#answered.add(holder);
      for (const holder of late) this.#omit(holder);
      done({ ...reply, late: [...skipped, ...late] });
    });
    this.#context.tree.ask(
      request,
      { answered: isRetry ? this.#answered.size : 0, onUneven, isRefusing, onStalled },
      onReply,
      lifetime,
    );
  }

  #omit(holder: NodeId): void {
    if (!this.#omitted.has(holder)) this.#context.trouble.countOmission(holder);
    this.#omitted.add(holder);
  }
}
