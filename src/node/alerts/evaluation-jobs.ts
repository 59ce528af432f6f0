/** Runs the queries of alert rules as small queries or ordinary jobs, with the permissions of the user who applied the rule. */

import { OverloadError, type RuleRequest, type RuleResult } from "../../analysis/rules/rule-query.js";
import { canonicalJson } from "../../base/canonical-json.js";
import { digestOf } from "../../base/digest.js";
import type { Applier } from "../../cluster/alerts/entries.js";
import type { QueryErrorDetails } from "../../job/query-error-details.js";
import type { JobRequest } from "../../job/request.js";
import { inMemory } from "../../job/result.js";
import type { JobStatus } from "../../job/status.js";
import { EVIDENCE_SUBMITTER, RULES_SUBMITTER } from "../../job/submitter.js";
import type { FinishedJob, NodeService, SubmitRefusal, Submitted } from "../node-service.js";
import type { SmallOutcome, SmallService } from "../small/small-service.js";
import { abortable } from "./abortable.js";
import { hasLateHolder } from "./late-or-down.js";
import { Slots } from "./notify/slots.js";

/** Further jobs of a node's rules wait, so that rules cannot occupy all planning slots. A rule has one query at a time. */
const MAX_CONCURRENT_JOBS = 8;
/** The limit on unfinished jobs of all rules in the cluster: a quarter of a node's limit on active jobs. */
const MAX_UNFINISHED_JOBS = 250;
const MAX_RESULT_BYTES = 8 * 1024 * 1024;

/** A job without progress ends after the rule's interval, within these bounds. */
const MIN_DEADLINE_MS = 8_000;
const MAX_DEADLINE_MS = 60_000;

/** The evaluation that a query belongs to. */
export interface Occasion {
  readonly applier: Applier | undefined;
  readonly tickMs: number;
  readonly everyMs: number;
  /** Distinguishes a repeated evaluation, which must not find the incomplete job of an earlier one. */
  readonly retry?: number | undefined;
  /** Set for the details of a notification, which have the priority of a search. */
  readonly isEvidence?: true;
  /** Cancels the query. */
  readonly signal?: AbortSignal | undefined;
}

export interface RuleQueryResult extends RuleResult {
  readonly status: JobStatus;
}

type Node = Pick<NodeService, "submit" | "result" | "cancel" | "view" | "absentMs">;

export class EvaluationJobs {
  readonly #node: () => Node;
  readonly #small: () => Pick<SmallService, "run">;
  readonly #slots = new Slots(MAX_CONCURRENT_JOBS);

  constructor(node: () => Node, small: () => Pick<SmallService, "run">) {
    this.#small = small;
    this.#node = node;
  }

  /** Rejects with the reason if the job is refused or fails. Nodes that run the same query for a tick share one job. */
  async run({ inputs, arrivals, ...query }: RuleRequest, occasion: Occasion): Promise<RuleQueryResult> {
    const { applier, tickMs, everyMs, retry, isEvidence, signal } = occasion;
    const name = isEvidence ? EVIDENCE_SUBMITTER : RULES_SUBMITTER;
    const request: JobRequest = {
      ...query,
      ...(inputs.length > 0 && { inputs }),
      ...(arrivals && { arrivals: { ...arrivals, tickMs } }),
      allowIncomplete: true,
      ...(isEvidence && { dropsHolders: true }),
      deadlineMs: Math.min(MAX_DEADLINE_MS, Math.max(MIN_DEADLINE_MS, everyMs)),
      maxResultBytes: MAX_RESULT_BYTES,
      submitter: { name, sources: applier?.sources ?? "all" },
    };
    const clientKey = [digestOf(canonicalJson(request)), tickMs, retry ?? []].flat().join(" ");
    const run = (): Promise<RuleQueryResult> => this.#run(clientKey, request, signal);
    // Evidence has its own limit, and must not take the slots of evaluations.
    return await (isEvidence ? run() : this.#slots.run(run, signal));
  }

  async #run(clientKey: string, request: JobRequest, signal: AbortSignal | undefined): Promise<RuleQueryResult> {
    const small = await abortable<SmallOutcome>(signal, (done) =>
      this.#small().run({ clientKey, request, maxJobs: MAX_UNFINISHED_JOBS }, done),
    );
    if (small.kind === "refused") throw refusalError(small.refusal);
    const { table, status }: FinishedJob = "status" in small ? small : await this.#runJob(clientKey, request, signal);
    if (table === undefined) throw evaluationError(status.error ?? `job ${status.id} has no result`, status.queryError);
    const also = (table.also ?? []).map((other) => ({ table: inMemory(other), groups: other.groups ?? 0 }));
    const isLate = hasLateHolder(status, this.#node());
    const stats = { groups: table.groups ?? 0 };
    const flags = { ...(isLate && { isLate }), ...(request.arrivals && { hasArrivals: true as const }) };
    return { table: inMemory(table), stats, also, status, notes: status.typedNotes, ...flags };
  }

  async #runJob(clientKey: string, request: JobRequest, signal: AbortSignal | undefined): Promise<FinishedJob> {
    signal?.throwIfAborted();
    const node = this.#node();
    // A job that is being planned has no ID to cancel yet.
    const submitted = await new Promise<Submitted | SubmitRefusal>((resolve) => {
      node.submit(clientKey, request, resolve, { maxJobs: MAX_UNFINISHED_JOBS });
    });
    if ("code" in submitted) throw refusalError(submitted);
    const { jobId } = submitted;
    const job = await abortable<FinishedJob | undefined>(signal, (done) => node.result(jobId, done)).catch((error) => {
      node.cancel(jobId, () => undefined);
      throw error;
    });
    if (job === undefined) throw evaluationError(`job ${jobId} has no result`, undefined);
    return job;
  }
}

const refusalError = (refusal: SubmitRefusal): Error =>
  refusal.code === "full" || refusal.code === "too-many-jobs"
    ? new OverloadError(refusal.message)
    : evaluationError(refusal.message, "queryError" in refusal ? refusal.queryError : undefined);

/** Returns an error whose details `queryErrorOf` can read. */
const evaluationError = (message: string, queryError: QueryErrorDetails | undefined): Error =>
  Object.assign(new Error(message), { queryError });
