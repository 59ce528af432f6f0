/** Two nodes for testing an exchange, and sample requests. */

import type { JobId, NodeId } from "../../src/base/ids.js";
import type { Member } from "../../src/cluster/member.js";
import type { Exchange, ExchangeHandlers, PartialOrigin, PullProgress, PullRequest } from "../../src/ports/exchange.js";
import type { PartialSource } from "../../src/ports/stored-partial.js";

/** Two nodes of one cluster: `caller` sends requests, and `server` responds at `member`. */
export interface ExchangePair {
  readonly caller: Exchange;
  readonly server: Exchange;
  readonly member: Member;
  /** Kills the server, including its open calls. */
  kill(): Promise<void>;
  close(): Promise<void>;
}

export const memberAt = (grpc: string): Member => ({
  id: `node at ${grpc}` as NodeId,
  name: "server",
  incarnation: 1,
  listen: "127.0.0.1:1",
  grpc,
  http: "127.0.0.1:3",
  threads: 1,
  zone: "",
  sources: [],
  protocolVersion: 1,
  semanticsVersion: 1,
  state: "alive",
});

export const JOB = "0123456789abcdef0123" as JobId;
export const REQUEST: PullRequest = { jobId: JOB, kind: "map", vertex: "r0.1.3", manifestDigest: "d1" };

/** Implementations may transport slices differently from whole values. */
export const SLICE_REQUEST: PullRequest = {
  ...REQUEST,
  kind: "reduce",
  want: { kind: "slice", part: { bits: 3, prefix: 5 }, partialDigest: "b1" },
};

export const refuseAll: ExchangeHandlers = {
  onWho: () => ({ id: "server" as NodeId, cluster: "" }),
  onPull: (_request, responder) => {
    responder.fail("declined", "this test pulls nothing");
    return () => undefined;
  },
  onReplicate: (_record, done) => done(false),
  onFetchRecord: (_id, done) => done(undefined),
  onDescribe: (_question, done) => done({ files: [] }),
  onAsk: (_request, events) => {
    events.reply({ holders: [], scan: "unscanned" });
    return () => undefined;
  },
};

export type PullOutcome =
  | { readonly kind: "partial"; readonly partial: PartialSource; readonly origin: PartialOrigin }
  | { readonly kind: "failure"; readonly failure: string; readonly detail: string };

export function pull(
  pair: ExchangePair,
  request: PullRequest,
  onProgress: (progress: PullProgress) => void = () => undefined,
) {
  return new Promise<PullOutcome>((resolve) => {
    pair.caller.pull(pair.member, request, {
      onProgress,
      onPartial: (partial, origin) => resolve({ kind: "partial", partial, origin }),
      onFailure: (failure, detail) => resolve({ kind: "failure", failure, detail }),
    });
  });
}

/** Bytes that vary by position, so that a swapped or repeated frame is detected. */
export function pattern(length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  for (let index = 0; index < length; index += 1) bytes[index] = (index * 31 + (index >>> 12)) & 0xff;
  return bytes;
}

export const sameBytes = (left: Uint8Array, right: Uint8Array): boolean => Buffer.compare(left, right) === 0;
