/**
 * What the threads of a scan found. Very many groups stay where they were found until someone asks for them: all threads
 * merge them then, or the calling one alone.
 */

import { assert } from "../base/assert.js";
import { answerOf } from "../engine/finish/answer.js";
import { type Answers, answerAll } from "../engine/finish/answer-also.js";
import { answerSteps, type StepRooms } from "../engine/finish/answer-steps.js";
import type { SpilledRuns } from "../engine/partial/partial-spill.js";
import type { QueryPlan } from "../engine/plan.js";
import type { VertexAccumulator } from "../engine/vertex-accumulator.js";
import type { SkippedRange } from "../job/skipped.js";
import type { PartialHandle } from "../ports/executor.js";
import { monotonicMs } from "../runtime/clock.js";
import { answerApart } from "./answer-apart.js";
import { answerTogether, type GroupsApart, isAnsweredTogether, MIN_GROUPS_APART } from "./answer-together.js";
import type { HelperThread } from "./helper-thread.js";
import { ThreadDied } from "./isolation/thread-died.js";
import { receiveError, type ThreadReply } from "./protocol.js";

export interface ThreadGroupsCrew {
  /** For the groups of one thread. */
  readonly memoryBytes: number;
  /** An empty accumulator of the calling thread, in kernels that are as new if `isFresh`. */
  readonly accumulator: (isFresh: boolean) => VertexAccumulator;
  /** Takes over what a helper has put out of memory. */
  readonly absorbSpilled: (accumulator: VertexAccumulator, spilled: SpilledRuns) => void;
}

export class ThreadGroups implements PartialHandle {
  readonly #crew: ThreadGroupsCrew;
  readonly #findAgain: (death: ThreadDied) => Promise<void>;
  readonly #skipped: SkippedRange[] = [];
  #own: VertexAccumulator;
  #apart: GroupsApart[] = [];
  #mergeMs = 0;

  /** `findAgain`: scans everything once more, into these, after a thread died with a part of them. */
  constructor(crew: ThreadGroupsCrew, findAgain: (death: ThreadDied) => Promise<void>) {
    this.#crew = crew;
    this.#findAgain = findAgain;
    this.#own = crew.accumulator(false);
  }

  /** Those of the calling thread, and what was merged into them. */
  get own(): VertexAccumulator {
    return this.#own;
  }

  get skipped(): readonly SkippedRange[] {
    return this.#skipped;
  }

  /** How long it took to merge them, so far. */
  get mergeMs(): number {
    return this.#mergeMs;
  }

  /** Loses the calling thread's: of memory in which a kernel stopped midway nothing can be trusted. */
  loseOwn(): void {
    this.#own = this.#crew.accumulator(true);
  }

  skip(range: SkippedRange): void {
    this.#skipped.push(range);
  }

  /** Takes over those of a helper, or its failure, which is thrown. */
  add(helper: HelperThread, reply: ThreadReply): void {
    if (reply.kind === "failed") throw receiveError(reply.error);
    assert(reply.kind === "rows", "a helper answers with its groups");
    const { blocks, groups, spilled, counters, coverageBytes } = reply;
    this.#own.addCounters(counters, coverageBytes);
    this.#own.noteUnparsed(reply.firstUnparsed);
    const isDivisible = this.#own.hasPartitions || this.#own.families.length > 0;
    if (groups >= MIN_GROUPS_APART && spilled === undefined && isDivisible) {
      this.#apart.push({ helper, blocks, groups });
      return;
    }
    this.#merge([{ helper, blocks, groups }]);
    if (spilled !== undefined) this.#crew.absorbSpilled(this.#own, spilled);
  }

  encoded(): Uint8Array {
    return this.merged().seal();
  }

  /** All of them in the calling thread, which merges those that are still apart. */
  merged(): VertexAccumulator {
    this.#merge(this.#apart.splice(0));
    return this.#own;
  }

  #merge(theirs: readonly GroupsApart[]): void {
    const startedMs = monotonicMs();
    for (const { helper, blocks } of theirs) {
      // What is left of it is in memory that others have too, or in its file.
      helper.close();
      for (const block of blocks) this.#own.absorbRows(block);
    }
    this.#mergeMs += monotonicMs() - startedMs;
  }

  /** Whether all threads together come to the answer sooner than this one alone. */
  isAnsweredTogether(plan: QueryPlan): boolean {
    return isAnsweredTogether(plan, this.#own, this.#apart, this.#crew.memoryBytes);
  }

  /** Through all steps of the plan, which the calling thread takes in `rooms`. */
  async answerTogether(plan: QueryPlan, rooms: () => StepRooms): Promise<Answers> {
    const startedMs = monotonicMs();
    const apart = this.#apart.splice(0);
    try {
      if (plan.also !== undefined) {
        const also = await answerApart(plan.also, this.#own, apart, rooms);
        return { ...answerSteps(plan, answerOf(plan, this.#own), rooms), also };
      }
      return await answerTogether(plan, this.#own, apart, { rooms, absorbSpilled: this.#crew.absorbSpilled });
    } catch (error) {
      if (!(error instanceof ThreadDied)) throw error;
      // Tables that were merged by halves are of no use.
      this.#own = this.#crew.accumulator(false);
      await this.#findAgain(error);
      return answerAll(plan, this.merged(), rooms);
    } finally {
      for (const { helper } of apart) helper.close();
      this.#mergeMs += monotonicMs() - startedMs;
    }
  }
}
