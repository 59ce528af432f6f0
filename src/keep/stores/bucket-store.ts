/** Segments under a prefix in S3, or in a compatible store. */

import type { Locator } from "../../ports/executor.js";
import { splitS3Url } from "../../sources/model/object-url.js";
import { FetchError } from "../../sources/objects/fetch-error.js";
import { fetchRange } from "../../sources/objects/fetch-object.js";
import { listDirectories, listPrefix } from "../../sources/objects/list-objects.js";
import { deleteObject, putObject, type ServerEncryption } from "../../sources/objects/put-object.js";
import { objectLocator } from "../../sources/reading/open-reader.js";
import { OutageProbe } from "./outage-probe.js";
import { failureOf, SecondWriterError, type SegmentStore, type StoredObject } from "./segment-store.js";

const NOT_IMPLEMENTED = 501;
const UNCONDITIONAL =
  "The bucket does not support conditional writes, so two nodes with the same name can overwrite a segment before that is detected. Give each node its own --name";
const VERSIONED =
  "The bucket is versioned, so expired, merged and forgotten segments remain as old versions. Add a lifecycle rule with NoncurrentVersionExpiration";

export interface BucketOptions {
  readonly encryption?: ServerEncryption | undefined;
  /** Called once for each property of the bucket that needs an admin's attention. */
  onWarning?(message: string): void;
}

/** What requests have revealed about a bucket. All its stores share this. */
interface BucketTraits {
  /** How the server treats `If-None-Match`. */
  conditions?: "honored" | "ignored" | "refused";
  isVersioned?: boolean;
  readonly probe: OutageProbe;
}

export class BucketStore implements SegmentStore {
  readonly location: string;
  readonly #options: BucketOptions;
  readonly #traits: BucketTraits;
  #lastPut: StoredObject | undefined;

  constructor(url: string, options: BucketOptions = {}, traits: BucketTraits = { probe: new OutageProbe() }) {
    this.#options = options;
    this.#traits = traits;
    this.location = url.replace(/^s3/i, "s3").replace(/\/+$/, "");
  }

  below(name: string): SegmentStore {
    return new BucketStore(`${this.location}/${name}`, this.#options, this.#traits);
  }

  directories(): Promise<readonly string[]> {
    const { bucket, key } = splitS3Url(`${this.location}/`);
    return listDirectories(bucket, key).catch(failureOf("list", this.location));
  }

  list(): Promise<readonly StoredObject[]> {
    return this.#list("").catch(failureOf("list", this.location));
  }

  read({ name, bytes, version }: StoredObject, start: number, end: number): Promise<Buffer> {
    const object = { url: `${this.location}/${name}`, size: bytes, version };
    return fetchRange(object, Math.min(start, bytes), Math.min(end, bytes)).catch(
      failureOf("read from", this.location),
    );
  }

  /** The content is held in memory, because the request's signature covers it. */
  async put(name: string, content: Iterable<Uint8Array> | AsyncIterable<Uint8Array>): Promise<StoredObject | "exists"> {
    const parts: Uint8Array[] = [];
    for await (const part of content) parts.push(part);
    const body = Buffer.concat(parts.splice(0));
    if (this.#traits.conditions !== "honored" && (await this.#isTaken(name))) return "exists";
    const version = await this.#put(`${this.location}/${name}`, body).catch(failureOf("write to", this.location));
    if (version === undefined) return "exists";
    this.#lastPut = { name, bytes: body.length, version };
    return this.#lastPut;
  }

  async delete(name: string): Promise<void> {
    const outcome = await deleteObject(`${this.location}/${name}`).catch(failureOf("delete from", this.location));
    if (outcome !== "marked" || this.#traits.isVersioned) return;
    this.#traits.isVersioned = true;
    this.#options.onWarning?.(VERSIONED);
  }

  locate({ name, bytes, version }: StoredObject): Locator {
    return objectLocator({ url: `${this.location}/${name}`, size: bytes, version });
  }

  async checkOutage({ name, bytes, version }: StoredObject): Promise<string | undefined> {
    const object = { url: `${this.location}/${name}`, size: bytes, version };
    const problem = await this.#traits.probe.check(() => fetchRange(object, 0, 1));
    return problem && `${this.location} is unavailable: ${problem}`;
  }

  async #list(prefix: string): Promise<readonly StoredObject[]> {
    const { bucket, key } = splitS3Url(`${this.location}/`);
    const objects: StoredObject[] = [];
    for await (const { url, size, version = "", mtimeMs, isArchived } of listPrefix(bucket, key + prefix)) {
      const name = url.slice(this.location.length + 1);
      objects.push({ name, bytes: size, version, ...(isArchived && { archived: { storedMs: mtimeMs } }) });
    }
    return objects;
  }

  /** Replaces the condition. Two writers can pass it at once, so it throws if the previous object has been overwritten. */
  async #isTaken(name: string): Promise<boolean> {
    const find = async (wanted: string): Promise<StoredObject | undefined> =>
      (await this.#list(wanted).catch(failureOf("list", this.location))).find((object) => object.name === wanted);
    const last = this.#lastPut;
    const current = last && (await find(last.name));
    if (current?.version && current.version !== last?.version)
      throw new SecondWriterError(`${this.location}/${current.name}`);
    return (await find(name)) !== undefined;
  }

  /** The first object is sent twice, which only a server that ignores the condition accepts. */
  async #put(url: string, body: Buffer): Promise<string | undefined> {
    const traits = this.#traits;
    const send = (isConditional: boolean): Promise<string | undefined> =>
      putObject(url, body, { isConditional, encryption: this.#options.encryption });
    if (traits.conditions !== undefined) return await send(traits.conditions !== "refused");
    const conclude = (conditions: NonNullable<BucketTraits["conditions"]>): void => {
      if (traits.conditions === undefined && conditions !== "honored") this.#options.onWarning?.(UNCONDITIONAL);
      traits.conditions = conditions;
    };
    try {
      const first = await send(true);
      const second = first === undefined ? undefined : await send(true);
      conclude(second === undefined ? "honored" : "ignored");
      return second ?? first;
    } catch (error) {
      if (!(error instanceof FetchError) || error.status !== NOT_IMPLEMENTED) throw error;
      const version = await send(false);
      conclude("refused");
      return version;
    }
  }
}
