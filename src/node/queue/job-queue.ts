/**
 * Runs the jobs of a message queue. A message's ID is its job's client key, so a message that is delivered again finds
 * the same job, whichever node receives it. A message is acknowledged only after its result is stored.
 *
 * The result's ID derives from the message's position in its stream, and the result stream drops duplicates. A node that
 * dies between the two steps therefore causes neither a lost result nor a second one.
 */

import { isoTime } from "../../base/iso-time.js";
import { messageOf } from "../../base/message-of.js";
import { type JobRequest, jobIdOf } from "../../job/request.js";
import type { JobStatus } from "../../job/status.js";
import { type Cancel, type Clock, repeatEvery } from "../../ports/clock.js";
import type { Log } from "../../ports/log.js";
import type { Broker, QueueMessage } from "../../transport/nats/broker.js";
import type { AuditEntry } from "../data-dir/audit-log.js";
import type { FinishedJob, NodeService, SubmitRefusal, Submitted } from "../node-service.js";
import type { QueueConfig } from "../settings/config.js";
import type { JobAdmission } from "../small/small-service.js";
import { errorText, QueueError, requestOf, requestOfRetry, resultText, subjectToken } from "./queue-messages.js";

export interface QueuePorts {
  readonly node: Pick<NodeService, "submit" | "status" | "result" | "isReady">;
  readonly admission: JobAdmission;
  readonly openBroker: () => Promise<Broker>;
  readonly isRevoked: (user: string) => boolean;
  readonly audit: (entry: AuditEntry) => void;
  readonly clock: Clock;
  readonly log: Log;
}

/** Per node. This limit replaces the user's limit on unfinished jobs. */
const MAX_RUNNING = 4;
const EXTEND_MS = 3_000;
const RECONNECT_MS = 2_000;
const ADMISSION_RETRY_MS = 5_000;
/** A message that cannot run is retried for about a quarter of an hour. */
const MAX_DELIVERIES = 35;
const MAX_RETRY_MS = 30_000;
/** A job that fails, for example because a file was rotated, is run again under another key. */
const MAX_JOBS_PER_MESSAGE = 3;

const TEMPORARY: ReadonlySet<string> = new Set<SubmitRefusal["code"] | "job-lost">([
  ...(["holders-missing", "not-joined", "leaving"] as const),
  ...(["full", "too-many-jobs", "too-few-copies", "job-lost"] as const),
]);

export class JobQueue {
  readonly #config: QueueConfig;
  readonly #ports: QueuePorts;
  readonly #running = new Map<QueueMessage, Promise<void>>();
  #broker: Broker | undefined;
  #isStopped = false;

  constructor(config: QueueConfig, ports: QueuePorts) {
    this.#config = config;
    this.#ports = ports;
  }

