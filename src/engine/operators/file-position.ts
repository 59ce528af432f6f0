import { PlanError } from "../errors/plan-error.js";
import { POSITION_FILE_BYTES } from "../plan.js";

/** Positions must fit in an i64. */
const MAX_FILES = 2 ** 63 / POSITION_FILE_BYTES;

/**
 * Returns the position of a file's first byte, given its index in the manifest. Throws a {@link PlanError} if there are
 * too many files.
 */
export function filePositionOf(fileIndex: number): bigint {
  if (fileIndex < MAX_FILES) return BigInt(fileIndex) * BigInt(POSITION_FILE_BYTES);
  throw new PlanError("too-many-rows", `cannot order rows from more than ${MAX_FILES} files; query fewer files`);
}
