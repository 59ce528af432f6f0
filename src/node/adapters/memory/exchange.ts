/** An in-process exchange that routes calls by the target node's gRPC address. */

import type { JobId } from "../../../base/ids.js";
import type { Member } from "../../../cluster/member.js";
import type { CallFailure } from "../../../job/holder-failure.js";
import type { Cancel } from "../../../ports/clock.js";
import type { Exchange, ExchangeHandlers, PullEvents, PullRequest } from "../../../ports/exchange.js";
import type { HolderEvents, HolderReply, HolderRequest } from "../../../ports/holder-requests.js";
import type { CatalogRequest, Listing } from "../../../ports/source-catalog.js";
import { readSealedFile } from "../../../runtime/sealed-file.js";

interface MemoryNode {
  readonly handlers: ExchangeHandlers;
  /** For each pull being served, a function that fails it as unreachable. */
  readonly pulls: Set<() => void>;
}

/** A set of nodes that can reach each other. */
export class MemoryExchanges {
  readonly #nodes = new Map<string, MemoryNode>();

  /** Returns the exchange of the node at `address`. A local query uses a set with one node. */
  at(address: string): Exchange {
    return new MemoryExchange(this.#nodes, address);
  }

  /** Makes the node unreachable and fails the pulls that it is serving. */
  remove(address: string): void {
    const node = this.#nodes.get(address);
    this.#nodes.delete(address);
    for (const abort of node?.pulls ?? []) abort();
  }
}

class MemoryExchange implements Exchange {
  readonly #nodes: Map<string, MemoryNode>;
  readonly #address: string;

  constructor(nodes: Map<string, MemoryNode>, address: string) {
    this.#nodes = nodes;
    this.#address = address;
  }

  start(handlers: ExchangeHandlers): void {
    this.#nodes.set(this.#address, { handlers, pulls: new Set() });
  }

  pull(from: Member, request: PullRequest, events: PullEvents): Cancel {
    let isDone = false;
    let withdraw: Cancel = () => undefined;
    queueMicrotask(() => {
      if (isDone) return;
      const node = this.#nodes.get(from.grpc);
      const abort = () => end(() => events.onFailure("unreachable", `no node is listening at ${from.grpc}`));
      const end = (outcome: () => void) => {
        if (isDone) return;
        isDone = true;
        node?.pulls.delete(abort);
        outcome();
      };
      if (node === undefined) {
        abort();
        return;
      }
      node.pulls.add(abort);
      withdraw = node.handlers.onPull(request, {
        progress: (progress) => {
          if (!isDone) events.onProgress(progress);
        },
        partial: (partial, origin, onLost) => {
          const bytes = partial instanceof Uint8Array ? partial : readSealedFile(partial.key, partial.path);
          if (bytes !== undefined) return end(() => events.onPartial(bytes, origin));
          onLost?.();
          end(() => events.onFailure("failed", "the partial's file is missing or damaged"));
        },
        places: (finished, isFound) => end(() => events.onLocations?.(finished, isFound)),
        fail: (failure, detail) => end(() => events.onFailure(failure, detail)),
      });
    });
    return () => {
      if (isDone) return;
      isDone = true;
      withdraw();
    };
  }

  replicate(to: Member, record: Uint8Array, done: (durable: boolean | "declined" | "unreachable") => void): void {
    queueMicrotask(() => {
      const handlers = this.#nodes.get(to.grpc)?.handlers;
      if (handlers === undefined) done("unreachable");
      else handlers.onReplicate(record, done);
    });
  }

  fetchRecord(from: Member, jobId: JobId, done: (record: Uint8Array | "unreachable" | undefined) => void): void {
    queueMicrotask(() => {
      const handlers = this.#nodes.get(from.grpc)?.handlers;
      if (handlers === undefined) done("unreachable");
      else handlers.onFetchRecord(jobId, done);
    });
  }

  describe(from: Member, describeRequest: CatalogRequest, done: (listing: Listing | CallFailure) => void): void {
    queueMicrotask(() => {
      const handlers = this.#nodes.get(from.grpc)?.handlers;
      if (handlers === undefined) done("unreachable");
      else handlers.onDescribe(describeRequest, (files) => done(files === "forbidden" ? "malformed" : files));
    });
  }

  ask(holder: Member, request: HolderRequest, events: HolderEvents<HolderReply | CallFailure>): Cancel {
    let withdraw: Cancel | undefined;
    let isWithdrawn = false;
    queueMicrotask(() => {
      const handlers = this.#nodes.get(holder.grpc)?.handlers;
      if (isWithdrawn) return;
      if (handlers === undefined) events.reply("unreachable");
      else withdraw = handlers.onAsk(request, events);
    });
    return () => {
      isWithdrawn = true;
      withdraw?.();
    };
  }
}
