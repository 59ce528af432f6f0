/** Pulls the spans of restricted nodes. They are always sent whole, so that such a node learns nothing about the groups of others. */

import { formatByteSize } from "../../../../base/byte-size.js";
import { deflateJson, inflateJson } from "../../../../base/deflated-json.js";
import type { NodeId } from "../../../../base/ids.js";
import { Lifetime } from "../../../../base/lifetime.js";
import { messageOf } from "../../../../base/message-of.js";
import type { Member } from "../../../../cluster/member.js";
import type { VertexProgress } from "../../../../cluster/reduction/reduction-events.js";
import { emptyPartial, wholeChecksumOf } from "../../../../engine/front/partials.js";
import { ordinalOf } from "../../../../job/listed-files.js";
import { treeShapeOf } from "../../../../job/manifest.js";
import { fileCountOf, isFile } from "../../../../job/manifest-entry.js";
import { type SkippedRange, skippedBytes } from "../../../../job/skipped.js";
import { bytesOf, filesOf, rangeOf, vertexName } from "../../../../job/tree.js";
import { vertexKeysOf } from "../../../../job/vertex-key.js";
import type { Cancel } from "../../../../ports/clock.js";
import type { PullEvents, PullRequest } from "../../../../ports/exchange.js";
import { monotonicMs, processClock } from "../../../../runtime/clock.js";
import { framesOf } from "../../../../wire/frames.js";
import { IncomingPartial } from "../../grpc/peers/incoming-partial.js";
import { ByteBudget } from "../byte-budget.js";
import {
  InvalidReply,
  MAX_HEAD_BYTES,
  MAX_PULLED_BYTES,
  MAX_SKIPPED_RANGES,
  type PullReply,
} from "../link-protocol.js";
import { type Inspector, Undelivered } from "./inspector.js";
import { excerptFor } from "./outgoing.js";
import * as rule from "./rules.js";

/** A larger partial is announced, and pulled again when there is room for it. */
const SMALL_BYTES = 256 * 1024;
/** Progress may be repeated without end, so it must be cheap to parse. */
const MAX_PROGRESS_BYTES = 4_096;
const HEARTBEAT_MS = 500;
/** A search, a page or a rule then continues without the node, which could otherwise feign progress forever. */
const INTERACTIVE_TIMEOUT_MS = 300_000;
/** A client repeats its query if a log was rotated. A node can cause that only once in this time. */
const CHANGE_INTERVAL_MS = 30_000;

const { object, optional, sentence, size } = rule;

const replyRule = (first: number, end: number): rule.Rule<PullReply> =>
  object<PullReply>({
    progress: optional(
      object({ doneBytes: rule.between(0, 2 ** 53), activity: rule.between(0, 2 ** 53), isWaiting: rule.flag }),
    ),
    failure: optional(
      object({
        kind: rule.oneOf(["unknown-job", "not-holder", "declined", "input-changed", "failed"]),
        detail: sentence,
      }),
    ),
    value: optional(
      object({
        bytes: size,
        coveredBytes: size,
        skipped: rule.list(
          rule.refined(
            object<SkippedRange>({
              file: rule.count(end - 1, first),
              start: size,
              end: size,
              path: optional(rule.text()),
              reason: rule.dropped,
            }),
            (range) => range.start <= range.end,
          ),
          MAX_SKIPPED_RANGES,
        ),
      }),
    ),
  });

type Failure = NonNullable<PullReply["failure"]>;
type Received = NonNullable<PullReply["value"]> & { readonly partial?: Uint8Array };

interface OpenPull extends NonNullable<PullRequest["guarded"]> {
  readonly member: Member;
  readonly request: PullRequest;
  readonly events: PullEvents;
  readonly signal: AbortSignal;
  progress: VertexProgress;
}

export class GuardedPulls {
  readonly #inspector: Inspector;
  readonly #budget = new ByteBudget(1.5 * MAX_PULLED_BYTES);
  /** The last change of each node's logs, on the monotonic clock and in Unix time. */
  readonly #changes = new Map<NodeId, { readonly atMs: number; readonly wallMs: number }>();

