/** Segments under a prefix in S3, or in a compatible store that honors `If-None-Match`. */

import { messageOf } from "../../base/message-of.js";
import type { Locator } from "../../ports/executor.js";
import { fetchRange } from "../../sources/objects/fetch-object.js";
import { listBucket, listDirectories } from "../../sources/objects/list-objects.js";
import { splitS3Url } from "../../sources/objects/object-url.js";
import { deleteObject, putNewObject } from "../../sources/objects/put-object.js";
import { objectLocator } from "../../sources/reading/open-reader.js";
import type { SegmentStore, StoredObject } from "./segment-store.js";

export class BucketStore implements SegmentStore {
  readonly location: string;

  constructor(url: string) {
    this.location = url.replace(/^s3/i, "s3").replace(/\/+$/, "");
  }

  below(name: string): SegmentStore {
    return new BucketStore(`${this.location}/${name}`);
  }

  directories(): Promise<readonly string[]> {
    const { bucket, key } = splitS3Url(`${this.location}/`);
    return listDirectories(bucket, key).catch(this.#failure("list"));
  }

  async list(): Promise<readonly StoredObject[]> {
    const { bucket, key } = splitS3Url(`${this.location}/`);
    const { objects } = await listBucket(bucket, key, "**", {}).catch(this.#failure("list"));
    return objects.map(({ url, size, version = "" }) => ({
      name: url.slice(this.location.length + 1),
      bytes: size,
      version,
    }));
  }

  read({ name, bytes, version }: StoredObject, start: number, end: number): Promise<Buffer> {
    const object = { url: `${this.location}/${name}`, size: bytes, version };
    return fetchRange(object, Math.min(start, bytes), Math.min(end, bytes)).catch(this.#failure("read from"));
  }

  /** The content is held in memory, because the request's signature covers it. */
  async put(name: string, content: Iterable<Uint8Array> | AsyncIterable<Uint8Array>): Promise<StoredObject | "exists"> {
    const parts: Uint8Array[] = [];
    for await (const part of content) parts.push(part);
    const body = Buffer.concat(parts.splice(0));
    const version = await putNewObject(`${this.location}/${name}`, body).catch(this.#failure("write to"));
    return version === undefined ? "exists" : { name, bytes: body.length, version };
  }

  delete(name: string): Promise<void> {
    return deleteObject(`${this.location}/${name}`).catch(this.#failure("delete from"));
  }

  locate({ name, bytes, version }: StoredObject): Locator {
    return objectLocator({ url: `${this.location}/${name}`, size: bytes, version });
  }

  freeShare(): Promise<number> {
    return Promise.resolve(1);
  }

  #failure(action: string): (cause: unknown) => never {
    return (cause) => {
      throw new Error(`cannot ${action} ${this.location}: ${messageOf(cause)}`, { cause });
    };
  }
}
