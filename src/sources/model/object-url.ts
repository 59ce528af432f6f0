/** The names of objects: `s3://bucket/key`, whose key is not percent-encoded, and `http(s)://…`. */

import { digestOf } from "../../base/digest.js";

/** One version of an object. */
export interface RemoteObject {
  /** May contain secrets. See {@link displayName}. */
  readonly url: string;
  readonly size: number;
  /** The ETag, or the modification time from an HTTP server without ETags. Every response must have the same. */
  readonly version: string;
}

/** An object, as a listing shows it. Without a `version`, it can only be downloaded in one request. */
export interface ListedObject extends Omit<RemoteObject, "version"> {
  readonly version: string | undefined;
  readonly mtimeMs: number;
  /** Set if the server is known to send the whole object instead of a range. */
  readonly ignoresRanges?: boolean;
}

export const URL_SCHEME = /^(?:s3|https?):\/\//i;

export const isUrl = (name: string): boolean => URL_SCHEME.test(name);

export const isS3Url = (name: string): boolean => /^s3:\/\//i.test(name);

export function splitS3Url(url: string): { readonly bucket: string; readonly key: string } {
  const [, bucket = "", key = ""] = /^s3:\/\/([^/]*)\/?(.*)$/is.exec(url) ?? [];
  return { bucket, key };
}

const REDACTED_QUERY = /^redacted-\w{8}$/;

/**
 * Returns an input without the user, password and query of a URL, which may be secrets. A digest replaces the query, so that
 * URLs that differ only there keep different names. Other inputs are returned unchanged.
 */
export function displayName(input: string): string {
  if (!isUrl(input)) return input;
  // An AWS secret key may contain slashes, and a bucket name never contains a colon.
  if (isS3Url(input)) return input.replace(/^(s3:\/\/)(?:[^/]*:.*|[^/]*)@/is, "$1");
  const [, address = "", query] = /^([^?]*)(?:\?(.*))?$/s.exec(input) ?? [];
  const name = address.replace(URL.canParse(input) ? /\/\/[^/]*@/ : /\/\/.*@/s, "//");
  if (query === undefined) return name;
  return `${name}?${REDACTED_QUERY.test(query) ? query : `redacted-${digestOf(query).slice(0, 8)}`}`;
}

/** Returns why a URL cannot be used, as the end of a sentence that starts with its name. */
export function problemWithUrl(url: string): string | undefined {
  if (!isS3Url(url)) {
    if (!URL.canParse(url)) return "is not a valid URL";
    return REDACTED_QUERY.test(new URL(url).search.slice(1)) ? "has a redacted query; pass the full URL" : undefined;
  }
  if (displayName(url) !== url) return "must not contain credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";
  return /^\w[\w.-]+$/.test(splitS3Url(url).bucket) ? undefined : "needs a bucket name, as in s3://BUCKET/PREFIX";
}
