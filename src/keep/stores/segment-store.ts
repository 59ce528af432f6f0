/** Where segments are: a directory, or a prefix in a bucket. */

import type { DiskSpace } from "../../base/disk-space.js";
import { messageOf } from "../../base/message-of.js";
import { orElse } from "../../base/or-else.js";
import type { Locator } from "../../ports/executor.js";

export interface StoredObject {
  /** Relative to the store, with slashes. */
  readonly name: string;
  /** The size of the content. */
  readonly bytes: number;
  /** The ETag in a bucket. Empty in a directory. */
  readonly version: string;
  /** Set if it must be restored from an archive storage class before it can be read. `storedMs` is the Unix time of its upload. */
  readonly archived?: { readonly storedMs: number };
}

/** Another process writes under this node's name. */
export class SecondWriterError extends Error {
  override readonly name = "SecondWriterError";

  constructor(location: string) {
    super(
      `${location} was written by another node with the same name. Give each node its own --name, and each cluster its own --keep-in`,
    );
  }
}

/** Objects are immutable. Every method throws if the storage fails. */
export interface SegmentStore {
  /** The path or URL, for messages. */
  readonly location: string;
  /** Returns the store for a subdirectory, which need not exist. */
  below(name: string): SegmentStore;
  /** Returns the names of the subdirectories. */
  directories(): Promise<readonly string[]>;
  /** Returns all objects, at any depth. */
  list(): Promise<readonly StoredObject[]>;
  /** Returns the bytes from `start` up to `end`. They are fewer if the object is damaged. */
  read(object: StoredObject, start: number, end: number): Promise<Buffer>;
  /** Creates an object atomically and durably, unless the name is taken. */
  put(name: string, content: Iterable<Uint8Array> | AsyncIterable<Uint8Array>): Promise<StoredObject | "exists">;
  /** Succeeds if there is no such object. */
  delete(name: string): Promise<void>;
  /** Returns where scan threads read the object. */
  locate(object: StoredObject): Locator;
  /** Returns why the store is unavailable, or undefined if it responds to a request for the object. Absent for a directory. */
  checkOutage?(object: StoredObject): Promise<string | undefined>;
  /** Absent for a bucket. */
  diskSpace?(): Promise<DiskSpace>;
}

/** Returns the name of a node's directory. A node's name can be any text. */
export const nodeDirectory = (node: string): string => encodeURIComponent(node).replace(/^\./, "%2E");

/** Returns undefined if the name is not from {@link nodeDirectory}. */
export function nodeOfDirectory(name: string): string | undefined {
  const node = orElse(() => decodeURIComponent(name), undefined);
  return node !== undefined && nodeDirectory(node) === name ? node : undefined;
}

/** Returns a rejection handler that names the action, such as `read from`, and the store. */
export const failureOf =
  (action: string, location: string) =>
  (cause: unknown): never => {
    throw new Error(`cannot ${action} ${location}: ${messageOf(cause)}`, { cause });
  };
