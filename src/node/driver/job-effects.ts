/** Applies the job core's effects: planning, storage, replication and replies. */

import { counted } from "../../base/counted.js";
import type { JobId, NodeId } from "../../base/ids.js";
import { nameList } from "../../base/name-list.js";
import { take } from "../../base/take.js";
import type { Caller, JobEffect, PlanRefusal, SubmitOutcome } from "../../cluster/job/job-events.js";
import type { JobMessage } from "../../cluster/job/job-messages.js";
import type { JobRecord } from "../../cluster/job/job-record.js";
import {
  compactRecord,
  decodeRecord,
  encodeForPeers,
  encodeRecord,
  isCompact,
} from "../../cluster/job/record-codec.js";
import { encodeRetentionState, RETENTION_STATE_KEY } from "../../cluster/job/retention-state.js";
import type { TooManyJobs } from "../../cluster/job/user-job-limit.js";
import { callableMember, type View } from "../../cluster/member.js";
import { usesExcerpts } from "../../job/excerpt.js";
import { forbiddenReading } from "../../job/job-sources.js";
import type { Manifest } from "../../job/manifest.js";
import type { JobStatus } from "../../job/status.js";
import { loadNotes, storeNotes } from "../../job/stored-notes.js";
import type { JobCallback, SubmitRefusal, Submitted } from "../node-service.js";
import type { DriverConfig, DriverPorts } from "./driver-config.js";
import type { Inbox } from "./inbox.js";
import { type ControlMessage, encodeControl } from "./wire.js";

export interface SubmitCaller {
  readonly done: (outcome: Submitted | SubmitRefusal) => void;
  readonly onWaiting: (absent: readonly NodeId[]) => void;
}
export type StatusDone = JobCallback<JobStatus>;
export type EndedDone = (
  record: JobRecord | undefined,
  status: JobStatus | undefined,
  silent: readonly NodeId[] | undefined,
) => void;

/** Pending callbacks, by caller ID. */
export interface Callers {
  readonly submits: Map<Caller, SubmitCaller>;
  readonly statuses: Map<Caller, StatusDone>;
  readonly ends: Map<Caller, EndedDone>;
  readonly confirmations: Map<Caller, (durable: boolean | "declined") => void>;
}

/** Larger records are fetched instead of announced, because gossip messages are limited to 64 KiB. */
const MAX_ANNOUNCED_BYTES = 16 * 1024;

/** Access to the rest of the driver. */
interface DriverAccess {
  readonly view: () => View;
  /** Returns all other members if each is directly connected. */
  readonly audience: () => readonly NodeId[] | undefined;
  /** Looks up a job, locally and at peers. */
  readonly findManifest: (job: JobId, done: (found: Manifest | undefined) => void) => void;
  /** Stops computing a job's result. */
  readonly abortFinish: (job: JobId) => void;
}

type PlanEffect = Extract<JobEffect, { kind: "plan" }>;

export class JobEffects {
  readonly #ports: DriverPorts;
  readonly #config: DriverConfig;
  readonly #inbox: Inbox;
  readonly #driver: DriverAccess;
  readonly callers: Callers = { submits: new Map(), statuses: new Map(), ends: new Map(), confirmations: new Map() };
  #encoded = new WeakMap<JobRecord, Uint8Array>();
  /** Plans waiting for an up-to-date member list, by ID. */
  readonly #plans = new Map<number, () => void>();
  #lastPlan = 0;

  constructor(ports: DriverPorts, config: DriverConfig, inbox: Inbox, driver: DriverAccess) {
    this.#ports = ports;
    this.#config = config;
    this.#inbox = inbox;
    this.#driver = driver;
  }

