/** Where a node listens for the users of its own machine: `DIR/trust/admin.sock`. The directory's mode says who they are. */

import { join } from "node:path";
import { socketPath } from "./socket-path.js";

/** Its owner alone. */
export const ADMIN_DIRECTORY_MODE = 0o700;

export const adminDirectory = (dataDir: string): string => join(dataDir, "trust");

/** Undefined where the path is too long for a socket. */
export const adminSocket = (dataDir: string): string | undefined => socketPath(adminDirectory(dataDir), "admin.sock");
