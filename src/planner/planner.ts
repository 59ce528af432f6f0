/**
 * Plans the jobs of a cluster: the query's FROM names a source and a glob, the holders of the source say which files match
 * and in which version, and what decides the answer is frozen into a manifest. A holder that cannot be asked, or that
 * computes another semantics version and would decline, stops the plan, or is written into it where that is allowed: an
 * answer must not get smaller because nobody noticed.
 */

import type { NodeId } from "../base/ids.js";
import type { PlanRefusal } from "../cluster/job/job-events.js";
import { encodeWithin } from "../cluster/job/result-codec.js";
import { computes } from "../cluster/placement/ring.js";
import { reachOf } from "../engine/formats/formats.js";
import { isInferred, widenTypes } from "../engine/formats/records/unify-types.js";
import type { QueryPlan } from "../engine/plan.js";
import { sourceOfQuery } from "../engine/sql/compile-query.js";
import type { Finding } from "../job/findings.js";
import { compareFiles, type Lacking, type Manifest, type ManifestFile, SEMANTICS_VERSION } from "../job/manifest.js";
import type { AnswerTable } from "../job/result.js";
import { forbiddenMessage, includesSource } from "../job/submitter.js";
import { chooseSpanLevel, type SpanLevel } from "../job/tree.js";
import { foldDigests, spanRangeLevelOf } from "../job/vertex-key.js";
import type { Clock } from "../ports/clock.js";
import type { PlanJob, Planner } from "../ports/planner.js";
import { describedFor } from "../sources/asked-encoding.js";
import { noteOnTimeless, type TextOfFormat } from "../sources/format-fields.js";
import { compileRequest, formatsOf } from "./compile-request.js";
import { fileNotes } from "./file-notes.js";
import {
  absentHolders,
  elsewhereMessage,
  isReadable,
  lackingOf,
  missingMessage,
  reacherOfAll,
} from "./missing-files.js";
import { jobPlanDigest } from "./plan-digest.js";
import { type FoundFiles, type SourceFile, type SourceFinder, sourceNames } from "./source-files.js";
import { noFilesIn, type SourceGlob, sourceGlobOf } from "./source-glob.js";

/** Errors that are the client's to mend, by class: from the compiler, the formats, the folding of constants. */
const QUERY_ERRORS: ReadonlySet<string> = new Set(["QueryError", "PlanError", "ScalarError", "FormatError"]);

const MIB = 2 ** 20;
/** The answers of parts travel with the job's manifest, which every node that works on it is sent. */
const MAX_PART_BYTES = 8 * MIB;

export class SourcePlanner implements Planner {
  readonly #self: NodeId;
  readonly #finder: SourceFinder;
  readonly #clock: Pick<Clock, "wallMs">;
  readonly #plans = new WeakMap<Manifest, QueryPlan>();

  constructor(self: NodeId, finder: SourceFinder, clock: Pick<Clock, "wallMs">) {
    this.#self = self;
    this.#finder = finder;
    this.#clock = clock;
  }