  /** Applies one effect. `work`, `cover` and `rest` are forwarded to the reduction core. */
  run(effect: JobEffect): void {
    switch (effect.kind) {
      case "plan":
        this.whenCaughtUp(() => this.#planNow(effect));
        break;
      case "store":
        this.#store(effect);
        break;
      case "delete":
        if (this.#config.isDurable) this.#ports.store.deleteRecord(effect.jobId);
        return;
      case "remember-jobs":
        if (this.#config.isDurable)
          this.#ports.store.putState(RETENTION_STATE_KEY, encodeRetentionState(effect.memory));
        return;
      case "replicate":
        this.#replicate(effect);
        break;
      case "fetch":
        this.#fetch(effect);
        break;
      case "publish":
        this.publish(effect.message, effect.record);
        break;
      case "send":
        this.#ports.peerNetwork?.send(effect.to, encodeControl({ core: "job", message: effect.message }));
        return;
      case "confirm":
        take(this.callers.confirmations, effect.caller)?.(effect.durable);
        break;
      case "submitted":
        for (const caller of effect.callers) {
          take(this.callers.submits, caller)?.done(outcomeOf(effect.outcome, effect.jobId));
        }
        return;
      case "refuse-plan":
        for (const caller of effect.callers) take(this.callers.submits, caller)?.done(effect.refusal);
        return;
      case "waiting":
        for (const caller of effect.callers) this.callers.submits.get(caller)?.onWaiting(effect.absent);
        return;
      case "status":
        this.callers.statuses.get(effect.caller)?.(effect.status, effect.silent);
        break;
      case "ended":
        take(this.callers.ends, effect.caller)?.(effect.record, effect.status, effect.silent);
        break;
      case "work":
        this.#work(effect);
        return;
      case "drop-holders":
        this.#dropHolders(effect);
        return;
      case "cover":
        this.#inbox.reduction({ kind: "cover", jobId: effect.jobId });
        return;
      case "rest":
        this.#ports.jobGuard?.end(effect.jobId);
        this.#driver.abortFinish(effect.jobId);
        this.#inbox.reduction({ kind: "rest", jobId: effect.jobId });
        return;
    }
  }

  /** Every node checks the submitter's permissions itself before it reads or looks up any data. */
  #work({ jobId, record, root, isNew }: Extract<JobEffect, { kind: "work" }>): void {
    const { manifest, manifestDigest } = record;
    const forbidden = forbiddenReading(manifest);
    const message = forbidden ?? this.#ports.jobGuard?.begin(jobId);
    if (message === undefined) this.#inbox.reduction({ kind: "work", manifest, root, isNew });
    else if (root || forbidden === undefined) {
      const failure = { code: "SCAN_FAILED", message } as const;
      this.#inbox.job({ kind: "root-failed", jobId, manifestDigest, failure });
    }
  }

  #dropHolders({ record: { manifest, manifestDigest }, failed }: Extract<JobEffect, { kind: "drop-holders" }>): void {
    const next = this.#ports.planner.dropHolders?.(manifest, failed, this.#driver.view());
    if (next === undefined) return;
    const job = { jobId: manifest.jobId, manifestDigest };
    if ("files" in next) this.#inbox.job({ kind: "root-void", ...job, wider: next });
    else this.#inbox.job({ kind: "root-failed", ...job, failure: { code: "SCAN_FAILED", message: next.message } });
  }

  #withRecord(message: JobMessage, record: JobRecord | undefined): JobMessage {
    const bytes = record && !usesExcerpts(record.manifest) ? this.encode(record) : undefined;
    if (message.kind !== "announce" || bytes === undefined || bytes.length > MAX_ANNOUNCED_BYTES) return message;
    return { ...message, record: Buffer.from(bytes).toString("base64") };
  }

  /** Sends directly where possible. Gossip costs more, because it is signed, verified, relayed and advertised again. */
  broadcast(control: ControlMessage): void {
    const { peerNetwork } = this.#ports;
    if (peerNetwork === null) return;
    const bytes = encodeControl(control);
    const audience = this.#driver.audience();
    if (audience === undefined) peerNetwork.publish(bytes);
    else for (const member of audience) peerNetwork.send(member, bytes);
  }

