/** Forwards `tail`, `doctor`, `forget` and `cache clear` to a restricted node, which answers only for itself. */

import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";
import { assert } from "../../../../base/assert.js";
import { orElse } from "../../../../base/or-else.js";
import type { Member } from "../../../../cluster/member.js";
import {
  type ClearCacheRequest,
  type ForgetRequest,
  ForgetResponse,
  type GetHealthRequest,
  NodeHealth,
} from "../../../../generated/logmr/v1/cluster.js";
import type { LinkCall } from "../../../../generated/logmr/v1/link.js";
import { FeedBatch, FilePosition, type FollowFeedRequest } from "../../../../generated/logmr/v1/tail.js";
import { sourceOfEntry } from "../../../../job/source-rights.js";
import { NO_RESPONSE } from "../../../../tail/cluster-tail.js";
import { FeedError } from "../../../../tail/node-feeds.js";
import { MAX_MESSAGE_BYTES } from "../../../../transport/grpc/channel.js";
import type { RestrictedCalls } from "../../grpc/peers/dialer.js";
import { InvalidReply, MAX_REPORT_BYTES, OUTCOME } from "../link-protocol.js";
import { type Inspector, type ReplyReader, Undelivered } from "./inspector.js";
import { grantedTo } from "./outgoing.js";
import { type Rule, sentence } from "./rules.js";
import { batchRule, forgetRule, healthRule, MAX_BATCH_FIELDS } from "./service-rules.js";

/** Leaves room for the name of the feed in the message to the client. */
const MAX_BATCH_BYTES = MAX_MESSAGE_BYTES - 1_024;
/** A tail keeps the positions of a feed, and sends them in one message to resume it. */
const MAX_POSITIONS = 20_000;
const CLEAR_TIMEOUT_MS = 20_000;
/** It may rewrite all segments of the node. */
const FORGET_TIMEOUT_MS = 30 * 60_000;

export class GuardedServices implements RestrictedCalls {
  readonly #inspector: Inspector;

  constructor(inspector: Inspector) {
    this.#inspector = inspector;
  }

  async *follow(member: Member, request: FollowFeedRequest, signal: AbortSignal): AsyncGenerator<FeedBatch, void> {
    const cursor = new CursorSize();
    let reader: ReplyReader | undefined;
    try {
      assert(grantedTo(member).includes(request.source), `${member.name} is asked only about its own logs`);
      cursor.apply(request.cursor?.positions ?? [], []);
      reader = this.#inspector.call(member, { $case: "follow", value: request }, signal, {
        format: request.query?.format,
      });
      for (;;) {
        const batch = rebuild(await reader.next(MAX_BATCH_BYTES), decodeBatch, batchRule);
        cursor.apply(batch.positions, batch.removed);
        // Invalid UTF-8 and escaped control characters have grown.
        if (FeedBatch.encode(batch).finish().length > MAX_BATCH_BYTES) throw new InvalidReply("a batch is too large");
        yield batch;
      }
    } catch (error) {
      throw new FeedError(this.#inspector.faultOf(member, error) ?? NO_RESPONSE);
    } finally {
      reader?.close();
    }
  }

  health(member: Member, { within }: GetHealthRequest, timeoutMs: number): Promise<NodeHealth> {
    const value = { within: within && { entries: ownEntries(member, within.entries) }, thisNodeOnly: true, probe: [] };
    return this.#ask(member, { $case: "health", value }, timeoutMs, (reply) =>
      rebuild(reply, NodeHealth.decode, healthRule(member)),
    );
  }

  async forget(member: Member, { query, selection }: ForgetRequest): Promise<ForgetResponse> {
    const offered = member.sources.map(({ name }) => name);
    const inputs = query?.inputs.filter((input) => offered.includes(sourceOfEntry(input))) ?? [];
    assert(
      query !== undefined && (inputs.length > 0 || query.inputs.length === 0),
      `${member.name} has some of the logs`,
    );
    const value = { query: { ...query, inputs }, selection, thisNodeOnly: true, members: [], standsInFor: [] };
    return await this.#ask(member, { $case: "forget", value }, FORGET_TIMEOUT_MS, (reply) =>
      rebuild(reply, ForgetResponse.decode, forgetRule(member)),
    );
  }

  clearCache(member: Member, { results, keepIndexes }: ClearCacheRequest): Promise<void> {
    const value = { results, keepIndexes, thisNodeOnly: true };
    return this.#ask(member, { $case: "clear", value }, CLEAR_TIMEOUT_MS, (reply) => void resultOf(reply));
  }

  async #ask<Result>(
    member: Member,
    request: LinkCall["request"],
    timeoutMs: number,
    read: (reply: Buffer) => Result,
  ): Promise<Result> {
    try {
      const reader = this.#inspector.call(member, request, AbortSignal.timeout(timeoutMs));
      return read(await reader.next(MAX_REPORT_BYTES).finally(() => reader.close()));
    } catch (error) {
      throw new Error(this.#inspector.faultOf(member, error) ?? "is not responding");
    }
  }
}

const ownEntries = (member: Member, entries: readonly string[]): string[] =>
  entries.filter((entry) => grantedTo(member).includes(sourceOfEntry(entry)));

function resultOf(message: Buffer): Buffer {
  if (message[0] === OUTCOME.problem) throw new Undelivered(sentence(message.toString("utf8", 1), "problem"));
  if (message[0] !== OUTCOME.result) throw new InvalidReply("a message has no outcome");
  return message.subarray(1);
}

function rebuild<Result>(message: Buffer, decode: (bytes: Uint8Array) => unknown, rule: Rule<Result>): Result {
  const result = resultOf(message);
  return rule(
    orElse(() => decode(result), undefined),
    "reply",
  );
}

/** The fields of `FeedBatch` that contain lists. The fields of a record count less, since few are objects. */
const NESTING = { records: 3, removed: 6, notes: 7 } as const;

/** Two bytes can decode to an object, so they are counted first. Returns undefined if there are too many. */
function decodeBatch(bytes: Uint8Array): FeedBatch | undefined {
  let fields = 0;
  for (const reader = new BinaryReader(bytes); reader.pos < reader.len && fields <= MAX_BATCH_FIELDS; fields += 1) {
    const [field, type] = reader.tag();
    if (type !== WireType.LengthDelimited) reader.skip(type);
    else if (field !== NESTING.records)
      fields += reader.bytes().length * Number(field === NESTING.notes || field === NESTING.removed);
    else
      for (const record = new BinaryReader(reader.bytes()); record.pos < record.len; fields += 1 / 4)
        record.skip(record.tag()[1]);
  }
  return fields > MAX_BATCH_FIELDS ? undefined : FeedBatch.decode(bytes);
}

/** Tracks the encoded size of a feed's positions. */
class CursorSize {
  readonly #sizes = new Map<number, number>();
  #bytes = 0;

  /** Throws an {@link InvalidReply} once they are too many. */
  apply(positions: readonly FilePosition[], removed: readonly number[]): void {
    for (const position of positions) this.#resize(position.id, FilePosition.encode(position).finish().length + 4);
    for (const id of removed) this.#resize(id, 0);
    if (this.#sizes.size > MAX_POSITIONS || this.#bytes > MAX_BATCH_BYTES)
      throw new InvalidReply("it follows too many files");
  }

  #resize(id: number, bytes: number): void {
    this.#bytes += bytes - (this.#sizes.get(id) ?? 0);
    if (bytes === 0) this.#sizes.delete(id);
    else this.#sizes.set(id, bytes);
  }
}
