/** Invariants for every response to a client. A violation is thrown as soon as it occurs. */

import type { JobId, NodeId } from "../../src/base/ids.js";
import { fileName } from "../../src/job/missing-input.js";
import { inMemory, type ResultTable } from "../../src/job/result.js";
import { isTerminal, JOB_STATES, type JobState } from "../../src/job/status.js";
import type { FinishedJob } from "../../src/node/node-service.js";
import { type Oracle, textOf } from "./oracle.js";
import type { Tally } from "./tally.js";

export class InvariantError extends Error {}

export class Invariants {
  readonly #oracle: Oracle;
  readonly #tally: Tally;
  readonly #seen = new Map<string, JobState>();

  constructor(oracle: Oracle, tally: Tally) {
    this.#oracle = oracle;
    this.#tally = tally;
  }

  /**
   * A result must equal the oracle's, byte for byte. An incomplete one must match the files that it does not list as
   * missing.
   */
  checkResult(node: NodeId, id: JobId, job: FinishedJob): void {
    const { state, manifestDigest } = job.status;
    if (state !== "COMPLETED" && state !== "INCOMPLETE") return;
    if (job.table === undefined) throw new InvariantError(`${node} has job ${id} ${state} without a result`);
    const table = inMemory(job.table);
    if (table.counters.findings !== undefined)
      throw new InvariantError(`${node} completed job ${id} although values did not fit their types`);
    if (state === "INCOMPLETE") {
      this.#checkIncomplete(`${node} has job ${id} INCOMPLETE`, job, table);
      return;
    }
    this.#tally.add("answers");
    const right = this.#oracle.answer(manifestDigest);
    if (textOf(table) === textOf(right)) return;
    throw new InvariantError(
      `${node} returned a wrong result for job ${id}:\n  ${textOf(table)}\ninstead of\n  ${textOf(right)}`,
    );
  }

  #checkIncomplete(answer: string, { status }: FinishedJob, table: ResultTable): void {
    const { missing, coverage, manifestDigest } = status;
    this.#tally.add("incomplete results");
    if (missing.length === 0) throw new InvariantError(`${answer} without naming a file`);
    const planned = this.#oracle.answer(manifestDigest);
    const { bytes } = table.counters;
    const missingBytes = this.#oracle
      .manifestOf(manifestDigest)
      .lacking?.parts.reduce((sum, part) => sum + (part.bytes ?? 0), 0);
    const share = bytes / (planned.counters.bytes + (missingBytes ?? 0));
    if (Math.abs(share - coverage) > 1e-9 || share >= 1) {
      throw new InvariantError(`${answer} with a coverage of ${coverage}, but it includes ${share} of the bytes`);
    }
    const min = this.#oracle.answer(manifestDigest, (name) => !missing.includes(name));
    if (bytes === min.counters.bytes && textOf(table) !== textOf(min)) {
      throw new InvariantError(`${answer} with a wrong result:\n  ${textOf(table)}\ninstead of\n  ${textOf(min)}`);
    }
    if (!isWithin(min, table) || !isWithin(table, planned)) {
      throw new InvariantError(`${answer} with extra or missing lines`);
    }
  }

  /** Whether the job was planned over the file. A result covers all planned files that it does not list as missing. */
  isPlanned(manifestDigest: string, name: string): boolean {
    return this.#oracle.manifestOf(manifestDigest).files.some((file) => fileName(file) === name);
  }

  /** A preview counts exactly the lines that it claims to cover, each once. */
  checkPreview(node: NodeId, id: JobId, { status, table }: FinishedJob): void {
    if (isTerminal(status.state) || table === undefined) return;
    if (status.bytesDone > 0) this.#tally.add("previews");
    const preview = `${node} previewed job ${id}`;
    if (table.counters.bytes !== status.bytesDone) {
      throw new InvariantError(`${preview} over ${table.counters.bytes} bytes but reports ${status.bytesDone}`);
    }
    if (!isWithin(inMemory(table), this.#oracle.answer(status.manifestDigest)))
      throw new InvariantError(`${preview} with extra lines`);
  }

  /** States only advance within one generation of a node. */
  checkState(node: NodeId, generation: number, id: JobId, state: JobState): void {
    const key = `${node}/${generation}/${id}`;
    const before = this.#seen.get(key);
    if (before !== undefined && isTerminal(before) && JOB_STATES.indexOf(state) < JOB_STATES.indexOf(before)) {
      throw new InvariantError(`${node} showed job ${id} as ${before} and then as ${state}`);
    }
    this.#seen.set(key, state);
  }

  /** The job has expired, so it may start again. */
  forgetStates(id: JobId): void {
    for (const key of this.#seen.keys()) if (key.endsWith(id)) this.#seen.delete(key);
  }
}

/** Whether no key has a higher count in the first table than in the second. */
export function isWithin(first: ResultTable, second: ResultTable): boolean {
  const max = new Map(second.rows.map(([key, count]) => [key, BigInt(String(count))]));
  return first.rows.every(([key, count]) => BigInt(String(count)) <= (max.get(key ?? null) ?? 0n));
}
