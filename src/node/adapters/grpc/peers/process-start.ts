/** Identifies this run of the process, so that two processes with one identity can determine which started first. */

import { randomUUID } from "node:crypto";
import { monotonicMs } from "../../../../runtime/clock.js";

export const PROCESS_START = { id: randomUUID(), atMs: monotonicMs() } as const;
