/** Creates and deletes objects in a bucket. Both functions retry, and throw a {@link FetchError}. */

import { createHash } from "node:crypto";
import { splitS3Url } from "../model/object-url.js";
import { FetchError } from "./fetch-error.js";
import { probeObject, quotedEtag } from "./fetch-object.js";
import { readBody } from "./http-get.js";
import { withRetries } from "./retries.js";
import { s3Get } from "./s3-get.js";

const PRECONDITION_FAILED = 412;
/** Another conditional request for the key is under way. */
const CONFLICT = 409;

/** Server-side encryption, as in the headers of S3's PutObject. */
export interface ServerEncryption {
  /** `AES256`, `aws:kms` or `aws:kms:dsse`. */
  readonly algorithm: string;
  readonly keyId?: string | undefined;
}

export interface PutOptions {
  /** Whether to send `If-None-Match: *`. */
  readonly isConditional: boolean;
  readonly encryption?: ServerEncryption | undefined;
}

/** Returns the new object's ETag, or undefined if the key is taken. An earlier attempt of this call may have taken it. */
export async function putObject(
  url: string,
  body: Uint8Array,
  { isConditional, encryption }: PutOptions,
): Promise<string | undefined> {
  const headers = {
    ...(isConditional && { "if-none-match": "*" }),
    ...(encryption && { "x-amz-server-side-encryption": encryption.algorithm }),
    ...(encryption?.keyId && { "x-amz-server-side-encryption-aws-kms-key-id": encryption.keyId }),
    "content-type": "application/zstd",
    "content-length": String(body.length),
    // A bucket with Object Lock requires it.
    "content-md5": createHash("md5").update(body).digest("base64"),
    "x-amz-content-sha256": createHash("sha256").update(body).digest("hex"),
  };
  const etag = await withRetries(url, async () => {
    try {
      const response = await s3Get({ ...splitS3Url(url), headers, write: { method: "PUT", body } });
      await readBody(response, () => undefined);
      return response.headers.etag ?? "";
    } catch (error) {
      if (!(error instanceof FetchError)) throw error;
      if (error.status === PRECONDITION_FAILED) return undefined;
      throw error.status === CONFLICT ? new FetchError("transient", error.message) : error;
    }
  });
  if (etag === undefined) return undefined;
  return etag === "" ? ((await probeObject(url)).version ?? "") : quotedEtag(etag);
}

/** Succeeds if there is no such object. A versioned bucket keeps the object, and only marks it as deleted. */
export const deleteObject = (url: string): Promise<"deleted" | "marked"> =>
  withRetries(url, async () => {
    try {
      const response = await s3Get({ ...splitS3Url(url), write: { method: "DELETE" } });
      await readBody(response, () => undefined);
      return response.headers["x-amz-delete-marker"] === "true" ? "marked" : "deleted";
    } catch (error) {
      if (!(error instanceof FetchError) || error.fault !== "missing") throw error;
      return "deleted";
    }
  });
