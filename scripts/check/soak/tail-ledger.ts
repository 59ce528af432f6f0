/** Checks that a tail prints every line once, or reports a gap for it. */

import type { TailGap } from "../../../src/client/library/types.js";
import type { Period } from "./ledger.js";
import { clockText, type Finding, type Line, type LineName, nameOf } from "./model.js";

/** A tail's gap has no times. It accounts for the lines of this period before its arrival, or before the interruption that delayed it. */
const GAP_REACH_MS = 120_000;

const keyOf = ({ node, source, n }: LineName): string => `${node} ${source} ${n}`;

/** A gap names a log, one of its rotated files, or a directory. */
const covers = (named: string, log: string): boolean =>
  /[:/]$/.test(named) ? log.startsWith(named) : named.startsWith(log);

export class TailLedger {
  printed = 0;
  /** Lines that were written but not printed. */
  readonly #pending = new Map<string, Line>();
  /** Lines that were printed more often than written. A line may be printed before its write is reported. */
  readonly #surplus = new Map<string, Line[]>();
  readonly #gaps: (TailGap & { readonly atMs: number })[] = [];
  /** The periods in which the tail reported a node, or with null the whole cluster, as unreachable. */
  readonly #interruptions: (Period & { readonly node: TailGap["node"] })[] = [];
  readonly #garbled: Finding[] = [];

  written(line: Line): void {
    const early = this.#surplus.get(keyOf(line));
    if (early === undefined) this.#pending.set(keyOf(line), line);
    else if (early.length === 1) this.#surplus.delete(keyOf(line));
    else early.shift();
  }

  received(record: Parameters<typeof nameOf>[0], atMs: number): void {
    this.printed += 1;
    const name = nameOf(record);
    if (name === undefined)
      this.#garbled.push({ kind: "wrong answer", atMs, text: `tail: ${record.raw}`, evidence: record });
    else if (!this.#pending.delete(keyOf(name))) {
      const earlier = this.#surplus.get(keyOf(name)) ?? [];
      this.#surplus.set(keyOf(name), [...earlier, { ...name, file: record.file, timeMs: atMs }]);
    }
  }

  gap(gap: TailGap, atMs: number): void {
    this.#gaps.push({ ...gap, atMs });
    const open = this.#interruptions.find(({ node, toMs }) => node === gap.node && !Number.isFinite(toMs));
    if (["resumed", "left"].includes(gap.kind) && open !== undefined) open.toMs = atMs;
    else if (gap.kind === "unreachable" && open === undefined)
      this.#interruptions.push({ node: gap.node, fromMs: atMs, toMs: Number.POSITIVE_INFINITY });
  }

  /** Includes the lines in reported gaps. */
  get unprinted(): number {
    return this.#pending.size;
  }

  /** Lines that are still on their way count as lost. */
  judge(): readonly Finding[] {
    return [
      ...this.#garbled,
      ...this.#findingsOf("doubled line", [...this.#surplus.values()].flat()),
      ...this.#findingsOf(
        "unreported loss",
        [...this.#pending.values()].filter((line) => !this.#isReported(line)),
      ),
    ];
  }

  /** Whether a line of this node is neither printed nor in a gap. */
  awaits(node: string): boolean {
    return [...this.#pending.values()].some((line) => line.node === node && !this.#isReported(line));
  }

  #isReported({ node, file, timeMs }: Line): boolean {
    return this.#gaps.some(
      (gap) =>
        gap.lost &&
        gap.node === node &&
        covers(gap.file ?? file, file) &&
        timeMs <= gap.atMs &&
        gap.atMs - this.#longestInterruptionMs(node, { fromMs: timeMs, toMs: gap.atMs }) <= timeMs + GAP_REACH_MS,
    );
  }

  #longestInterruptionMs(node: string, { fromMs, toMs }: Period): number {
    const overlaps = this.#interruptions
      .filter((one) => (one.node ?? node) === node && Number.isFinite(one.toMs))
      .map((one) => Math.min(toMs, one.toMs) - Math.max(fromMs, one.fromMs));
    return Math.max(0, ...overlaps);
  }

  /** Returns one finding per file and minute, at the time of its last line. */
  #findingsOf(kind: Finding["kind"], lines: readonly Line[]): readonly Finding[] {
    const runs = new Map<string, { first: Line; last: Line; count: number }>();
    for (const line of lines) {
      const key = `${line.node} ${line.file} ${Math.floor(line.timeMs / 60_000)}`;
      const { first = line, count = 0 } = runs.get(key) ?? {};
      runs.set(key, { first, last: line, count: count + 1 });
    }
    return [...runs.values()].map(({ first, last, count }) => ({
      kind,
      atMs: last.timeMs,
      text: `tail: ${count} lines of ${first.file} on ${first.node} from ${clockText(first.timeMs)}`,
      evidence: { first, last, gaps: this.#gaps.filter(({ node }) => node === first.node) },
    }));
  }
}
