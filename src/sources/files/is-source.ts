import { existsSync } from "node:fs";
import { splitGlob } from "../../base/glob.js";
import { isLikeSource } from "../model/input-error.js";

/** Whether an input names a cluster source. Existing files take precedence: `app-10:00*.log` may be a local glob. */
export async function isSource(name: string): Promise<boolean> {
  if (!isLikeSource(name) || existsSync(name)) return false;
  const { directory, below } = splitGlob(name);
  if (!/[*?[{]/.test(name) || !existsSync(directory || ".")) return true;
  const { walkFiles } = await import("./walk-files.js");
  return (await walkFiles(directory, below)).paths.length === 0;
}