  plan(job: PlanJob, done: (outcome: Manifest | PlanRefusal) => void): void {
    const asked = refusing(() => sourceGlobOf(job.request.sql, sourceNames(job.view)));
    if ("code" in asked) {
      done(asked);
      return;
    }
    const { submitter } = job.request;
    if (submitter !== undefined && !includesSource(submitter.sources, asked.source)) {
      done({ code: "forbidden", message: forbiddenMessage(submitter, asked.source) });
      return;
    }
    const { earlier } = job;
    if (earlier !== undefined && isContinued(job, earlier)) {
      done(refusing(() => ({ ...this.#freeze(job, earlier), submittedMs: this.#clock.wallMs() })));
      return;
    }
    const planFrom = (found: FoundFiles) => done(refusing(() => this.#manifestOf(job, asked, found)));
    const question = { ...asked, detail: "versions" as const, ...(submitter === undefined ? {} : { submitter }) };
    this.#finder.find(job.view, question, planFrom, computes(SEMANTICS_VERSION));
  }

  queryPlanOf(manifest: Manifest): QueryPlan {
    const known = this.#plans.get(manifest);
    if (known !== undefined) return known;
    const plan = compileRequest(manifest.request, manifest.nowMs, manifest.files.map(textOf), manifest.parts);
    this.#plans.set(manifest, plan);
    return plan;
  }

  widen(manifest: Manifest, findings: readonly Finding[]): Manifest | PlanRefusal | undefined {
    // What was answered of columns of other types is void.
    const { parts: _, ...unanswered } = manifest;
    const { request, nowMs, widenings = 0 } = manifest;
    if (request.format !== undefined && isInferred(request.format)) return undefined;
    const formats = widenTypes(
      manifest.files.map(({ format }) => format),
      findings,
    );
    if (formats === undefined) return undefined;
    return refusing(() => {
      const files = manifest.files.map((file, index) => ({ ...file, format: formats[index] ?? file.format }));
      const plan = compileRequest(request, nowMs, files.map(textOf));
      return { ...unanswered, planDigest: jobPlanDigest(plan.map, files), files, widenings: widenings + 1 };
    });
  }

  proceed(manifest: Manifest, answer: AnswerTable): Manifest | PlanRefusal | undefined {
    const { part: id } = this.queryPlanOf(manifest);
    if (id === undefined) return undefined;
    const encoded = encodeWithin(answer, MAX_PART_BYTES);
    if (encoded === undefined) {
      const message = `a subquery gives more than ${MAX_PART_BYTES / MIB} MiB, which the query around it cannot go on with`;
      return { code: "invalid-query", message: `${message}; group or filter within it` };
    }
    return refusing(() => {
      const { request, nowMs, files, widenings = 0 } = manifest;
      const part = { id, answer: Buffer.from(encoded).toString(), counters: answer.counters };
      const parts = [...(manifest.parts ?? []), part];
      const plan = compileRequest(request, nowMs, files.map(textOf), parts);
      return { ...manifest, parts, planDigest: jobPlanDigest(plan.map, files), widenings: widenings + 1 };
    });
  }

  #manifestOf(job: PlanJob, asked: SourceGlob, found: FoundFiles): Manifest | PlanRefusal {
    const readable = found.files.filter(isReadable);
    const lacking = lackingOf(asked.source, asked.glob, found, job.request);
    const refusal = refusalOf(asked, found, readable, lacking, job);
    if (refusal !== undefined) return refusal;
    const threads = threadsOf(readable);
    const spanLevel = chooseSpanLevel(
      readable.map((file) => file.description.scanSize),
      threads,
    );
    const formats = formatsOf(
      job.request,
      readable.map(({ description }) => description.format),
    );
    const files = readable
      .map((file, index) => {
        const description = describedFor(file.description, job.request.format);
        return manifestFile({ ...file, description }, spanLevel, formats[index] ?? description.format);
      })
      .sort(compareFiles);
    const { sinceMs, untilMs } = job.request;
    const hasTimeRange = sinceMs !== undefined || untilMs !== undefined;
    const timeless = hasTimeRange ? noteOnTimeless(files.map(textOf)) : [];
    const notes = [...found.notes, ...fileNotes(found.files), ...timeless];
    return this.#freeze(job, {
      nowMs: this.#clock.wallMs(),
      spanLevel,
      files,
      ...(lacking === undefined ? {} : { lacking }),
      ...(notes.length === 0 ? {} : { notes }),
    });
  }

  #freeze({ jobId, clientKey, request }: PlanJob, { nowMs, spanLevel, files, lacking, notes }: FrozenFiles): Manifest {
    const plan = compileRequest(request, nowMs, files.map(textOf));
    return {
      jobId,
      clientKey,
      request,
      semanticsVersion: SEMANTICS_VERSION,
      nowMs,
      planner: this.#self,
      planDigest: jobPlanDigest(plan.map, files),
      spanLevel,
      files,
      ...(lacking === undefined ? {} : { lacking }),
      ...(notes === undefined ? {} : { notes }),
    };
  }
}

/** What of a manifest a job takes over that continues another one. */
type FrozenFiles = Pick<Manifest, "nowMs" | "spanLevel" | "files" | "lacking" | "notes">;

/** Whether a job can read what an earlier one found: the same files, read the same way, and of as many holders as it wants. */
function isContinued({ request }: PlanJob, { request: before, semanticsVersion, lacking }: Manifest): boolean {
  const isSame = sourceOfQuery(request.sql) === sourceOfQuery(before.sql) && request.format === before.format;
  const areEnough = (request.expectHolders ?? 0) <= (before.expectHolders ?? 0);
  const isWhole = lacking === undefined || request.allowIncomplete;
  return isSame && areEnough && isWhole && semanticsVersion === SEMANTICS_VERSION;
}

/**
 * Runs a step of planning; what it throws becomes a refusal. An error that is not the client's is one of ours, and still
 * no text that a stranger sends may end the node.
 */
function refusing<Outcome>(step: () => Outcome | PlanRefusal): Outcome | PlanRefusal {
  try {
    return step();
  } catch (error) {
    const isClients = error instanceof Error && QUERY_ERRORS.has(error.name);
    if (isClients) return { code: "invalid-query", message: error.message };
    return { code: "invalid-query", message: `the query cannot be planned, by a fault of logmr: ${String(error)}` };
  }
}

/** Why there is nothing to plan over; `files` are those that can be read. */
function refusalOf(
  asked: SourceGlob,
  found: FoundFiles,
  files: readonly SourceFile[],
  lacking: Lacking | undefined,
  { request, isPatient, reacherOf }: PlanJob,
): PlanRefusal | undefined {
  const allowIncomplete = request.allowIncomplete && isPatient !== true;
  if (lacking !== undefined && (!allowIncomplete || files.length === 0)) {
    const reacher = lacking.parts.length === found.unreachable.length ? reacherOfAll(found, reacherOf) : undefined;
    if (reacher !== undefined) {
      return { code: "reached-elsewhere", message: elsewhereMessage(found, reacher), elsewhere: reacher.grpc };
    }
    const message = missingMessage(asked.source, lacking, found, allowIncomplete);
    const absent = absentHolders(lacking, found);
    return { code: "holders-missing", message, ...(absent === undefined ? {} : { absent }) };
  }
  if (files.length > 0) return undefined;
  const refusal = noFilesIn(asked);
  return { ...refusal, message: [refusal.message, ...found.notes, ...fileNotes(found.files)].join("; ") };
}

/** Scanning threads of everyone who can hold some of the files; at least one. */
function threadsOf(files: readonly SourceFile[]): number {
  const holders = new Map(files.flatMap((file) => file.holders).map((holder) => [holder.id, holder]));
  const alive = [...holders.values()].filter((holder) => holder.state === "alive");
  return Math.max(
    1,
    alive.reduce((sum, holder) => sum + holder.threads, 0),
  );
}

const textOf = ({ path, format, scanSize }: ManifestFile): TextOfFormat => ({ path, format, isEmpty: scanSize === 0 });

function manifestFile(file: SourceFile, spanLevel: SpanLevel, format: string): ManifestFile {
  const { path, size, scanSize, sealedSize, mtimeMs, leafDigests, encoding, generation, linkedSource } =
    file.description;
  return {
    source: file.source,
    path,
    node: file.node,
    format,
    size,
    scanSize,
    // A record that ends a range may go on behind it.
    sealedSize: Math.max(0, sealedSize - reachOf(format)),
    mtimeMs,
    ...(encoding === undefined ? {} : { encoding }),
    ...(generation === undefined ? {} : { generation }),
    ...(linkedSource === undefined ? {} : { linkedSource }),
    spanDigests: foldDigests(leafDigests, spanRangeLevelOf(spanLevel, file.description)),
  };
}
