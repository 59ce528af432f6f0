/** The directory with the user's credentials and dashboards. */

import { homedir } from "node:os";
import { join } from "node:path";

export const configDirectory = (): string => join(process.env.XDG_CONFIG_HOME || join(homedir(), ".config"), "logmr");
