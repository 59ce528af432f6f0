/** The server on loopback through which the threads of a restricted node use `Link.Segments`. See `ClusterStore`. */

import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { type ServiceError, status } from "@grpc/grpc-js";
import { digestOf } from "../../../../base/digest.js";
import { encodeJson } from "../../../../base/json-bytes.js";
import { messageOf } from "../../../../base/message-of.js";
import { SEGMENT_ETAG, type SegmentOperation } from "../../../../keep/stores/cluster-store.js";
import { monotonicMs } from "../../../../runtime/clock.js";
import { readStream } from "../../../../transport/grpc/read-stream.js";
import { framesOf } from "../../../../wire/frames.js";
import type { Uplinks } from "./uplinks.js";

/** The keepers start before the links do. */
const STARTUP_MS = 10_000;
/** Fewer than a gateway allows. */
const MAX_OPERATIONS = 8;
const POLL_MS = 20;

export class SegmentProxy {
  readonly #links: () => Uplinks["open"];
  readonly #password = randomUUID();
  readonly #server = createServer((request, response) => void this.#serve(request, response));
  readonly #startedAtMs = monotonicMs();
  #operations = 0;

  constructor(links: () => Uplinks["open"]) {
    this.#links = links;
  }

  /** Resolves with the URL. Its password keeps out the other users of the machine. */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening").catch((cause: unknown) => {
      const problem = "--keep-in cluster needs a port on 127.0.0.1; check that the loopback interface is up";
      throw new Error(`${problem} (${messageOf(cause)})`, { cause });
    });
    return `http://node:${this.#password}@127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { authorization = "", range = "" } = request.headers;
    if (digestOf(authorization) !== digestOf(`Basic ${btoa(`node:${this.#password}`)}`))
      return void response.writeHead(401).end();
    while (this.#operations >= MAX_OPERATIONS) await sleep(POLL_MS);
    this.#operations += 1;
    try {
      const operation: SegmentOperation = JSON.parse(
        new URL(request.url ?? "", "http://node").searchParams.get("operation") ?? "",
      );
      const bytes = operation.object?.bytes ?? 0;
      const [, start = 0, last = bytes - 1] = /^bytes=(\d+)-(\d+)$/.exec(range)?.map(Number) ?? [];
      const result = await this.#forward({ ...operation, start, end: last + 1 }, await buffer(request));
      const part = range !== "" && { "content-range": `bytes ${start}-${last}/${bytes}` };
      response.writeHead(part ? 206 : 200, { etag: SEGMENT_ETAG, ...part }).end(result);
    } catch (error) {
      const { code, details = messageOf(error) } = error as Partial<ServiceError>;
      response.writeHead(code === status.NOT_FOUND ? 404 : 503).end(details);
    } finally {
      this.#operations -= 1;
    }
  }

  async #forward(operation: SegmentOperation, content: Buffer): Promise<Buffer> {
    const { source } = operation;
    const able = (): Uplinks["open"] => this.#links().filter(({ directory }) => directory.keptSources.includes(source));
    while (able().length === 0 && monotonicMs() - this.#startedAtMs < STARTUP_MS) await sleep(POLL_MS);
    const unkept = `no gateway keeps "${source}"; start full nodes with --logs ${source}=DIR, --keep ${source}=AGE and --keep-in`;
    let failure: unknown = new Error(this.#links().length === 0 ? "the node has no link to a full node" : unkept);
    for (const { link } of able()) {
      try {
        const call = link.client.segments();
        call.write({ operation: Buffer.from(encodeJson(operation)), data: Buffer.alloc(0) });
        if (content.length > 0) for (const data of framesOf(content)) call.write({ operation: Buffer.alloc(0), data });
        call.end();
        const parts: Buffer[] = [];
        await new Promise<void>((resolve, reject) =>
          readStream(
            call,
            ({ data }) => parts.push(data),
            (error) => (error ? reject(error) : resolve()),
          ),
        );
        return Buffer.concat(parts);
      } catch (error) {
        failure = error;
        if ((error as ServiceError).code === status.NOT_FOUND) break;
      }
    }
    throw failure;
  }
}
