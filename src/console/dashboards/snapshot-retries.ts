/** Decides how often a dashboard starts over with a new snapshot. */

import { setTimeout as sleep } from "node:timers/promises";
import { failureOf } from "../../service/failure.js";
import { isChangedInput } from "./shared-scan.js";

/** Rotation renames, compresses and deletes files one by one, so it can fail several snapshots in a row. */
const CHANGED_INPUT_PAUSES_MS = [0, 250, 1_000];
/** A node that stops fails one snapshot but not the next. */
const OTHER_PAUSES_MS = [0];

/** Calls `read` until it succeeds, and throws its last error if that takes too many attempts. */
export async function withSnapshotRetries(
  read: () => Promise<void>,
  pause: (ms: number) => Promise<unknown> = sleep,
): Promise<void> {
  const [changed, other] = [[...CHANGED_INPUT_PAUSES_MS], [...OTHER_PAUSES_MS]];
  for (;;) {
    try {
      return await read();
    } catch (error) {
      const pauseMs = (isChangedInput(error) ? changed : other).shift();
      const { status, code } = failureOf(error);
      if (pauseMs === undefined || status === 403 || code === "busy") throw error;
      await pause(pauseMs);
    }
  }
}
