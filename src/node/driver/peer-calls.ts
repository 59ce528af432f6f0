/** Handles calls from peers: pulling vertices, storing and fetching records, and describing files. */

import { decodeRecord, encodeForPeers } from "../../cluster/job/record-codec.js";
import { isFull } from "../../cluster/member.js";
import { isPlaced } from "../../cluster/placement/ring.js";
import { includesPartOf } from "../../job/source-rights.js";
import type { Cancel } from "../../ports/clock.js";
import type { ExchangeHandlers, PullRequest, PullResponder } from "../../ports/exchange.js";
import type { SourceCatalog } from "../../ports/source-catalog.js";
import { callCatalog } from "../../sources/model/listing.js";
import type { DriverParts } from "./driver-parts.js";
import { checkPull } from "./pull-check.js";

export class PeerCalls {
  readonly #parts: DriverParts;
  readonly #catalog: Omit<SourceCatalog, "open">;
  readonly #cluster: () => string;

  constructor(parts: DriverParts, catalog: Omit<SourceCatalog, "open">, cluster: () => string) {
    this.#parts = parts;
    this.#catalog = catalog;
    this.#cluster = cluster;
  }

  handlers(): ExchangeHandlers {
    return {
      onWho: () => ({ id: this.#parts.config.self.id, cluster: this.#cluster() }),
      onCarry: (id) =>
        this.#parts.members().find((member) => member.id === id && isPlaced(member) && isFull(member))?.grpc,
      onPull: (request, responder) => this.#onPull(request, responder),
      onReplicate: (bytes, done) => {
        const record = decodeRecord(bytes);
        if (record === undefined || !this.#parts.isRunning()) return done("declined");
        const caller = this.#parts.nextNumber();
        this.#parts.jobEffects.callers.confirmations.set(caller, done);
        this.#parts.inbox.job({ kind: "replicate", caller, record });
      },
      onFetchRecord: (id, done) => {
        const record = this.#parts.jobs.shownRecord(id);
        done(record && (encodeForPeers(record) ?? this.#parts.jobEffects.encode(record)));
      },
      onAsk: (request, events) => {
        const withdraw = this.#parts.small()?.serve(request, events);
        if (withdraw === undefined) events.reply({ holders: [], scan: "unscanned" });
        return () => withdraw?.();
      },
      onDescribe: (describeRequest, done) => {
        const isAllowed = includesPartOf(describeRequest.submitter?.sources ?? "all", describeRequest.source);
        if (!isAllowed) return done("forbidden");
        callCatalog(this.#catalog, describeRequest, done);
      },
    };
  }

  #onPull(request: PullRequest, responder: PullResponder): Cancel {
    const nothing = (): void => undefined;
    const { want } = request;
    const record = this.#parts.jobs.workingRecord(request.jobId);
    const hasRecord = record?.manifestDigest === request.manifestDigest;
    const known = hasRecord ? record.manifest : this.#parts.excerpts.manifestOf(request);
    // A node that is shutting down still serves jobs over its private files, since it may not return.
    const isReplaceable =
      (known ?? record?.manifest)?.files.every(({ node }) => node !== this.#parts.config.self.id) === true;
    if (!this.#parts.isRunning() && isReplaceable) {
      responder.fail("declined", "the node is leaving the cluster");
      return nothing;
    }
    const checked = checkPull(request, known, this.#parts.config.self);
    if ("failure" in checked) {
      if (checked.failure === "unknown-job") this.#parts.inbox.job({ kind: "wanted", jobId: request.jobId });
      responder.fail(checked.failure, checked.detail);
      return nothing;
    }
    const { manifest, vertex } = checked;
    const puller = this.#parts.nextNumber();
    if (request.previewMs !== undefined) {
      const describeRequest = { manifest, vertex, root: null, withinMs: request.previewMs };
      return this.#parts.reductionEffects.previews.ask(puller, { kind: "peer", responder }, describeRequest);
    }
    const message = record === undefined ? this.#parts.excerpts.begin(puller, request.jobId) : undefined;
    if (message !== undefined) {
      this.#parts.reductionEffects.failJob(manifest, { code: "SCAN_FAILED", message });
      responder.fail("failed", message);
      return nothing;
    }
    this.#parts.reductionEffects.responders.set(puller, responder);
    this.#parts.inbox.reduction({ kind: "pulled", puller, manifest, vertex, ...(want === undefined ? {} : { want }) });
    return () => {
      if (this.#parts.reductionEffects.responders.delete(puller))
        this.#parts.inbox.reduction({ kind: "puller-gone", puller });
    };
  }
}
