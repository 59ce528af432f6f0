/** This start of the process: two processes of one identity tell each other apart by it, and see who was first. */

import { randomUUID } from "node:crypto";
import { monotonicMs } from "../../../runtime/clock.js";

export const OWN_START = { id: randomUUID(), atMs: monotonicMs() } as const;
