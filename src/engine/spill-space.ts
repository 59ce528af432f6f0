/**
 * Temporary storage for rows that do not fit in a thread's memory. It is synchronous, so use it only on scan threads.
 * Its contents do not outlive the process.
 *
 * Contract suite: test/contract/spill-space.ts.
 */

import { CodedError } from "../base/coded-error.js";

export type SpillErrorCode = "disk-full" | "io" | "memory";

/** Rows could not be spilled, or too many must be in memory at once. */
export class SpillError extends CodedError<SpillErrorCode> {
  override readonly name = "SpillError";
}

/** Identifies a spill space across the threads of a process. */
export type SpillHandle = number;

export interface SpillSpace {
  /** Lets other threads read this space. Valid after the first `append`. */
  readonly handle: SpillHandle;
  /** Appends bytes and returns their position. On failure, discards the contents and throws a {@link SpillError}. */
  append(bytes: Uint8Array): number;
  /** Fills `target` with the bytes at `position` in the given space. Throws a {@link SpillError}. */
  read(handle: SpillHandle, target: Uint8Array, position: number): void;
  /** Discards the contents. */
  clear(): void;
}

/** The memory available for a thread's groups, and the space that takes the overflow. */
export interface MemoryBudget {
  readonly bytes: number;
  readonly space: SpillSpace;
  /** A lower limit for a plan that returns all of its rows. Unlike groups, those cost little more when they are spilled. */
  readonly listedBytes?: number | undefined;
  /** Returns true if `bytes` may be exceeded because others are not using their budgets. */
  readonly canExceed?: () => boolean;
}

/**
 * Splits a budget into equal parts, each of which may borrow what the others leave unused. `heldBytes` returns their
 * total use.
 */
export const sharedBudget = (budget: MemoryBudget, parts: number, heldBytes: () => number): MemoryBudget =>
  parts === 1
    ? budget
    : { ...budget, bytes: Math.floor(budget.bytes / parts), canExceed: () => heldBytes() <= budget.bytes };
