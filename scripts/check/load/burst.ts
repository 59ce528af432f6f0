/** Submits more jobs than a node accepts. The node must reject the excess and keep running. */

import { LoadClient } from "./load-client.js";
import { Tally } from "./tally.js";

/** The last of a thousand calls waits for all earlier ones. */
const TIMEOUT_MS = 120_000;

export interface Burst {
  readonly accepted: number;
  readonly refused: number;
  readonly errors: readonly string[];
  readonly submitSeconds: number;
  readonly cancelSeconds: number;
}

/** Submits `jobs` long-running jobs to one node, then cancels those that were accepted. */
export async function runBurst(node: string, jobs: number): Promise<Burst> {
  const tally = new Tally(1);
  const client = new LoadClient(node, tally);
  const startMs = performance.now();
  try {
    const submitted = await Promise.all(
      Array.from({ length: jobs }, (_, index) =>
        client
          .submit(
            `SELECT url, count(*) AS hits FROM 'web:*' WHERE status <> ${1_000_000 + index} GROUP BY url`,
            TIMEOUT_MS,
          )
          .catch((error: unknown) => tally.failed(error)),
      ),
    );
    const submittedMs = performance.now();
    const accepted = submitted.filter((id) => typeof id === "string");
    await Promise.all(
      accepted.map((id) => client.cancel(id, TIMEOUT_MS).catch((error: unknown) => tally.failed(error))),
    );
    return {
      accepted: accepted.length,
      refused: tally.refused,
      errors: tally.errors,
      submitSeconds: (submittedMs - startMs) / 1000,
      cancelSeconds: (performance.now() - submittedMs) / 1000,
    };
  } finally {
    client.close();
  }
}
