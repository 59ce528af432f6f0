/**
 * The groups that the threads of a local scan produced. Large tables stay in their threads until the query is finished, either
 * in parallel or by the calling thread alone.
 */

import { assert } from "../base/assert.js";
import {
  type Accumulator,
  type Answers,
  allResults,
  combineFinish,
  type FinishOutput,
  type FinishTask,
  type HelperGroups,
  isWorthParallelFinish,
  type MergeAccumulator,
  planParallelFinish,
  type QueryWorkspaces,
  runFinishTask,
} from "../engine/front/execution.js";
import type { SpilledRuns } from "../engine/front/partials.js";
import type { QueryPlan } from "../engine/plan.js";
import type { SkippedRange } from "../job/skipped.js";
import type { PartialHandle, ZoneStats } from "../ports/executor.js";
import { monotonicMs } from "../runtime/clock.js";
import type { HelperThread } from "./helper-thread.js";
import { ThreadDied } from "./isolation/thread-died.js";
import { receiveError, type ThreadReply, type ThreadRows } from "./protocol.js";

export interface ThreadGroupsContext {
  /** The budget for one thread's groups. */
  readonly memoryBytes: number;
  /** Returns an empty accumulator for the calling thread, in a new WebAssembly instance if `isFresh`. */
  readonly accumulator: (isFresh: boolean) => Accumulator;
  /** Takes ownership of a helper's spill files. */
  readonly adoptSpilled: (spilled: SpilledRuns) => void;
}

export class ThreadGroups implements PartialHandle {
  readonly skipped: readonly SkippedRange[];
  readonly seen: ZoneStats[] = [];
  readonly #context: ThreadGroupsContext;
  readonly #scanAgain: (death: ThreadDied) => Promise<void>;
  readonly #unmerged: (HelperGroups & { readonly helper: HelperThread })[] = [];
  #own: Accumulator;
  #mergeMs = 0;

  /** `scanAgain` repeats the whole scan into this object if a thread dies during the finish. */
  constructor(
    context: ThreadGroupsContext,
    skipped: readonly SkippedRange[],
    scanAgain: (death: ThreadDied) => Promise<void>,
  ) {
    this.#context = context;
    this.skipped = skipped;
    this.#scanAgain = scanAgain;
    this.#own = context.accumulator(false);
  }

  /** The calling thread's groups, including those that were merged into them. */
  get own(): Accumulator {
    return this.#own;
  }

  /** Time spent merging so far. */
  get mergeMs(): number {
    return this.#mergeMs;
  }

  /** Discards the calling thread's groups. Its memory cannot be trusted after a kernel was interrupted. */
  loseOwn(): void {
    this.#own = this.#context.accumulator(true);
  }

  /** Adds a helper's groups, or throws its error. */
  add(helper: HelperThread, reply: ThreadReply): void {
    if (reply.kind === "failed") throw receiveError(reply.error);
    assert(reply.kind === "rows", "a helper replies with its groups");
    this.#own.addCounters(reply.counters, reply.coverageBytes);
    this.#own.noteUnparsed(reply.firstUnparsed);
    for (const zone of reply.seen) this.seen.push(zone);
    const { blocks, groups, spilled } = reply;
    const isDivisible = this.#own.isDivisible || this.#own.families.length > 0;
    if (isWorthParallelFinish(reply) && spilled === undefined && isDivisible)
      this.#unmerged.push({ helper, blocks, groups });
    else this.#merge(helper, reply);
  }

  encoded(): Uint8Array {
    return this.merged().seal();
  }

  /** Merges all groups into the calling thread's accumulator and returns it. */
  merged(): Accumulator {
    for (const rows of this.#unmerged.splice(0)) this.#merge(rows.helper, rows);
    return this.#own;
  }

  /** Computes the result through all stages of the plan, in parallel if that is faster. */
  async finish(plan: QueryPlan, workspaces: () => QueryWorkspaces): Promise<Answers> {
    const [ownTask, ...tasks] = planParallelFinish(plan, this.#own, this.#unmerged, this.#context.memoryBytes) ?? [];
    if (ownTask === undefined) return allResults(plan, this.merged(), workspaces);
    const startedMs = monotonicMs();
    const helpers = this.#unmerged.splice(0).map(({ helper }) => helper);
    try {
      const requests = Promise.all(tasks.map((task, index) => this.#request(helpers[index], task)));
      const runHere = async (): Promise<FinishOutput> => runFinishTask(ownTask, this.#own, workspaces);
      const [own, others] = await Promise.all([runHere(), requests]);
      return combineFinish(plan, this.#own, own, others, workspaces);
    } catch (error) {
      if (!(error instanceof ThreadDied)) throw error;
      // Partly merged tables cannot be used.
      this.#own = this.#context.accumulator(false);
      await this.#scanAgain(error);
      return allResults(plan, this.merged(), workspaces);
    } finally {
      for (const helper of helpers) helper.close();
      this.#mergeMs += monotonicMs() - startedMs;
    }
  }

  async #request(
    helper: HelperThread | undefined,
    task: FinishTask,
  ): Promise<FinishOutput<(target: MergeAccumulator) => void>> {
    assert(helper !== undefined, "there is one task per helper");
    // The task reports no progress, because merging what fits in memory takes seconds at most.
    const reply = await helper.run({ kind: "finish-task", task }, () => 0);
    if (reply instanceof Error) throw reply;
    if (reply.kind === "failed") throw receiveError(reply.error);
    assert(reply.kind === "finish-output", "a helper replies with the output of its task");
    const { output } = reply;
    return output.kind === "stage" ? { ...output, stage: (target) => this.#absorb(target, output.stage) } : output;
  }

  #merge(helper: HelperThread, rows: ThreadRows): void {
    const startedMs = monotonicMs();
    // The helper's rows outlive it, in shared memory or in its spill file.
    helper.close();
    this.#absorb(this.#own, rows);
    this.#mergeMs += monotonicMs() - startedMs;
  }

  #absorb(target: MergeAccumulator, { blocks, spilled }: ThreadRows): void {
    for (const block of blocks) target.absorbRows(block);
    if (spilled === undefined) return;
    this.#context.adoptSpilled(spilled);
    target.absorbRuns(spilled);
  }
}
