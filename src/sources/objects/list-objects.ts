/**
 * Finds the objects that a URL names: one object, the objects under a prefix, or those that match a glob.
 *
 * Listings are flat, and `start-after` jumps past a skipped directory. Walking with a delimiter would cost a request for
 * every directory that is read.
 */

import { isUnnamedMetadata } from "../../base/container-metadata.js";
import { compileGlob, type Glob, preferExactMatch, splitGlob } from "../../base/glob.js";
import { nameList } from "../../base/name-list.js";
import type { Extent } from "../../job/extent.js";
import { displayName, isS3Url, type ListedObject, splitS3Url } from "../model/object-url.js";
import { ARCHIVE_CLASSES, ArchivedObjects } from "./archived-objects.js";
import { partitionOutside } from "./date-partitions.js";
import { FetchError } from "./fetch-error.js";
import { probeObject, quotedEtag } from "./fetch-object.js";
import { readText } from "./http-get.js";
import { withRetries } from "./retries.js";
import { s3Get } from "./s3-get.js";

export interface ObjectListing {
  readonly objects: readonly ListedObject[];
  /** Names what the listing may have omitted, such as date partitions. */
  readonly note?: string;
}

/** Each takes about a kilobyte of memory while a query is planned. */
const MAX_OBJECTS = 1_000_000;
/** A page has up to 1000 keys of up to 1024 bytes. */
const MAX_PAGE_BYTES = 16 * 1024 * 1024;
/** Sorts after every other character. */
const LAST_CHARACTER = "\u{10ffff}";
const WILDCARD = /[*?[{]/;
/** Load balancers and CloudWatch exports write these to test their permissions. */
const TEST_OBJECT = /(?:^|\/)(?:ELB\w+LogTestFile|aws-logs-write-test)$/;

/** Lists an input of a local query. Throws a {@link FetchError}. */
export async function listUrl(url: string, extent: Extent): Promise<ObjectListing> {
  if (!isS3Url(url)) return await listHttp(url);
  const { bucket, key } = splitS3Url(url);
  if (!WILDCARD.test(key)) return await listLiteral(url, extent);
  // Brackets and braces are common in keys, as in Lambda's `[$LATEST]`.
  const literal = /[*?]/.test(key)
    ? undefined
    : await listLiteral(url, extent).catch((error: unknown) => {
        const isAbsent = error instanceof FetchError && (error.fault === "missing" || error.status === 403);
        if (!isAbsent) throw error;
      });
  if (literal !== undefined && literal.objects.length > 0) return literal;
  const { directory, below } = splitGlob(key);
  return await listBucket(bucket, directory, below, extent);
}

async function listLiteral(url: string, extent: Extent): Promise<ObjectListing> {
  const { bucket, key } = splitS3Url(url);
  if (key === "" || key.endsWith("/")) return await listBucket(bucket, key, "**", extent);
  // Reading one object needs no permission to list the bucket. Some servers present a prefix as an empty object.
  const object = await probeObject(url).catch((error: unknown) => {
    if (error instanceof FetchError && error.fault !== "transient") return error;
    throw error;
  });
  if (!(object instanceof FetchError) && object.size > 0) return { objects: [object] };
  const below = await listBucket(bucket, `${key}/`, "**", extent).catch((error: unknown) => {
    const isMissing = object instanceof FetchError && object.fault === "missing";
    if (isMissing || !(error instanceof FetchError) || error.status !== 403) throw error;
  });
  if (below !== undefined && below.objects.length > 0) return below;
  if (object instanceof FetchError) {
    const advice = `No keys are under "${key}/" either. To read the keys that start with this text, append *`;
    throw object.fault === "missing" ? new FetchError("missing", `${object.message}. ${advice}`) : object;
  }
  if (below !== undefined) return { objects: [object] };
  const note = `"${url}" was read as an empty object. If it is a prefix, the credentials need s3:ListBucket.`;
  return { objects: [object], note };
}

const NAME_EACH_FILE = "HTTP servers cannot be listed, so pass the URL of each file";

async function listHttp(url: string): Promise<ObjectListing> {
  const { pathname } = new URL(url);
  const object = await probeObject(url).catch((error: unknown) => {
    const hasWildcard = /[*[]|%7B/.test(pathname);
    if (!(error instanceof FetchError) || error.status === undefined || error.fault === "transient") throw error;
    if (!hasWildcard && !pathname.endsWith("/")) throw error;
    throw new FetchError(error.fault, `${error.message}. ${NAME_EACH_FILE}`);
  });
  if (!object.isHtml) return { objects: [object] };
  if (pathname.endsWith("/")) throw new FetchError("refused", `it is a directory index. ${NAME_EACH_FILE}`);
  const note = `"${displayName(url)}" is served as HTML. It may be a directory index or a sign-in page instead of a log.`;
  return { objects: [object], note };
}

/**
 * Lists the keys under `directory`, which is empty or ends in a slash, whose rest matches `glob`. A glob that ends in a slash
 * matches everything below. Brackets are a character class only if nothing matches them as text. Other keys than those whose
 * rest `isPermitted` do not exist. Throws a {@link FetchError}.
 */
export async function listBucket(
  bucket: string,
  directory: string,
  glob: string,
  extent: Extent,
  isPermitted: (path: string) => boolean = () => true,
): Promise<ObjectListing> {
  const place = { bucket, directory, isPermitted };
  const whole = glob.endsWith("/") ? `${glob}**` : glob;
  if (whole.includes("[")) {
    const [literal = ""] = whole.split(/[*?{]/);
    const asText = await listMatches({ ...place, glob: whole.replaceAll("[", "[[]"), literal }, extent);
    if (asText.objects.length > 0) return asText;
  }
  return await listMatches({ ...place, glob: whole, literal: whole.split(WILDCARD)[0] ?? "" }, extent);
}

/** `literal` is the text with which every match of `glob` starts. */
type Selection = Readonly<Record<"bucket" | "directory" | "glob" | "literal", string>> & {
  readonly isPermitted: (path: string) => boolean;
};

async function listMatches(selection: Selection, extent: Extent): Promise<ObjectListing> {
  const { bucket, directory, glob, literal, isPermitted } = selection;
  const pattern = compileGlob(glob);
  const isFlat = !/\/|\*\*/.test(glob.slice(literal.length));
  const query = { "list-type": "2", prefix: directory + literal, ...(isFlat && { delimiter: "/" }) };
  const archived = new ArchivedObjects();
  const hasExtent = (extent.sinceMs ?? extent.untilMs) !== undefined;
  const objects = new Map<string, ListedObject>();
  const skipped = new Set<string>();
  let lastSkipped: ListedObject | undefined;
  let next: Readonly<Record<string, string>> | undefined = {};
  let jumpedPast = "";
  while (next !== undefined) {
    const { entries, token } = await fetchPage(bucket, { ...query, ...next });
    let unneeded: string | undefined;
    for (const [key, object, archiveClass] of entries) {
      const path = key.slice(directory.length);
      const partition = hasExtent ? partitionOutside(key, extent) : undefined;
      unneeded = partition;
      // A key that ends in a slash is the marker of a folder.
      if (!key.startsWith(directory) || key.endsWith("/") || !pattern.matches(path) || !isPermitted(path)) continue;
      if ((TEST_OBJECT.test(key) && path !== literal) || isUnnamedMetadata(key, glob)) continue;
      if (partition !== undefined) skipped.add(partition);
      if (archiveClass !== undefined && (await archived.isUnreadable(object, archiveClass))) {
        if (partition === undefined) archived.omit(key);
      } else if (partition === undefined) objects.set(key, object);
      else if (object.size > 0 || lastSkipped === undefined) lastSkipped = object;
    }
    if (objects.size > MAX_OBJECTS) {
      throw new FetchError("refused", `more than ${MAX_OBJECTS} objects match. Narrow the prefix, or pass --since`);
    }
    // Until one object is known, even old partitions are listed: the query needs its format.
    if (objects.size === 0 && lastSkipped === undefined) unneeded = undefined;
    const [lastKey = ""] = entries.at(-1) ?? [];
    if (unneeded !== undefined && isPermitted(lastKey.slice(directory.length))) skipped.add(unneeded);
    unneeded ??= unmatchedDirectory(directory, lastKey, pattern);
    if (token === undefined) next = undefined;
    else if (unneeded !== undefined && unneeded !== jumpedPast) next = { "start-after": unneeded + LAST_CHARACTER };
    else if (token !== next["continuation-token"]) next = { "continuation-token": token };
    else throw new FetchError("refused", "the server repeats a page of the listing");
    jumpedPast = unneeded ?? jumpedPast;
  }
  const found = preferExactMatch(glob, [...objects], ([key]) => key.slice(directory.length)).map(([, one]) => one);
  // Keep one skipped object, so that an empty result has a schema.
  const kept = lastSkipped !== undefined && found.every(({ size }) => size === 0) ? [...found, lastSkipped] : found;
  archived.requireReadable(kept.length > 0, found.length > 0);
  const notes = [archived.note, skipped.size > 0 && noteOnPartitions([...skipped])].filter(Boolean);
  return notes.length === 0 ? { objects: kept } : { objects: kept, note: notes.join(" ") };
}

function noteOnPartitions(prefixes: readonly string[]): string {
  const amount = prefixes.length === 1 ? "1 date partition" : `${prefixes.length} date partitions`;
  return `Skipped ${amount} outside the time range: ${nameList(prefixes)}.`;
}

/** Returns the outermost directory of `key` in which the glob cannot match. */
function unmatchedDirectory(directory: string, key: string, glob: Glob): string | undefined {
  for (let end = key.indexOf("/", directory.length); end >= 0; end = key.indexOf("/", end + 1)) {
    if (!glob.reachesInto(key.slice(directory.length, end))) return key.slice(0, end + 1);
  }
  return undefined;
}

/** `archiveClass` is the storage class of an object that is archived and not restored. */
type Entry = readonly [key: string, object: ListedObject, archiveClass: string | undefined];

/** Returns the names of the prefixes directly below `directory`, which is empty or ends in a slash. Throws a {@link FetchError}. */
export async function listDirectories(bucket: string, directory: string): Promise<readonly string[]> {
  const names = new Set<string>();
  for await (const { prefixes } of pagesOf(bucket, { prefix: directory, delimiter: "/" }))
    for (const prefix of prefixes) names.add(prefix.slice(directory.length, -1));
  return [...names];
}

/** Yields every object whose key starts with `prefix`, including those that must be restored first. Throws a {@link FetchError}. */
export async function* listPrefix(
  bucket: string,
  prefix: string,
): AsyncGenerator<ListedObject & { readonly isArchived: boolean }> {
  const archived = new ArchivedObjects();
  for await (const { entries } of pagesOf(bucket, { prefix })) {
    for (const [, object, archiveClass] of entries)
      yield {
        ...object,
        isArchived: archiveClass !== undefined && (await archived.isUnreadable(object, archiveClass)),
      };
  }
}

async function* pagesOf(bucket: string, query: Readonly<Record<string, string>>): AsyncGenerator<Page> {
  const tokens = new Set<string>();
  for (let next: Readonly<Record<string, string>> = {}; ; ) {
    const page = await fetchPage(bucket, { "list-type": "2", ...query, ...next });
    yield page;
    const { token } = page;
    if (token === undefined) return;
    if (tokens.has(token)) throw new FetchError("refused", "the server repeats a page of the listing");
    tokens.add(token);
    next = { "continuation-token": token };
  }
}

interface Page {
  /** The common prefixes, if the query has a delimiter. */
  readonly prefixes: readonly string[];
  /** By key, in the server's order. */
  readonly entries: readonly Entry[];
  /** Continues the listing. Undefined on the last page. */
  readonly token: string | undefined;
}

/** Calls ListObjectsV2. */
const fetchPage = (bucket: string, query: Readonly<Record<string, string>>): Promise<Page> =>
  withRetries(`s3://${bucket}`, async () => {
    const headers = { "x-amz-optional-object-attributes": "RestoreStatus" };
    const xml = await readText(await s3Get({ bucket, key: "", query, headers }), MAX_PAGE_BYTES);
    if (!xml.includes("<ListBucketResult")) {
      throw new FetchError("refused", "the response is not a bucket listing. Check AWS_ENDPOINT_URL");
    }
    if (!xml.includes("</ListBucketResult>")) throw new FetchError("transient", "the listing ended early");
    const token = textOf(xml, "IsTruncated") === "true" ? textOf(xml, "NextContinuationToken") : undefined;
    if (token === "") throw new FetchError("refused", "the server does not support ListObjectsV2");
    const entries = xml.split("<Contents>").slice(1);
    const prefixes = xml
      .split("<CommonPrefixes>")
      .slice(1)
      .map((entry) => textOf(entry, "Prefix"));
    return { entries: entries.map((entry) => entryOf(bucket, entry)), prefixes, token };
  });

function entryOf(bucket: string, xml: string): Entry {
  const [key, etag] = [textOf(xml, "Key"), textOf(xml, "ETag")];
  const [size, mtimeMs] = [Number(textOf(xml, "Size")), Date.parse(textOf(xml, "LastModified")) || 0];
  const object = { url: `s3://${bucket}/${key}`, size, mtimeMs, version: etag === "" ? undefined : quotedEtag(etag) };
  const storageClass = textOf(xml, "StorageClass");
  const isArchived = ARCHIVE_CLASSES.includes(storageClass) && textOf(xml, "RestoreExpiryDate") === "";
  return [key, object, isArchived ? storageClass : undefined];
}

const ENTITIES: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

/** Returns the text of the first element with this name, or "". A listing has neither attributes on these nor CDATA. */
function textOf(xml: string, name: string): string {
  const start = xml.indexOf(`<${name}>`);
  if (start < 0) return "";
  return xml
    .slice(start + name.length + 2, xml.indexOf("</", start))
    .replace(/&(?:#(x?[\da-f]+)|(\w+));/gi, (entity, number: string | undefined, word: string) =>
      number === undefined ? (ENTITIES[word] ?? entity) : String.fromCodePoint(Number(`0${number}`)),
    );
}
