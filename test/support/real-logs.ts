/** The location of real logs that are not part of this project. Tests that need them are skipped if they are absent. */

import { join } from "node:path";
import { packageRoot } from "../../src/base/package-root.js";

export const REAL_LOGS = process.env.LOGMR_REAL_LOGS ?? join(packageRoot(), ".cache/real-logs");