  /** Consumes messages until {@link stop}, and reconnects whenever the broker fails. Never rejects. */
  async run(): Promise<void> {
    const { log, openBroker } = this.#ports;
    const { url } = this.#config;
    let lastReason: string | undefined;
    while (!this.#isStopped) {
      try {
        this.#broker = await openBroker();
        log.info({ url }, "Connected to the job queue");
        lastReason = undefined;
        await this.#consume(this.#broker);
      } catch (error) {
        const reason = messageOf(error);
        if (reason !== lastReason && !this.#isStopped) log.warn({ url, reason }, "Cannot read the job queue; retrying");
        lastReason = reason;
      }
      await this.#broker?.close();
      if (!this.#isStopped) await this.#sleep(RECONNECT_MS);
    }
  }

  /** Hands the unfinished messages over to other nodes. Their jobs keep running. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const message of this.#running.keys()) message.release(0);
    await this.#broker?.close();
  }

  async #consume(broker: Broker): Promise<void> {
    while (!this.#isStopped) {
      if (this.#running.size >= MAX_RUNNING) await Promise.race(this.#running.values());
      else if (!this.#ports.node.isReady()) await this.#sleep(RECONNECT_MS / 10);
      else {
        const message = await broker.next();
        if (message === undefined) continue;
        this.#running.set(
          message,
          this.#handle(message, broker).finally(() => this.#running.delete(message)),
        );
      }
    }
  }

  async #handle(message: QueueMessage, broker: Broker): Promise<void> {
    const { clock, log } = this.#ports;
    const id = message.id ?? message.serial;
    const stopExtending = repeatEvery(clock, EXTEND_MS, () => message.extend());
    try {
      const result = await this.#resultOf(id, message, broker).catch((error: unknown) => {
        const failure = error instanceof QueueError ? error : new QueueError("internal", messageOf(error));
        if (TEMPORARY.has(failure.code) && message.deliveries < MAX_DELIVERIES) throw failure;
        return errorText(id, failure);
      });
      await message.finish(subjectToken(message), result);
    } catch (error) {
      if (!this.#isStopped)
        log.warn({ id, reason: messageOf(error) }, "Cannot finish a queued job; it will be delivered again");
      message.release(Math.min(MAX_RETRY_MS, 500 * 2 ** message.deliveries));
    } finally {
      stopExtending();
    }
  }

  async #resultOf(id: string, message: QueueMessage, { maxResultBytes }: Broker): Promise<string> {
    const { submitter } = this.#config;
    if (message.deliveries > MAX_DELIVERIES) {
      throw new QueueError("too-many-deliveries", `no node finished the job in ${MAX_DELIVERIES} attempts`);
    }
    if (this.#ports.isRevoked(submitter.name)) {
      throw new QueueError("forbidden", `the user ${submitter.name} was revoked; set another --queue-user`);
    }
    const request = { ...requestOf(message), submitter };
    for (let attempt = 1; ; attempt += 1) {
      const key = attempt === 1 ? id : `${id}\n${attempt}`;
      const { status, table } = await this.#runJob(key, request).catch((error: unknown) =>
        this.#joinOriginal(key, message, error),
      );
      if (table !== undefined) return resultText(id, status, table, maxResultBytes);
      if (status.state === "CANCELLED") throw new QueueError("canceled", "the job was canceled", status.id);
      if (status.isQueryInvalid === true || attempt === MAX_JOBS_PER_MESSAGE) {
        throw new QueueError(
          status.isQueryInvalid ? "invalid-query" : "job-failed",
          status.error ?? "the job failed",
          status.id,
        );
      }
    }
  }

  /** A publisher's retry conflicts with its original if the request has an age. Rethrows every other error. */
  async #joinOriginal(clientKey: string, message: QueueMessage, error: unknown): Promise<FinishedJob> {
    if (!(error instanceof QueueError && error.code === "key-conflict")) throw error;
    const { submitter } = this.#config;
    const jobId = jobIdOf(clientKey, submitter.name);
    const original = await new Promise<JobStatus | undefined>((resolve) => this.#ports.node.status(jobId, resolve));
    // The original is still being planned.
    if (original === undefined) throw new QueueError("job-lost", error.message);
    const request = requestOfRetry(message, original.selection ?? {});
    if (request === undefined) throw error;
    return await this.#runJob(clientKey, { ...request, submitter });
  }

  async #runJob(clientKey: string, request: JobRequest): Promise<FinishedJob> {
    const { node, audit, clock } = this.#ports;
    const leave = await this.#admit(clientKey, request);
    const outcome = await new Promise<Submitted | SubmitRefusal>((resolve) => {
      node.submit(clientKey, request, resolve, { maxJobs: Number.POSITIVE_INFINITY });
    }).finally(leave);
    const { name, sources } = this.#config.submitter;
    audit({
      time: isoTime(clock.wallMs()),
      name,
      from: new URL(this.#config.url).host,
      call: "Queue.Submit",
      job: "jobId" in outcome ? outcome.jobId : null,
      sql: request.sql,
      sources,
      outcome: "code" in outcome ? outcome.code.toUpperCase().replaceAll("-", "_") : "OK",
    });
    if ("code" in outcome) throw new QueueError(outcome.code, outcome.message);
    const job = await new Promise<FinishedJob | undefined>((resolve) => node.result(outcome.jobId, resolve));
    if (job === undefined) throw new QueueError("job-lost", "no reachable node has the job", outcome.jobId);
    return job;
  }

  /** Waits until the node admits the job, and returns the function that frees its slot. Overload does not use up deliveries. */
  async #admit(clientKey: string, request: JobRequest): Promise<Cancel> {
    while (!this.#isStopped) {
      let leave: Cancel = () => undefined;
      const refusal = await new Promise<SubmitRefusal | undefined>((resolve) => {
        leave = this.#ports.admission.admitJob(clientKey, request, resolve);
      });
      if (refusal === undefined) return leave;
      await this.#sleep(ADMISSION_RETRY_MS);
    }
    throw new QueueError("leaving", "the node is stopping");
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.#ports.clock.setTimer(ms, resolve));
  }
}
