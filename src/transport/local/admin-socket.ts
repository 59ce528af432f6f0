/** The admin socket, `DIR/trust/admin.sock`. The directory's permissions control access to it. */

import { join } from "node:path";
import { socketPath } from "./socket-path.js";

export const ADMIN_DIRECTORY_MODE = 0o700;

export const adminDirectory = (dataDir: string): string => join(dataDir, "trust");

/** Returns undefined if the path is too long for a Unix socket. */
export const adminSocket = (dataDir: string): string | undefined => socketPath(adminDirectory(dataDir), "admin.sock");
