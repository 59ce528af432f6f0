/** Scans one span on a node. Known suspects run alone, and all other chunks run in one thread. See {@link CrashRecovery}. */

import { groupsOf } from "../base/group-by.js";
import { cutEndOf, NOTHING_SKIPPED } from "../job/skipped.js";
import type { Cancel } from "../ports/clock.js";
import type { PartialHandle, ScanRange, ScanTask, TaskEvents, ZoneStats } from "../ports/executor.js";
import { newLedger } from "./chunk-ledger.js";
import { chunksOf } from "./chunks.js";
import { CrashRecovery } from "./isolation/crash-recovery.js";
import { pieceOf } from "./isolation/piece.js";
import type { SoloRuns } from "./isolation/solo-runs.js";
import type { SuspectRegistry } from "./isolation/suspect-registry.js";
import { receiveError, type ThreadReply, type TransferredError } from "./protocol.js";
import { handleOf } from "./stored-partials.js";
import type { ThreadSet } from "./thread-set.js";

export interface SpanScanContext {
  readonly threads: ThreadSet;
  readonly solos: SoloRuns;
  readonly suspects: SuspectRegistry;
  /** Merges partials of the task's plan. An empty list gives the empty partial. */
  readonly merge: (partials: readonly Uint8Array[], events: TaskEvents<PartialHandle>) => Cancel;
}

export class SpanScan {
  readonly #context: SpanScanContext;
  readonly #task: ScanTask;
  readonly #events: TaskEvents<PartialHandle>;
  readonly #recovery: CrashRecovery;
  readonly #partials: PartialHandle[] = [];
  readonly #seen: ZoneStats[] = [];
  readonly #cancels: Cancel[] = [];
  #isCanceled = false;

  constructor(context: SpanScanContext, task: ScanTask, events: TaskEvents<PartialHandle>) {
    this.#context = context;
    this.#task = task;
    this.#events = events;
    this.#recovery = new CrashRecovery(task, {
      solos: () => context.solos,
      rescan: (chunks) => this.#scan(chunks, {}),
      absorb: (partial) => this.#partials.push(handleOf(partial)),
    });
  }

  start(): void {
    this.#run().then(
      (partial) => {
        if (!this.#isCanceled) this.#events.onDone(partial);
      },
      (error: Error) => {
        if (this.#isCanceled) return;
        this.cancel();
        this.#events.onFailed(error);
      },
    );
  }

  cancel(): void {
    this.#isCanceled = true;
    this.#recovery.cancel();
    for (const cancel of this.#cancels.splice(0)) cancel();
  }

  async #run(): Promise<PartialHandle> {
    const { suspects, merge } = this.#context;
    const { work, ranges } = this.#task;
    const sound: ScanRange[] = [];
    const solos: Promise<void>[] = [];
    for (const chunk of chunksOf(ranges)) {
      if (suspects.isEmpty || suspects.verdictOf(pieceOf(work, chunk).id) === "sound") sound.push(chunk);
      else solos.push(this.#recovery.runAlone(chunk));
    }
    // A partial of only some chunks is not the vertex's value, so it stays in memory.
    await Promise.all([...solos, this.#scan(sound, solos.length === 0 ? this.#task : {})]);
    const { skipped } = this.#recovery;
    const notes = { skipped: skipped.length === 0 ? NOTHING_SKIPPED : skipped, seen: this.#seen };
    const [only, ...others] = this.#partials;
    if (only !== undefined && others.length === 0) return { ...only, ...notes };
    const partials = this.#partials.map((partial) => partial.encoded());
    const merged = await new Promise<PartialHandle>((onDone, onFailed) => {
      this.#cancels.push(merge(partials, { onDone, onFailed }));
    });
    return { ...merged, ...notes };
  }

  /** Of the scans that divide the chunks, only the first counts the input that is passed over. */
  async #scan(
    chunks: readonly ScanRange[],
    { draft, stops }: Pick<ScanTask, "draft" | "stops">,
    isFirst = true,
  ): Promise<void> {
    const { work, map, urgency = "bulk" } = this.#task;
    const passedOver = isFirst ? this.#task.passedOver : undefined;
    if (chunks.length === 0 && passedOver === undefined) return;
    const ledger = newLedger(chunks.length, 1);
    const stopsEarly = urgency !== "bulk";
    const outcome = await new Promise<ThreadReply | Error>((resolve) => {
      const forget = this.#context.threads.run({
        request: { kind: "scan", work, map, chunks, ledger: ledger.shared, passedOver, draft, stops, stopsEarly },
        urgency,
        steps: () => ledger.stepsOf(0),
        onReply: (reply) => (reply.kind === "progress" ? this.#events.onProgress?.(reply.doneBytes) : resolve(reply)),
        onDied: resolve,
      });
      this.#cancels.push(() => ledger.cancel(), forget);
    });
    if (outcome instanceof Error) await this.#recovery.recover(chunks, ledger, [{ thread: 0, error: outcome }]);
    else if (outcome.kind === "failed") await this.#scanUpToCut(chunks, outcome.error, isFirst);
    else if (outcome.kind === "partial") {
      const { partial, stoppedAt } = outcome;
      this.#partials.push({ ...handleOf(partial), ...(stoppedAt && { stoppedAt }) });
      // With a zone map, a later query could pass over a truncated file and count as complete.
      if (!chunks.some(({ encoding }) => encoding === "gzip-prefix")) this.#seen.push(...(outcome.seen ?? []));
    }
  }

  /** Repeats a scan that failed at a file that may be truncated. */
  async #scanUpToCut(chunks: readonly ScanRange[], error: TransferredError, isFirst: boolean): Promise<void> {
    const cut = chunks.find(({ mayBeCut, fileName }) => mayBeCut === true && fileName === error.path);
    if (error.code !== "cut-off" || cut === undefined) return await this.#skipUntrusted(chunks, error, isFirst);
    this.#recovery.skipped.push(cutEndOf(cut.fileIndex, cut.scanSize));
    const prefix: ScanRange = { ...cut, encoding: "gzip-prefix", mayBeCut: false };
    await this.#scan(chunks.with(chunks.indexOf(cut), prefix), {}, isFirst);
  }

  /** Repeats a failed scan node by node, and skips a restricted node whose kept text is damaged. Throws any other error. */
  async #skipUntrusted(chunks: readonly ScanRange[], error: TransferredError, isFirst: boolean): Promise<void> {
    const isDamage = error.name === "InputError" && error.code !== "missing" && error.code !== "unreadable";
    if (!isDamage || !chunks.some(({ mayBeSkipped }) => mayBeSkipped)) throw receiveError(error);
    const groups = groupsOf(chunks, ({ mayBeSkipped, nodeName }) => (mayBeSkipped && nodeName) || "");
    if (groups.length > 1) {
      for (const [index, group] of groups.entries())
        if (!this.#isCanceled) await this.#scan(group, {}, isFirst && index === 0);
      return;
    }
    for (const { fileIndex: file, start, end, nodeName } of chunks)
      this.#recovery.skipped.push({ file, start, end, reason: `because a segment of ${nodeName} is damaged` });
    await this.#scan([], {}, isFirst);
  }
}