  publish(message: JobMessage, record?: JobRecord): void {
    if (this.#ports.peerNetwork !== null) this.broadcast({ core: "job", message: this.#withRecord(message, record) });
  }

  /** Returns the record's encoding, which is cached until the record has been compacted. */
  encode(record: JobRecord): Uint8Array {
    const known = this.#encoded.get(record);
    if (known !== undefined) return known;
    const bytes = encodeRecord(record);
    if (!isCompact(record)) this.#encoded.set(record, bytes);
    return bytes;
  }

  /** Compacts the record of a finished job. A local query encodes nothing. */
  compact(record: JobRecord): JobRecord {
    return this.#config.isDurable && !isCompact(record) ? compactRecord(record, this.encode(record)) : record;
  }

  /** Calls `done` once the member list is up to date. */
  whenCaughtUp(done: () => void): void {
    if (this.#ports.peerNetwork === null) {
      done();
      return;
    }
    this.#lastPlan += 1;
    this.#plans.set(this.#lastPlan, done);
    this.#inbox.membership({ kind: "catch-up", number: this.#lastPlan });
  }

  /** Passes the waiting plans to the membership of a new epoch. */
  resumeWaiting(): void {
    for (const number of [...this.#plans.keys()]) this.#inbox.membership({ kind: "catch-up", number });
  }

  /** Starts the plans that were waiting for an up-to-date member list. */
  caughtUp(numbers: readonly number[]): void {
    for (const number of numbers) take(this.#plans, number)?.();
  }

  #planNow({ jobId, clientKey, request, waitsForMissing }: PlanEffect): void {
    const job = { jobId, clientKey, request, waitsForMissing, view: this.#driver.view() };
    const planned = (plan: Manifest | PlanRefusal): void => {
      const notes = this.#config.clusterNotes?.(job.view) ?? [];
      const outcome =
        "code" in plan || notes.length === 0 ? plan : { ...plan, ...storeNotes([...loadNotes(plan), ...notes]) };
      this.#inbox.job({ kind: "planned", jobId, outcome });
    };
    const { continues, series } = request;
    if (continues === undefined) {
      this.#ports.planner.plan(job, planned);
      return;
    }
    const planAfter = (id: JobId): void =>
      this.#driver.findManifest(id, (earlier) => {
        if (earlier !== undefined) this.#ports.planner.plan({ ...job, earlier }, planned);
        else if (series !== undefined && id !== series) planAfter(series);
        else
          planned({ code: "invalid-argument", message: `cannot continue job ${continues}: no reachable node has it` });
      });
    planAfter(continues);
  }

  #store({ jobId, record, version }: Extract<JobEffect, { kind: "store" }>): void {
    const stored = (durable: boolean): void => this.#inbox.job({ kind: "stored", jobId, version, durable });
    if (this.#config.isDurable) this.#ports.store.putRecord(jobId, this.encode(record), stored);
    else stored(true);
  }

  #replicate({ to, incarnation, jobId, record, version }: Extract<JobEffect, { kind: "replicate" }>): void {
    const answered = (durable: boolean | "declined" | "unreachable"): void =>
      this.#inbox.job({ kind: "replicated", jobId, version, to, incarnation, durable });
    const member = callableMember(this.#driver.view(), to);
    if (member === undefined) answered("unreachable");
    else this.#ports.exchange.replicate(member, encodeForPeers(record) ?? this.encode(record), answered);
  }

  #fetch({ from, jobId, record }: Extract<JobEffect, { kind: "fetch" }>): void {
    const fetched = (outcome: JobRecord | "unreachable" | undefined): void =>
      this.#inbox.job({ kind: "fetched", jobId, from, outcome });
    const announced = record === undefined ? undefined : decodeRecord(Buffer.from(record, "base64"));
    const member = callableMember(this.#driver.view(), from);
    if (announced?.manifest.jobId === jobId) fetched(announced);
    else if (member === undefined) fetched("unreachable");
    else
      this.#ports.exchange.fetchRecord(member, jobId, (bytes) =>
        fetched(bytes instanceof Uint8Array ? decodeRecord(bytes) : bytes),
      );
  }
}

export const LEAVING: SubmitRefusal = {
  code: "leaving",
  message: "this node is shutting down; submit to another node",
};

function outcomeOf(outcome: SubmitOutcome, jobId: JobId): Submitted | SubmitRefusal {
  switch (outcome.kind) {
    case "acknowledged":
      return { jobId, copies: outcome.copies, zones: outcome.zones };
    case "key-conflict":
      return {
        code: "key-conflict",
        message: "this client key is already used by a different request; choose another --id",
      };
    case "leaving":
      return LEAVING;
    case "not-joined":
      return {
        code: "not-joined",
        message: "this node has not joined its cluster yet; submit to another node",
      };
    case "full": {
      const { jobs, limit } = outcome;
      const message = `${jobs} jobs are active, and this node allows ${limit}; retry with the same key when some have finished`;
      return { code: "full", message };
    }
    case "too-many-jobs":
      return tooManyJobsRefusal(outcome);
    case "result-cap": {
      const { requestedBytes, maxBytes } = outcome;
      const message = `max_result_bytes is ${requestedBytes}, but this node allows at most ${maxBytes}; lower it, or raise --max-result on the nodes`;
      return { code: "result-cap", message };
    }
    case "too-few-copies": {
      const { copies, wanted } = outcome;
      const message = `the job has only ${copies} of ${wanted} requested durable replicas; it keeps running, so retry with the same key`;
      return { code: "too-few-copies", message, jobId, copies };
    }
  }
}

export function tooManyJobsRefusal({ name, jobs, limit }: TooManyJobs): SubmitRefusal {
  const message = `${name} has ${counted(jobs.length, "unfinished job")}, and the limit is ${limit}; wait for one to finish, or stop one with logmr cancel: ${nameList(jobs)}`;
  return { code: "too-many-jobs", message };
}
