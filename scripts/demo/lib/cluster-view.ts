/** Reads membership and job status from a node over gRPC. */

import { credentials, Metadata } from "@grpc/grpc-js";
import { ClusterClient, MemberState } from "../../../src/generated/logmr/v1/cluster.js";
import { type JobStatus, JobsClient } from "../../../src/generated/logmr/v1/jobs.js";
import type { LocalNode } from "./commands.js";

const CALL_TIMEOUT_MS = 2_000;

const deadline = (): { readonly deadline: number } => ({ deadline: Date.now() + CALL_TIMEOUT_MS });

export class ClusterView {
  readonly #cluster: ClusterClient;
  readonly #jobs: JobsClient;

  constructor(node: LocalNode) {
    this.#cluster = new ClusterClient(node.grpc, credentials.createInsecure());
    this.#jobs = new JobsClient(node.grpc, credentials.createInsecure());
  }

  /** Returns the number of alive members, including the node itself, or 0 if it does not respond. */
  async aliveMembers(): Promise<number> {
    return await new Promise((resolve) => {
      this.#cluster.listMembers({ all: false }, new Metadata(), deadline(), (error, response) => {
        resolve(error === null ? response.members.filter(({ state }) => state === MemberState.ALIVE).length : 0);
      });
    });
  }

  /** Returns undefined if the node does not respond or does not have the job. */
  async status(jobId: string): Promise<JobStatus | undefined> {
    return await new Promise((resolve) => {
      this.#jobs.getStatus({ jobId }, new Metadata(), deadline(), (error, response) => {
        resolve(error === null ? response.status : undefined);
      });
    });
  }

  close(): void {
    this.#cluster.close();
    this.#jobs.close();
  }
}
