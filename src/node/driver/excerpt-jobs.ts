/** The jobs that this node works on without their records, from the excerpts in their pulls. */

import { digestOf } from "../../base/digest.js";
import type { Digest, JobId } from "../../base/ids.js";
import type { Puller } from "../../cluster/reduction/reduction-events.js";
import { decodeExcerpt } from "../../job/excerpt.js";
import type { Manifest } from "../../job/manifest.js";
import type { PullRequest } from "../../ports/exchange.js";
import type { JobGuard } from "../../ports/job-guard.js";

/** Each hash bucket of a job repeats its excerpt, and compiling the plan again would cost more than the slice. */
const MAX_CACHED = 16;

export class ExcerptJobs {
  readonly #guard: JobGuard | undefined;
  readonly #decoded = new Map<Digest, Manifest>();
  readonly #pullers = new Map<Puller, JobId>();

  constructor(guard: JobGuard | undefined) {
    this.#guard = guard;
  }

  /** Returns undefined if the pull has no valid excerpt. */
  manifestOf({ excerpt, manifestDigest }: PullRequest): Manifest | undefined {
    if (excerpt === undefined) return undefined;
    const key = digestOf(manifestDigest, excerpt);
    const manifest = this.#decoded.get(key) ?? decodeExcerpt(excerpt, manifestDigest as Digest);
    if (this.#decoded.size >= MAX_CACHED) this.#decoded.clear();
    if (manifest !== undefined) this.#decoded.set(key, manifest);
    return manifest;
  }

  /** Records an open pull. Returns the reason if its job must fail instead; see {@link JobGuard}. */
  begin(puller: Puller, job: JobId): string | undefined {
    this.#pullers.set(puller, job);
    return this.#guard?.begin(job);
  }

  /** Drops the pulls that have ended. */
  retain(open: { has(puller: Puller): boolean }): void {
    for (const [puller, job] of this.#pullers) {
      if (open.has(puller)) continue;
      this.#pullers.delete(puller);
      if (![...this.#pullers.values()].includes(job)) this.#guard?.end(job);
    }
  }

  get hasOpenPulls(): boolean {
    return this.#pullers.size > 0;
  }
}
