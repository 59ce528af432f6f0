import type { FileDescription } from "../ports/source-catalog.js";

/** What stands for a file that a job cannot have; the problem continues its name, as in `a.log is damaged`. */
export const unreadableFile = (path: string, problem: string): FileDescription => ({
  path,
  size: 0,
  scanSize: 0,
  sealedSize: 0,
  mtimeMs: 0,
  format: "",
  leafDigests: [],
  problem,
});
