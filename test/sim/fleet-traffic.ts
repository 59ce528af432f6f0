/** Counts what the queries of a simulated fleet send. Sizes are payloads, without the headers of any transport. */

import { getOrCreate } from "../../src/base/get-or-create.js";
import type { NodeId } from "../../src/base/ids.js";
import { encodeControl } from "../../src/node/driver/wire.js";
import type { Exchange } from "../../src/ports/exchange.js";
import { holderReplyToBytes, holderRequestToBytes } from "../../src/wire/holder-messages.js";
import { listingToBytes } from "../../src/wire/listing-messages.js";

const QUERY_TAGS = [
  encodeControl({ core: "job", message: { kind: "beacon", jobs: [] } })[0],
  encodeControl({ core: "small", message: {} })[0],
];
/** The approximate size of a message that has only IDs and numbers. */
const SMALL_MESSAGE_BYTES = 128;
const PROGRESS_BYTES = 24;

/** The two members between which something is sent. */
type Ends = readonly NodeId[];

export class FleetTraffic {
  /** Calls and pulls. */
  requests = 0;
  /** Includes the gossip about queries, but not that of membership. */
  bytes = 0;
  maxRecordBytes = 0;
  /** What each member has sent and received. */
  byNode = new Map<NodeId, { requests: number; bytes: number }>();

  reset(): void {
    Object.assign(this, new FleetTraffic());
  }

  /** Returns the highest count of any member. */
  busiest(unit: "requests" | "bytes"): number {
    return Math.max(0, ...Array.from(this.byNode.values(), (counts) => counts[unit]));
  }

  #count(ends: Ends, bytes: number, requests = 0): void {
    for (const counts of [this, ...ends.map((id) => getOrCreate(this.byNode, id, () => ({ requests: 0, bytes: 0 })))]) {
      counts.requests += requests;
      counts.bytes += bytes;
    }
  }

  #request(ends: Ends, bytes = 0): void {
    this.#count(ends, SMALL_MESSAGE_BYTES + bytes, 1);
  }

  countControl(message: Uint8Array, ends: Ends): void {
    if (QUERY_TAGS.includes(message[0])) this.#count(ends, message.length);
  }

  meter(exchange: Exchange, self: NodeId): Exchange {
    return {
      start: (handlers) => exchange.start(handlers),
      pull: (from, request, events) => {
        this.#request([self, from.id], request.excerpt?.length);
        return exchange.pull(from, request, {
          ...events,
          onProgress: (progress) => {
            this.#count([self, from.id], PROGRESS_BYTES);
            events.onProgress(progress);
          },
          onPartial: (partial, origin) => {
            this.#count([self, from.id], partial instanceof Uint8Array ? partial.length : 0);
            events.onPartial(partial, origin);
          },
        });
      },
      replicate: (to, record, done) => {
        this.#request([self, to.id], record.length);
        this.maxRecordBytes = Math.max(this.maxRecordBytes, record.length);
        exchange.replicate(to, record, done);
      },
      fetchRecord: (from, id, done) => {
        this.#request([self, from.id]);
        exchange.fetchRecord(from, id, (record) => {
          this.#count([self, from.id], record instanceof Uint8Array ? record.length : 0);
          done(record);
        });
      },
      ask: (holder, request, events) => {
        this.#request([self, holder.id], holderRequestToBytes(request).length);
        return exchange.ask(holder, request, {
          ...events,
          reply: (reply) => {
            if (typeof reply !== "string") this.#count([self, holder.id], holderReplyToBytes(reply).length);
            events.reply(reply);
          },
        });
      },
      describe: (from, request, done) => {
        this.#request([self, from.id]);
        exchange.describe(from, request, (files) => {
          if (typeof files !== "string") this.#count([self, from.id], listingToBytes(files).length);
          done(files);
        });
      },
    };
  }
}
