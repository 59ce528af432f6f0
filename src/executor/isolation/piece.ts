/** Identifies a unit of work, a chunk plus its computation, across threads, processes and restarts. */

import { digestOf } from "../../base/digest.js";
import type { ScanRange } from "../../ports/executor.js";

export interface Piece {
  /** The same for identical bytes and an identical plan. */
  readonly id: string;
  /** For display: the file name that clients see, and the byte range in which the lines start. */
  readonly file: string;
  readonly start: number;
  readonly end: number;
}

/** `work` identifies the vertex, and therefore the content and the plan. */
export const pieceOf = (work: string, { fileName: file, start, end }: ScanRange): Piece => ({
  id: digestOf(work, "\0", file, "\0", `${start}-${end}`),
  file,
  start,
  end,
});
