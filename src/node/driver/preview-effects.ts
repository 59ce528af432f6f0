/** Applies preview effects: pulls finished values from peers, merges them and replies. */

import type { VertexKey } from "../../base/ids.js";
import { take } from "../../base/take.js";
import { encodeResult } from "../../cluster/job/result-codec.js";
import { callableMember } from "../../cluster/member.js";
import type { Pull, Puller, ReductionInput } from "../../cluster/reduction/reduction-events.js";
import type { Manifest } from "../../job/manifest.js";
import type { LazyResultTable } from "../../job/result.js";
import { NOTHING_SKIPPED } from "../../job/skipped.js";
import type { Cancel } from "../../ports/clock.js";
import type { PullResponder } from "../../ports/exchange.js";
import type { Effect, EffectContext } from "./effect-context.js";
import { pullRequestFor } from "./pull-request.js";

/** The vertex to preview, and the timeout. */
type PreviewTarget = Omit<Extract<ReductionInput, { kind: "preview" }>, "kind" | "asker">;

/** A peer that is collecting a parent vertex, or a client of this node. */
export type PreviewRequester =
  | { readonly kind: "peer"; readonly responder: PullResponder }
  | { readonly kind: "client"; readonly done: (outcome: Preview) => void };

/** A preliminary result, or the reason why there is none. */
export type Preview =
  | { readonly table: LazyResultTable; readonly doneBytes: number }
  | { readonly error: string; readonly doneBytes: number };

export class PreviewEffects {
  readonly #context: EffectContext;
  readonly #pulls = new Map<Pull, Cancel>();
  readonly #requesters = new Map<Puller, PreviewRequester>();

  constructor(context: EffectContext) {
    this.#context = context;
  }

  pull({ pull, from, manifest, vertex, key, previewMs }: Effect<"preview-pull">): void {
    const answered = (held: VertexKey | undefined, doneBytes: number): void => {
      this.#pulls.delete(pull);
      this.#context.inbox.reduction({ kind: "preview-answered", pull, key: held, doneBytes });
    };
    const member = callableMember(this.#context.view(), from);
    if (member === undefined) {
      answered(undefined, 0);
      return;
    }
    const request = { ...pullRequestFor(member, manifest, vertex), kind: "reduce" as const, previewMs };
    const cancel = this.#context.ports.exchange.pull(member, request, {
      onProgress: () => undefined,
      newDraft: this.#context.worker.values.newDraft,
      onPartial: (partial, { coveredBytes = 0, skipped = NOTHING_SKIPPED }) => {
        this.#context.worker.receive(key, manifest, partial, skipped);
        answered(key, coveredBytes);
      },
      onFailure: () => answered(undefined, 0),
    });
    this.#pulls.set(pull, cancel);
  }

  cancelPull(pull: Pull): void {
    take(this.#pulls, pull)?.();
  }

  /** Starts a preview for the caller with this ID. Returns a function that cancels it. */
  ask(number: Puller, requester: PreviewRequester, target: PreviewTarget): Cancel {
    this.#requesters.set(number, requester);
    this.#context.inbox.reduction({ kind: "preview", asker: number, ...target });
    return () => {
      if (!this.#requesters.delete(number)) return;
      this.#context.inbox.reduction({ kind: "preview-gone", asker: number });
      this.#context.worker.cancel(keyFor(number));
    };
  }

  /**
   * Merges the values under a temporary key, because an incomplete value must never be cached. A single value is sent
   * to a peer as is, since the peer merges anyway.
   */
  ready({ asker: number, manifest, keys, doneBytes }: Effect<"preview-ready">): void {
    const requester = this.#requesters.get(number);
    if (requester === undefined) return;
    const [only, ...others] = keys;
    if (requester.kind === "peer" && only !== undefined && others.length === 0) {
      this.#requesters.delete(number);
      this.#send(requester.responder, only, doneBytes);
      return;
    }
    const key = keyFor(number);
    const fail = (detail: string): void => {
      this.#requesters.delete(number);
      if (requester.kind === "client") requester.done({ error: detail, doneBytes });
      else requester.responder.fail("failed", detail);
    };
    this.#context.worker.merge(key, manifest, keys, {
      onProgress: () => undefined,
      onDone: () => {
        this.#requesters.delete(number);
        if (requester.kind === "client") this.#show(requester.done, key, manifest, doneBytes);
        else this.#send(requester.responder, key, doneBytes);
        this.#context.worker.values.forget(key);
      },
      onFailed: (_failure, detail) => fail(detail),
      onLost: (lost) => fail(`the store lost the value of vertex ${lost.join(", ")}; try again`),
    });
  }

  #show(done: (outcome: Preview) => void, key: VertexKey, manifest: Manifest, doneBytes: number): void {
    if (this.#context.ports.planner.queryPlanOf(manifest).part !== undefined) {
      done({ error: "no preview is available until the subquery has finished", doneBytes });
      return;
    }
    this.#context.worker.finish(key, manifest, {
      onDone: (table) => done(withinCap(table, manifest, doneBytes)),
      onFailed: (error) => done({ error: error.message, doneBytes }),
      onLost: () => done({ error: "the preview was lost", doneBytes }),
    });
  }

  #send(responder: PullResponder, key: VertexKey, doneBytes: number): void {
    const isSent = this.#context.worker.values.send(key, responder, { isFound: true, coveredBytes: doneBytes });
    if (!isSent) responder.fail("failed", "the preview was lost");
  }
}

const keyFor = (requester: Puller): VertexKey => `preview for ${requester}` as VertexKey;

/** Applies the result size limit to a preview. */
function withinCap(table: LazyResultTable, manifest: Manifest, doneBytes: number): Preview {
  const { maxResultBytes } = manifest.request;
  const sizeBytes = encodeResult(table).length;
  if (sizeBytes <= maxResultBytes) return { table, doneBytes };
  return { error: `the preview has ${sizeBytes} bytes, and the limit is ${maxResultBytes}; add LIMIT`, doneBytes };
}
