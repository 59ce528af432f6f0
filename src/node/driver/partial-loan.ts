/** Partials that a piece of work reads. Those in files stay where they are until they are given back. */

import type { VertexKey } from "../../base/ids.js";
import type { PartialSource, VertexFiles } from "../../ports/stored-partial.js";

export class PartialLoan {
  readonly sources: PartialSource[] = [];
  /** Vertices of which nothing can be had, or not all. */
  readonly lost: VertexKey[] = [];
  readonly #files: VertexFiles | undefined;
  #held: { readonly file: VertexKey; readonly vertex: VertexKey }[] = [];

  constructor(files: VertexFiles | undefined) {
    this.#files = files;
  }

  /** Bytes of what is in memory. */
  get memoryBytes(): number {
    return this.sources.reduce((sum, source) => sum + (source instanceof Uint8Array ? source.length : 0), 0);
  }

  get bytes(): number {
    return this.sources.reduce((sum, source) => sum + (source instanceof Uint8Array ? source.length : source.bytes), 0);
  }

  /** Borrows the file of one of the partials that a vertex is made of; false if there is none. */
  addFile(vertex: VertexKey, file = vertex): boolean {
    const stored = this.#files?.hold(file);
    if (stored === undefined) return false;
    this.#held.push({ file, vertex });
    this.sources.push(stored);
    return true;
  }

  /** The vertices for which these files were borrowed. */
  verticesOf(files: readonly VertexKey[]): readonly VertexKey[] {
    return [...new Set(this.#held.filter(({ file }) => files.includes(file)).map(({ vertex }) => vertex))];
  }

  giveBack(): void {
    for (const { file } of this.#held) this.#files?.release(file);
    this.#held = [];
  }
}