  constructor(inspector: Inspector) {
    this.#inspector = inspector;
  }

  start(member: Member, request: PullRequest, events: PullEvents): Cancel {
    const [lifetime, abort, { guarded, want }] = [new Lifetime(), new AbortController(), request];
    if (guarded === undefined || (want?.kind ?? "value") !== "value")
      return processClock.setTimer(0, () => events.onFailure("declined", `${member.name} is a restricted node`));
    const progress = { doneBytes: 0, queuedBytes: 0, isWaiting: false, activity: 0 };
    const pull: OpenPull = { ...guarded, member, request, events, signal: abort.signal, progress };
    const fail = lifetime.endWith((error: unknown) => {
      const problem = this.#inspector.faultOf(member, error);
      if (problem === undefined) events.onFailure("unreachable", messageOf(error));
      else this.#giveUp(pull, problem);
    });
    lifetime.own(() => abort.abort(null));
    if (guarded.manifest.mayDropHolders) {
      const late = `did not finish its scan within ${INTERACTIVE_TIMEOUT_MS / 60_000} minutes`;
      lifetime.own(processClock.setTimer(INTERACTIVE_TIMEOUT_MS, () => fail(new Undelivered(late))));
    }
    this.#fetch(pull).then(
      lifetime.endWith((outcome) => ("kind" in outcome ? this.#refused(pull, outcome) : deliver(pull, outcome))),
      fail,
    );
    return lifetime.end;
  }

  async #fetch(pull: OpenPull): Promise<Failure | Required<Received>> {
    const first = await this.#transfer(pull, SMALL_BYTES);
    if ("kind" in first) return first;
    const { bytes, partial } = first;
    if (partial !== undefined) return { ...first, partial };
    if (bytes > MAX_PULLED_BYTES) {
      const limit = `the limit for a restricted node is ${formatByteSize(MAX_PULLED_BYTES)}`;
      throw new Undelivered(
        `has ${formatByteSize(bytes)} of rows or groups, and ${limit}; add LIMIT, or narrow the query`,
      );
    }
    // Neither the wait nor the transfer may look like a stall.
    const heartbeat = setInterval(() => report(pull, { ...pull.progress, isWaiting: false }, true), HEARTBEAT_MS);
    const second = await this.#budget
      .within(pull.member.id, bytes, pull.signal, () => this.#transfer(pull, bytes))
      .finally(() => clearInterval(heartbeat));
    if ("kind" in second) return second;
    if (second.partial === undefined) throw new Undelivered("has changed its partial between two requests");
    return { ...second, partial: second.partial };
  }

  async #transfer(pull: OpenPull, maxBytes: number): Promise<Failure | Received> {
    const { member, manifest, vertex, signal } = pull;
    const { map } = this.#inspector.ports.planOf(manifest);
    const { jobId, kind, manifestDigest, previewMs } = pull.request;
    const sent = {
      jobId,
      kind,
      manifestDigest,
      previewMs,
      vertex: vertexName(vertex),
      vertexKey: vertexKeysOf(manifest).keyOf(vertex),
    };
    const excerpt = Buffer.from(excerptFor(member, manifest, vertex, map)).toString("base64");
    const { first, end } = filesOf(treeShapeOf(manifest), vertex);
    const slots = manifest.files
      .slice(first, end)
      .map((entry, at) => ({ first: ordinalOf(manifest, first + at), count: fileCountOf(entry) }));
    const reader = this.#inspector.call(
      member,
      { $case: "pull", value: Buffer.from(deflateJson({ ...sent, excerpt })) },
      signal,
      { maxPartialBytes: maxBytes, format: manifest.request.format },
    );
    try {
      for (let activity = 0; ; ) {
        const message = await reader.next(MAX_HEAD_BYTES);
        const short = message.length > MAX_PROGRESS_BYTES ? undefined : inflateJson(message, MAX_PROGRESS_BYTES);
        const { progress, failure, value } = replyRule(first, end)(
          short ?? inflateJson(message, MAX_HEAD_BYTES),
          "reply",
        );
        if (failure !== undefined) return failure;
        if (value !== undefined) {
          if (skippedBytes(value.skipped) > spanBytes(pull))
            throw new InvalidReply("it skips more than its files have");
          // Jobs that share this partial look for that path in their own manifests.
          if (value.skipped.some(({ file, path }) => path !== undefined && isFile(manifest.files[file])))
            throw new InvalidReply("it skips a file that it has not listed");
          return value.bytes > maxBytes
            ? value
            : {
                ...value,
                partial: await this.#inspector.vetPartial(member, manifest, await reader.next(value.bytes), slots),
              };
        }
        if (progress === undefined || short === undefined)
          throw new InvalidReply("its progress is invalid or too large");
        report(pull, progress, progress.activity !== activity);
        activity = progress.activity;
      }
    } finally {
      reader.close();
    }
  }

  #refused(pull: OpenPull, { kind, detail }: Failure): void {
    const { member, manifest, events } = pull;
    if (kind === "input-changed" && this.#mayRepeat(member.id, manifest)) events.onFailure(kind, detail);
    else this.#giveUp(pull, `${kind === "input-changed" ? "has logs that changed" : "has failed"}: ${detail}`);
  }

  /** Whether a change of a node's logs may repeat a query. One rotation repeats all queries that had listed their files before it. */
  #mayRepeat(node: NodeId, { request, nowMs }: OpenPull["manifest"]): boolean {
    const last = this.#changes.get(node);
    const isNew = last === undefined || monotonicMs() - last.atMs > CHANGE_INTERVAL_MS;
    if (isNew) this.#changes.set(node, { atMs: monotonicMs(), wallMs: processClock.wallMs() });
    return isNew || !request.allowIncomplete || nowMs < last.wallMs;
  }

  /** A restricted node can fail only a strict job. Any other continues with an empty partial, and names what it lacks. */
  #giveUp({ member, manifest, vertex, request, events }: OpenPull, problem: string): void {
    if (!manifest.request.allowIncomplete || request.previewMs !== undefined) {
      events.onFailure("failed", `${member.name} ${problem}`);
      return;
    }
    const { first, end } = filesOf(treeShapeOf(manifest), vertex);
    const skipped = manifest.files.slice(first, end).map(({ scanSize }, at) => ({
      file: first + at,
      ...(vertex.kind === "range" ? rangeOf(vertex, scanSize) : { start: 0, end: scanSize }),
      reason: `because ${member.name} ${problem}`,
    }));
    events.onPartial(emptyPartial(this.#inspector.ports.planOf(manifest).map), { isFound: true, skipped });
  }
}

