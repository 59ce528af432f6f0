/** Runs the queries of alert rules as small queries or ordinary jobs, with the permissions of the user who applied the rule. */

import type { RuleRequest, RuleResult } from "../../analysis/rules/rule-query.js";
import { canonicalJson } from "../../base/canonical-json.js";
import { digestOf } from "../../base/digest.js";
import type { Applier } from "../../cluster/alerts/entries.js";
import { actualApplier } from "../../cluster/alerts/entries.js";
import type { QueryErrorDetails } from "../../job/query-error-details.js";
import type { JobRequest } from "../../job/request.js";
import { inMemory } from "../../job/result.js";
import type { JobStatus } from "../../job/status.js";
import { RULES_SUBMITTER } from "../../job/submitter.js";
import type { FinishedJob, NodeService, SubmitRefusal, Submitted } from "../node-service.js";
import type { SmallOutcome, SmallService } from "../small/small-service.js";
import { Slots } from "./notify/slots.js";

/** Further jobs of a node's rules wait, so that rules cannot occupy all planning slots. */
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
}

export interface RuleQueryResult extends RuleResult {
  readonly status: JobStatus;
}

export class EvaluationJobs {
  readonly #node: () => Pick<NodeService, "submit" | "result">;
  readonly #small: () => SmallService;
  readonly #slots = new Slots(MAX_CONCURRENT_JOBS);

  constructor(node: () => Pick<NodeService, "submit" | "result">, small: () => SmallService) {
    this.#small = small;
    this.#node = node;
  }

  /** Rejects with the reason if the job is refused or fails. Nodes that run the same query for a tick share one job. */
  async run({ inputs, ...query }: RuleRequest, occasion: Occasion): Promise<RuleQueryResult> {
    const { applier, tickMs, everyMs, retry } = occasion;
    const request: JobRequest = {
      ...query,
      ...(inputs.length > 0 && { inputs }),
      allowIncomplete: true,
      deadlineMs: Math.min(MAX_DEADLINE_MS, Math.max(MIN_DEADLINE_MS, everyMs)),
      maxResultBytes: MAX_RESULT_BYTES,
      submitter: { name: RULES_SUBMITTER, sources: actualApplier(applier)?.sources ?? "all" },
    };
    const clientKey = [digestOf(canonicalJson(request)), tickMs, retry ?? []].flat().join(" ");
    return await this.#slots.run(() => this.#run(clientKey, request));
  }

  async #run(clientKey: string, request: JobRequest): Promise<RuleQueryResult> {
    const small = await new Promise<SmallOutcome>((resolve) => {
      this.#small().run({ clientKey, request, maxJobs: MAX_UNFINISHED_JOBS }, resolve);
    });
    if (small.kind === "refused") throw refusalError(small.refusal);
    const { table, status }: FinishedJob = "status" in small ? small : await this.#runJob(clientKey, request);
    if (table === undefined) throw evaluationError(status.error ?? `job ${status.id} has no result`, status.queryError);
    const also = (table.also ?? []).map((other) => ({ table: inMemory(other), groups: other.groups ?? 0 }));
    return { table: inMemory(table), stats: { groups: table.groups ?? 0 }, also, status, notes: status.typedNotes };
  }

  async #runJob(clientKey: string, request: JobRequest): Promise<FinishedJob> {
    const submitted = await new Promise<Submitted | SubmitRefusal>((resolve) => {
      this.#node().submit(clientKey, request, resolve, { maxJobs: MAX_UNFINISHED_JOBS });
    });
    if ("code" in submitted) throw refusalError(submitted);
    const job = await new Promise<FinishedJob | undefined>((resolve) => this.#node().result(submitted.jobId, resolve));
    if (job === undefined) throw evaluationError(`job ${submitted.jobId} has no result`, undefined);
    return job;
  }
}

const refusalError = (refusal: SubmitRefusal): Error =>
  evaluationError(refusal.message, "queryError" in refusal ? refusal.queryError : undefined);

/** Returns an error whose details `queryErrorOf` can read. */
const evaluationError = (message: string, queryError: QueryErrorDetails | undefined): Error =>
  Object.assign(new Error(message), { queryError });
