import { homedir } from "node:os";
import { join } from "node:path";

/** The data directory of a node without `--data-dir`. */
export const defaultDataDir = (): string =>
  join(process.env.XDG_DATA_HOME ?? join(homedir(), ".local", "share"), "logmr");
