/** Downloads objects from S3 and HTTP servers. All functions retry, and throw a {@link FetchError}. */

import { isS3Url, type ListedObject, type RemoteObject, splitS3Url } from "../model/object-url.js";
import { FetchError } from "./fetch-error.js";
import {
  basicAuthorization,
  changedError,
  type Headers,
  httpGet,
  isSuccess,
  type Response,
  readBody,
  readFailure,
  statusError,
} from "./http-get.js";
import { withRetries } from "./retries.js";
import { s3Get } from "./s3-get.js";

const MAX_REDIRECTS = 5;
const REDIRECTS = [301, 302, 303, 307, 308];
/** Bodies with these values of `Content-Encoding` are recognized by their first bytes, like files. */
const READABLE_ENCODINGS = /^(?:(?:identity|(?:x-)?gzip|zstd|aws-chunked|utf-?8)?(?:, *|$))+$/i;

/** Returns the size and version of an object. Does not use HEAD, which a presigned URL does not permit. */
export const probeObject = (url: string): Promise<ListedObject & { readonly isHtml: boolean }> =>
  withRetries(url, async () => {
    // No range of an empty object is valid.
    const response = await get(url, { range: "bytes=0-0" }).catch((error: unknown) => {
      if (error instanceof FetchError && error.status === 416) return get(url, {});
      throw error;
    });
    const size = contentRangeOf(response)?.size ?? Number(response.headers["content-length"] ?? Number.NaN);
    if (response.statusCode === 206) await readBody(response, () => undefined);
    else response.destroy();
    const mtimeMs = Date.parse(response.headers["last-modified"] ?? "") || Date.now();
    const isHtml = /^text\/html\b/i.test(response.headers["content-type"] ?? "");
    const version = Number.isNaN(size) ? undefined : versionOf(response);
    return { url, size: size || 0, version, mtimeMs, isHtml, ignoresRanges: response.statusCode !== 206 && size > 0 };
  });

interface RangeOptions {
  readonly signal?: AbortSignal | undefined;
  readonly buffer?: ArrayBuffer | undefined;
  /** Called whenever bytes arrive. */
  readonly onProgress?: () => void;
}

/** Returns the bytes from `start` up to `end`, in `buffer` or in a new buffer. Fails if the object is no longer that version. */
export async function fetchRange(
  { url, size, version }: RemoteObject,
  start: number,
  end: number,
  { signal, buffer, onProgress }: RangeOptions = {},
): Promise<Buffer> {
  const bytes = buffer === undefined ? Buffer.allocUnsafeSlow(end - start) : Buffer.from(buffer, 0, end - start);
  if (start === end) return bytes;
  const isWhole = end - start === size;
  const headers = {
    ...(!isWhole && { range: `bytes=${start}-${end - 1}` }),
    // Weak ETags and dates never match.
    ...(version.startsWith('"') && { "if-match": version }),
  };
  await withRetries(url, async () => {
    const response = await get(url, headers, signal, size).catch((error: unknown) => {
      if (!(error instanceof FetchError)) throw error;
      if (error.status === 416) throw changedError();
      throw error.fault === "missing" ? new FetchError("missing", "it was deleted while it was being read") : error;
    });
    const range = contentRangeOf(response);
    const fail = (error: FetchError): never => {
      response.destroy();
      throw error;
    };
    // Some servers ignore If-Match.
    if (versionOf(response) !== version || (range?.size ?? size) !== size) fail(changedError());
    if (range === undefined ? !isWhole : range.start !== start || range.end !== end) {
      fail(new FetchError("no-ranges", "the server does not support range requests"));
    }
    let filled = 0;
    await readBody(response, (part) => {
      if (filled + part.length > bytes.length) throw changedError();
      filled += part.copy(bytes, filled);
      onProgress?.();
    });
    if (filled < bytes.length) throw new FetchError("transient", "the response ended early");
  });
  return bytes;
}

/** Downloads whichever version is current, in one request. A retry starts again at offset 0. Returns the size. */
export const fetchWhole = (url: string, write: (part: Buffer, offset: number) => void): Promise<number> =>
  withRetries(url, async () => {
    let offset = 0;
    await readBody(await get(url, {}), (part) => {
      write(part, offset);
      offset += part.length;
    });
    return offset;
  });

/** Some servers omit the quotes of an ETag, in responses or in listings. */
export const quotedEtag = (etag: string): string => (etag.endsWith('"') ? etag : `"${etag}"`);

const versionOf = ({ headers }: Response): string | undefined =>
  headers.etag ? quotedEtag(headers.etag) : headers["last-modified"];

/** `size` is NaN if the server does not state it. */
function contentRangeOf({ headers }: Response): Readonly<Record<"start" | "end" | "size", number>> | undefined {
  const [, first, last, size] = /^bytes (\d+)-(\d+)\/(\d+|\*)$/.exec(headers["content-range"] ?? "") ?? [];
  return first === undefined ? undefined : { start: Number(first), end: Number(last) + 1, size: Number(size) };
}

/**
 * Requests the bytes as they are stored, whose number is `size`. Cloud Storage and R2 decompress a gzip object unless the
 * request accepts gzip, and then other servers compress a plain one.
 */
async function getStored(url: string, headers: Headers, signal?: AbortSignal, size?: number): Promise<Response> {
  const accepting = (encoding: string): Promise<Response> =>
    s3Get({ ...splitS3Url(url), headers, unsignedHeaders: { "accept-encoding": encoding }, signal });
  const response = await accepting("gzip");
  const length = contentRangeOf(response)?.size ?? Number(response.headers["content-length"]);
  const isStored = size === undefined ? response.statusCode === 206 : length === size;
  if (isStored || response.headers["content-encoding"] !== "gzip") return response;
  response.destroy();
  return await accepting("identity");
}

async function get(url: string, headers: Headers, signal?: AbortSignal, size?: number): Promise<Response> {
  const response = isS3Url(url)
    ? await getStored(url, headers, signal, size)
    : await getFollowing(new URL(url), { ...headers, "accept-encoding": "identity", "user-agent": "logmr" }, signal);
  const encoding = response.headers["content-encoding"] ?? "";
  if (READABLE_ENCODINGS.test(encoding)) return response;
  response.destroy();
  throw new FetchError("refused", `its Content-Encoding is ${JSON.stringify(encoding)}, not gzip or zstd`);
}

/** Follows redirects. The URL's user and password go only to its own origin. */
async function getFollowing(first: URL, headers: Headers, signal?: AbortSignal): Promise<Response> {
  const authorization = basicAuthorization(first);
  let url = first;
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects += 1) {
    const all = authorization && url.origin === first.origin ? { ...headers, authorization } : headers;
    const response = await httpGet(url, url.pathname + url.search, all, signal);
    const { statusCode: status = 0 } = response;
    if (isSuccess(response)) return response;
    const { code } = await readFailure(response);
    const { location = "" } = response.headers;
    if (!REDIRECTS.includes(status) || location === "" || !URL.canParse(location, url.href)) {
      throw statusError(url, response, code);
    }
    const next = new URL(location, url);
    if (next.protocol !== "https:" && next.protocol !== url.protocol) {
      throw new FetchError("refused", `the server redirects from ${url.protocol} to ${next.protocol}`);
    }
    url = next;
  }
  throw new FetchError("refused", `the server redirects more than ${MAX_REDIRECTS} times`);
}
