/** The input partials of a task. Their files are pinned until the loan is returned. */

import type { VertexKey } from "../../base/ids.js";
import { lengthOf, type PartialSource, type VertexFiles } from "../../ports/stored-partial.js";

export class PartialLoan {
  readonly sources: PartialSource[] = [];
  /** Vertices that are partly or wholly unavailable. */
  readonly lost: VertexKey[] = [];
  readonly #files: VertexFiles | undefined;
  #held: { readonly file: VertexKey; readonly vertex: VertexKey }[] = [];

  constructor(files: VertexFiles | undefined) {
    this.#files = files;
  }

  /** Total size of the partials in memory. */
  get memoryBytes(): number {
    return this.sources.reduce((sum, source) => sum + (source instanceof Uint8Array ? source.length : 0), 0);
  }

  get bytes(): number {
    return this.sources.reduce((sum, source) => sum + lengthOf(source), 0);
  }

  /** Pins the file of one of a vertex's partials. Returns false if it does not exist. */
  addFile(vertex: VertexKey, file = vertex): boolean {
    const stored = this.#files?.hold(file);
    if (stored === undefined) return false;
    this.#held.push({ file, vertex });
    this.sources.push(stored);
    return true;
  }

  /** Returns the vertices for which these files were pinned. */
  verticesOf(files: readonly VertexKey[]): readonly VertexKey[] {
    return [...new Set(this.#held.filter(({ file }) => files.includes(file)).map(({ vertex }) => vertex))];
  }

  release(): void {
    for (const { file } of this.#held) this.#files?.release(file);
    this.#held = [];
  }
}
