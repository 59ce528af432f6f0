import type { FileDescription } from "../../ports/source-catalog.js";

/** Describes a file that a job cannot read. Messages show `problem` after the file's name and node. */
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
