/** Judges the results of one snapshot from the history of the files alone. */

import type { NodeId } from "../../src/base/ids.js";
import { inMemory, type LazyResultTable } from "../../src/job/result.js";
import type { JobStatus } from "../../src/job/status.js";
import { InvariantError, isWithin } from "./invariants.js";
import { textOf } from "./oracle.js";
import { countRange, mergeCounts, type ToyContent, tableOf } from "./toy-content.js";
import { nameOf, type ToyFile, type ToySources } from "./toy-sources.js";

type Choice = readonly ToyContent[];

const tableFor = (choice: Choice) => tableOf(mergeCounts(choice.map((file) => countRange(file, 0, file.sizeBytes))));

export class SnapshotOracle {
  /** The holders that a node did not have in its view when it was called. It cannot name those. */
  readonly unknown = new Set<NodeId | null>();
  readonly #sources: ToySources;
  readonly #startMs: number;
  /** The content that earlier results have read. Later ones must read the same. */
  readonly #read = new Map<string, ToyContent>();

  constructor(sources: ToySources, startMs: number) {
    this.#sources = sources;
    this.#startMs = startMs;
  }

  /** Throws unless the result counts one version of each file that it does not name as missing. */
  check({ id, state, missing, absentHolders }: JobStatus, result: LazyResultTable): void {
    const table = inMemory(result);
    const isNamed = (file: ToyFile): boolean =>
      missing.includes(nameOf(file)) || (missing.includes("web:**") && absentHolders.includes(file.node ?? ""));
    if ((state === "INCOMPLETE") !== missing.length > 0)
      throw new InvariantError(`query ${id} is ${state} and lacks [${missing}]`);
    const choices = this.#choices(this.#sources.files.filter((file) => !isNamed(file)));
    const exact = choices
      .filter((choice) => choice.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) === table.counters.bytes)
      .find((choice) => textOf(tableFor(choice)) === textOf(table));
    for (const content of exact ?? []) this.#read.set(content.name, content);
    // At its deadline, a job keeps what it has read of the files that it names.
    const isCover = (): boolean =>
      state === "INCOMPLETE" &&
      choices.some((choice) => isWithin(tableFor(choice), table)) &&
      this.#choices(this.#sources.files).some((choice) => isWithin(table, tableFor(choice)));
    if (exact === undefined && !isCover())
      throw new InvariantError(
        `query ${id} has a wrong result; it is ${state} and lacks [${missing}] of [${absentHolders}]`,
      );
  }

  #choices(files: readonly ToyFile[]): readonly Choice[] {
    return files.reduce<readonly Choice[]>(
      (choices, file) => {
        const read = this.#read.get(nameOf(file));
        const versions = read ? [read] : this.#sources.versionsSince(nameOf(file), this.#startMs);
        const including: Choice[] = choices.flatMap((choice) => versions.map((version) => [...choice, version]));
        return this.unknown.has(file.node) && read === undefined ? including.concat(choices) : including;
      },
      [[]],
    );
  }
}
