/** Counts what the jobs of a simulated fleet send. Sizes are payloads, without the headers of any transport. */

import { FileDescription as WireDescription } from "../../src/generated/logmr/v1/exchange.js";
import { encodeControl } from "../../src/node/driver/wire.js";
import type { Exchange } from "../../src/ports/exchange.js";
import { allMessagesOf } from "../../src/wire/file-descriptions.js";
import { holderReplyToBytes, holderRequestToBytes } from "../../src/wire/holder-messages.js";

const [JOB_TAG] = encodeControl({ core: "job", message: { kind: "beacon", jobs: [] } });
/** The approximate size of a message that has only IDs and numbers. */
const SMALL_MESSAGE_BYTES = 128;
const PROGRESS_BYTES = 24;

export class FleetTraffic {
  /** Calls and pulls. */
  requests = 0;
  /** Includes the gossip about jobs, but not that of membership. */
  bytes = 0;
  maxRecordBytes = 0;

  reset(): void {
    Object.assign(this, new FleetTraffic());
  }

  #request(bytes = 0): void {
    this.requests += 1;
    this.bytes += SMALL_MESSAGE_BYTES + bytes;
  }

  countControl(message: Uint8Array): void {
    if (message[0] === JOB_TAG) this.bytes += message.length;
  }

  meter(exchange: Exchange): Exchange {
    return {
      start: (handlers) => exchange.start(handlers),
      pull: (from, request, events) => {
        this.#request(request.excerpt?.length);
        return exchange.pull(from, request, {
          ...events,
          onProgress: (progress) => {
            this.bytes += PROGRESS_BYTES;
            events.onProgress(progress);
          },
          onPartial: (partial, origin) => {
            this.bytes += partial instanceof Uint8Array ? partial.length : 0;
            events.onPartial(partial, origin);
          },
        });
      },
      replicate: (to, record, done) => {
        this.#request(record.length);
        this.maxRecordBytes = Math.max(this.maxRecordBytes, record.length);
        exchange.replicate(to, record, done);
      },
      fetchRecord: (from, id, done) => {
        this.#request();
        exchange.fetchRecord(from, id, (record) => {
          this.bytes += record instanceof Uint8Array ? record.length : 0;
          done(record);
        });
      },
      ask: (holder, request, events) => {
        this.#request(holderRequestToBytes(request).length);
        return exchange.ask(holder, request, {
          ...events,
          reply: (reply) => {
            if (reply !== "unreachable") this.bytes += holderReplyToBytes(reply).length;
            events.reply(reply);
          },
        });
      },
      describe: (from, request, done) => {
        this.#request();
        exchange.describe(from, request, (files) => {
          if (files !== "unreachable")
            for (const message of allMessagesOf(files)) this.bytes += WireDescription.encode(message).finish().length;
          done(files);
        });
      },
    };
  }
}
