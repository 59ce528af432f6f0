/**
 * A restricted node's segments at its gateways' `--keep-in`. Keepers and scans run on other threads than the links, so they reach
 * them through a server on loopback, which looks like any other web server to a scan.
 */

import { type IncomingMessage, request } from "node:http";
import { buffer } from "node:stream/consumers";
import type { Locator } from "../../ports/executor.js";
import type { RemoteObject } from "../../sources/model/object-url.js";
import { fetchRange } from "../../sources/objects/fetch-object.js";
import { objectLocator } from "../../sources/reading/open-reader.js";
import { OutageProbe } from "./outage-probe.js";
import { failureOf, type SegmentStore, type StoredObject } from "./segment-store.js";

export interface SegmentOperation {
  readonly kind: "check" | "list" | "read" | "put" | "delete";
  readonly source: string;
  readonly object?: StoredObject | undefined;
  /** The range to read. */
  readonly start?: number | undefined;
  readonly end?: number | undefined;
}

/** The real version is part of the URL. */
export const SEGMENT_ETAG = '"segment"';

export class ClusterStore implements SegmentStore {
  readonly location = "the cluster's storage";
  readonly #server: string;
  readonly #source: string;
  readonly #probe = new OutageProbe();

  /** `server` is a URL with a password. */
  constructor(server: string, source = "") {
    this.#server = server;
    this.#source = source;
  }

  /** The gateway chooses the node's directory, so only the source counts. */
  below(name: string): SegmentStore {
    return new ClusterStore(this.#server, this.#source || name.split("/")[0]);
  }

  /** No other node is visible. */
  async directories(): Promise<readonly string[]> {
    await this.#send("list", "check");
    return [];
  }

  list(): Promise<readonly StoredObject[]> {
    return this.#send("list", "list");
  }

  read(object: StoredObject, start: number, end: number): Promise<Buffer> {
    return fetchRange(this.#remote(object), Math.min(start, object.bytes), Math.min(end, object.bytes)).catch(
      failureOf("read from", this.location),
    );
  }

  async put(name: string, content: Iterable<Uint8Array> | AsyncIterable<Uint8Array>): Promise<StoredObject | "exists"> {
    const parts: Uint8Array[] = [];
    for await (const part of content) parts.push(part);
    const body = Buffer.concat(parts.splice(0));
    return await this.#send("write to", "put", { name, bytes: body.length, version: "" }, body);
  }

  delete(name: string): Promise<void> {
    return this.#send("delete from", "delete", { name, bytes: 0, version: "" });
  }

  locate(object: StoredObject): Locator {
    return objectLocator(this.#remote(object));
  }

  async checkOutage(object: StoredObject): Promise<string | undefined> {
    const problem = await this.#probe.check(() => fetchRange(this.#remote(object), 0, 1));
    return problem && `${this.location} is unavailable: ${problem}`;
  }

  #urlOf(kind: SegmentOperation["kind"], object: StoredObject | undefined): string {
    const operation: SegmentOperation = { kind, source: this.#source, object };
    return `${this.#server}/${this.#source}/${object?.name ?? ""}?${new URLSearchParams({ operation: JSON.stringify(operation) })}`;
  }

  #remote(object: StoredObject): RemoteObject {
    return { url: this.#urlOf("read", object), size: object.bytes, version: SEGMENT_ETAG };
  }

  #send<Result>(action: string, kind: SegmentOperation["kind"], object?: StoredObject, body?: Buffer): Promise<Result> {
    return new Promise<IncomingMessage>((resolve, reject) => {
      request(this.#urlOf(kind, object), { method: "POST", agent: false }, resolve).on("error", reject).end(body);
    })
      .then(async (response) => {
        const text = (await buffer(response)).toString();
        if (response.statusCode !== 200) throw new Error(text);
        return JSON.parse(text) as Result;
      })
      .catch(failureOf(action, this.location));
  }
}
