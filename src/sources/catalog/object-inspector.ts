/** Describes the objects of a node's source, on the inspector thread. An object is sampled once per version. */

import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { digestOf } from "../../base/digest.js";
import { FormatError } from "../../engine/front/formats.js";
import { compilePermitted } from "../../job/source-rights.js";
import { samplePagesOf } from "../../job/vertex-key.js";
import type { Locator } from "../../ports/executor.js";
import type { DescribeRequest, FileDescription } from "../../ports/source-catalog.js";
import { memberLocator, type OpenArchive, openArchive } from "../archives/open-archive.js";
import type { OpenArchives } from "../archives/open-archives.js";
import { InputError } from "../model/input-error.js";
import { isS3Url, type ListedObject, type RemoteObject, splitS3Url } from "../model/object-url.js";
import type { InputFile } from "../model/source.js";
import { unreadableFile } from "../model/unreadable-file.js";
import { FetchError } from "../objects/fetch-error.js";
import { listBucket, listUrl } from "../objects/list-objects.js";
import { ObjectReader } from "../objects/object-reader.js";
import type { OpenFile } from "../reading/encodings.js";
import { SAMPLE_BYTES } from "../reading/sample.js";
import { describeEach, describeObject, exampleFinder, noteOnCopies } from "../sampling/describe-objects.js";
import { formatThroughout } from "../sampling/find-directives.js";
import { sampledDescription } from "../sampling/job-description.js";
import { KEY_SAMPLE_BYTES, sampleKeys } from "../sampling/sample-keys.js";
import { MIN_REMOTE_SEEK_BYTES, seekTime } from "../sampling/seek-time.js";
import { generationOf, ObjectLocation } from "./object-location.js";

export interface ObjectRequest extends Omit<DescribeRequest, "source" | "submitter"> {
  readonly location: string;
  /** The globs of the objects that the submitter may read. Undefined for all objects. */
  readonly permitted?: readonly string[] | undefined;
  readonly wallMs: number;
}

export interface ObjectMemberRequest {
  readonly archive: RemoteObject;
  readonly member: string;
  readonly wallMs: number;
}

type NamedObject = ListedObject & { readonly path: string };
type Descriptions = readonly FileDescription[];

