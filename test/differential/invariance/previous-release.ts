/**
 * Compares the local answers with those of the previous release, whose node reads the same logs. An answer that equals DuckDB's
 * needs no second opinion. Any other is worse than before if the previous release was right, or had a note that is now missing.
 */

import { join } from "node:path";
import { Processes } from "../../support/node-process.js";
import { freeListeners, nodeFile } from "../../support/spawn-node.js";
import type { Comparison } from "./round.js";
import { STEPS } from "./scenario.js";
import { StoredLog } from "./stored-log.js";

export const isRight = ({ verdict }: Comparison): boolean => verdict === "equal" || verdict === "empty";

/** Repeats a comparison through the node at a gRPC address, which serves the logs as the source `name`. */
export type Repeat = (comparison: Comparison, node: string, name: string) => Promise<Comparison>;

function problemSince(before: Comparison, now: Comparison): string | undefined {
  if (isRight(now)) return undefined;
  if (isRight(before)) return "the previous release was right";
  const lost = before.notes.filter((code) => !now.notes.includes(code));
  return lost.length === 0 ? undefined : `the previous release had the notes ${lost.join(", ")}`;
}

/** Returns the comparisons with the previous verdict of those that `isRepeated` selects. `build` is a built checkout. */
export async function withPreviousRelease(
  comparisons: readonly Comparison[],
  isRepeated: (comparison: Comparison) => boolean,
  build: string,
  repeat: Repeat,
): Promise<readonly Comparison[]> {
  const processes = new Processes();
  try {
    const sources = [...new Set(comparisons.map(({ subject }) => subject))].flatMap((subject) => {
      const [name, { zone }] = [`s${subject.number}`, subject.storage];
      const log = new StoredLog(subject, join(processes.directory, name));
      for (const step of STEPS) log.write(step);
      return ["--logs", `${name}=${log.input}`, ...(zone === "UTC" ? [] : ["--log-tz", `${name}=${zone}`])];
    });
    const flags = [...freeListeners(), "--threads", "1", "--data-dir", join(processes.directory, "data"), ...sources];
    const node = await processes.command(process.execPath, [nodeFile(build), ...flags]);
    const judged: Comparison[] = [];
    for (const now of comparisons) {
      const before = isRepeated(now) ? await repeat(now, node.grpc, `s${now.subject.number}`) : undefined;
      const problem = [now.problem, before && problemSince(before, now)]
        .filter((text) => text !== undefined)
        .join("; ");
      judged.push({ ...now, previous: before?.verdict, ...(problem !== "" && { problem }) });
    }
    return judged;
  } finally {
    await processes.close();
  }
}
