import type { InputFile } from "../../sources/local/inputs.js";
import type { QueryRequest } from "../query-client.js";
import type { GroupCache } from "./group-cache.js";
import type { MissingInputs } from "./missing-inputs.js";
import type { SpareKernels } from "./spare-kernels.js";

export interface LocalQueryOptions extends QueryRequest {
  /** Files, directories, globs or `-`. Empty if the query's FROM names the files. */
  readonly files: readonly string[];
  /** `files` after inspection, so that several queries can read the same bytes. */
  readonly inputs?: readonly InputFile[];
  /** The files that could not be read when `inputs` were inspected. */
  readonly missing?: MissingInputs;
  /** Caches groups for a query that is repeated while its files grow. */
  readonly kept?: GroupCache | undefined;
  /** Supplies the kernels of an earlier query, and receives those of this one. Not for use with `kept`, whose groups stay in them. */
  readonly spare?: SpareKernels | undefined;
  /** Overrides format detection. */
  readonly format?: string;
  readonly accessLogsOnly?: boolean;
  /** False to read the files that a substring index rules out too. */
  readonly usesIndexes?: boolean;
  /** Skips unreadable files, and ranges that crash their reader. */
  readonly allowIncomplete?: boolean;
  /** The default is one per available CPU. */
  readonly threads?: number;
  /** Limit for all threads together. Groups above it spill to temporary files. */
  readonly memoryBytes?: number;
  /** `totalBytes` is undefined for standard input. */
  readonly onProgress?: (doneBytes: number, totalBytes: number | undefined) => void;
}