export class ObjectInspector {
  readonly #archives: OpenArchives;
  /** Concurrent requests share the downloads. */
  readonly #cache = new Cache<string, Promise<Descriptions>>({
    ...CACHES.objectDescriptions,
    bytesOf: (_, key) => 1024 + key.length,
  });

  constructor(archives: OpenArchives) {
    this.#archives = archives;
  }

  async describe(request: ObjectRequest): Promise<Descriptions> {
    const { glob, detail, extent = {} } = request;
    const location = new ObjectLocation(request.location);
    const { bucket, key } = splitS3Url(location.root);
    const { matches: isPermitted } = compilePermitted(request.permitted);
    try {
      const listing = await (isS3Url(location.root)
        ? listBucket(bucket, key, glob, extent, isPermitted)
        : listUrl(location.root, {}));
      const objects = location.select(listing.objects, glob).filter(({ path }) => isPermitted(path));
      const exampleOf = exampleFinder<NamedObject>();
      const found = await describeEach(objects, async (object) => {
        if (location.urlOf(object.path) === undefined)
          return [unreadableFile(object.path, 'has "." or ".." in its key')];
        const example = detail === "names" ? exampleOf(object) : object;
        const described = await this.#cached(example, request, objects.length);
        if (detail === "sizes")
          return described.map((file) => (file instanceof InputError ? file : { ...file, leafDigests: [] }));
        if (example === object) return described;
        const { path, size, mtimeMs } = object;
        return described
          .slice(0, 1)
          .map((file) => ({ ...withoutTimes(file), path, size, scanSize: size, sealedSize: 0, mtimeMs }));
      });
      const notes = [listing.note, noteOnCopies(objects.map(({ path }) => path))].filter((note) => note !== undefined);
      const skipped = notes.length === 0 ? [] : [new InputError("skipped", "", notes.join(" "))];
      return [...found.flat(), ...skipped].map((file) => (file instanceof InputError ? problemOf(file) : file));
    } catch (error) {
      if (error instanceof FormatError) return [{ ...unreadableFile(glob, error.message), hasFormatError: true }];
      if (error instanceof FetchError) return [unreadableFile(glob, error.message)];
      throw error;
    }
  }

  /** Locates a member of an archive, which is downloaded unless this node has it. */
  async openMember({
    archive,
    member,
    wallMs,
  }: ObjectMemberRequest): Promise<Locator | "input-changed" | "not-holder"> {
    const reader = new ObjectReader(archive);
    try {
      const open = await this.#openArchive(archive, { path: member, size: archive.size, read: reader.read }, wallMs);
      const found = open.members.find(({ name }) => name === member);
      return found === undefined ? "input-changed" : memberLocator(open, found);
    } catch (error) {
      const isGone = error instanceof FetchError && (error.fault === "missing" || error.fault === "changed");
      return isGone ? "input-changed" : "not-holder";
    } finally {
      reader.close();
    }
  }

  #openArchive({ url, version }: Omit<ListedObject, "mtimeMs">, file: OpenFile, wallMs: number): Promise<OpenArchive> {
    return this.#archives.keep(`${url}\0${version}`, wallMs, (directory) => openArchive(file, directory));
  }

  /** `count` objects share the sample of keys. */
  #cached(object: NamedObject, request: ObjectRequest, count: number): Promise<Descriptions> {
    const keySampleBytes = request.samplesKeys === true ? KEY_SAMPLE_BYTES / count : 0;
    const seekMs = object.size < MIN_REMOTE_SEEK_BYTES ? undefined : request.seekMs;
    const seek = seekMs === undefined ? [] : [seekMs, request.bisects];
    const key = [object.url, object.version, request.format, keySampleBytes > SAMPLE_BYTES, ...seek].join("\0");
    const described = this.#cache.get(key) ?? this.#describe(object, request, seekMs, keySampleBytes);
    this.#cache.set(key, described);
    described.catch(() => this.#cache.delete(key));
    return described;
  }

  async #describe(
    object: NamedObject,
    { format, bisects = false, wallMs }: ObjectRequest,
    seekMs: number | undefined,
    keySampleBytes: number,
  ): Promise<Descriptions> {
    const open = (file: OpenFile): Promise<OpenArchive> => this.#openArchive(object, file, wallMs);
    const logs = await describeObject(object, object.path, { format, openArchive: open });
    return logs.map((log) =>
      log instanceof InputError
        ? problemOf(log)
        : {
            ...descriptionOf(log, object, keySampleBytes / logs.length),
            ...(seekMs !== undefined && log.path === object.path && seekTime(log, seekMs, bisects)),
          },
    );
  }
}

/** The ETag replaces the page digests, so that a cached result is found without reading the object. */
function descriptionOf(log: InputFile, object: NamedObject, keySampleBytes: number): FileDescription {
  const { path, size: scanSize = 0, encoding } = log;
  const sampled = keySampleBytes > 0 ? sampleKeys(log, log.format, keySampleBytes) : log;
  const digest = digestOf(`${path}\0${object.version}`);
  const holeSize = log.locator.object && log.locator.within?.start;
  return {
    ...sampledDescription({ ...log, ...sampled }),
    format: encoding === undefined ? formatThroughout(log, sampled.format) : sampled.format,
    size: scanSize + (holeSize ?? 0),
    ...(holeSize !== undefined && { holeSize }),
    sealedSize: encoding === undefined ? scanSize : 0,
    leafDigests: samplePagesOf(scanSize).map(() => digest),
    generation: generationOf(object),
  };
}

function problemOf({ path, code, message, cause }: InputError): FileDescription {
  const problem = cause instanceof FetchError ? cause.message : message;
  return { ...unreadableFile(path, problem), ...(code === "skipped" && { note: message }) };
}

/** The times of an example say nothing about the other objects. */
function withoutTimes(file: FileDescription | InputError): FileDescription | InputError {
  if (file instanceof InputError) return file;
  const { firstMs: _, ...others } = file;
  return others;
}