const spanBytes = ({ manifest, vertex }: OpenPull): number => bytesOf(treeShapeOf(manifest), vertex);

function report(
  pull: OpenPull,
  { doneBytes, isWaiting }: NonNullable<PullReply["progress"]>,
  hasAdvanced: boolean,
): void {
  const activity = pull.progress.activity + Number(hasAdvanced);
  pull.progress = { doneBytes: Math.min(Math.round(doneBytes), spanBytes(pull)), queuedBytes: 0, isWaiting, activity };
  if (!pull.signal.aborted) pull.events.onProgress(pull.progress);
}

/** A large partial moves to a file, where it awaits its siblings. It counts as cached, so that it yields no scan rate. */
function deliver(pull: OpenPull, { partial, skipped, coveredBytes }: Required<Received>): void {
  const incoming = new IncomingPartial(pull.events.newDraft, true);
  const isWritten =
    partial.length > SMALL_BYTES &&
    [...framesOf(partial)].every((frame) => incoming.push(Buffer.from(frame)) === undefined);
  const stored = isWritten ? incoming.finish(wholeChecksumOf(partial)) : "no-space";
  incoming.discard();
  pull.events.onPartial(stored === "no-space" ? partial : stored, {
    isFound: true,
    skipped,
    coveredBytes: Math.min(coveredBytes, spanBytes(pull)),
  });
}
