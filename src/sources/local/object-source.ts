/** `s3://` and `http(s)://` inputs of a local query. */

import { tmpdir } from "node:os";
import { compileGlob } from "../../base/glob.js";
import type { Extent } from "../../job/extent.js";
import { openArchive } from "../archives/open-archive.js";
import { type Confinement, confinement, forbiddenInput } from "../model/confinement.js";
import { InputError } from "../model/input-error.js";
import { displayName, isS3Url, isUrl, type ListedObject, problemWithUrl } from "../model/object-url.js";
import type { InputFile, Listing, Source } from "../model/source.js";
import { prepareDownloads } from "../objects/download.js";
import { namingObject } from "../objects/fetch-error.js";
import { listUrl, type ObjectListing } from "../objects/list-objects.js";
import { objectLocator } from "../reading/open-reader.js";
import { describeEach, describeObject, exampleFinder, noteOnCopies } from "../sampling/describe-objects.js";
import { Spool } from "../sampling/spool.js";
import { holdTemporaryFiles, type SamplingOptions } from "./file-source.js";

export interface ObjectSourceOptions extends Pick<SamplingOptions, "format" | "findsDoubts"> {
  readonly extent?: Extent | undefined;
  /** Samples only a few objects, and assumes that the others have the same format. */
  readonly estimates?: boolean | undefined;
}

/** `path` is the name in `_file` and in messages. */
type NamedObject = ListedObject & { readonly path: string };
type Logs = readonly (InputFile | InputError)[];

export class ObjectSource implements Source<InputFile> {
  readonly #options: ObjectSourceOptions;
  /** By pattern. Discovery lists again to detect rotation, which objects do not have. */
  readonly #listings = new Map<string, Listing>();
  /** By path. */
  readonly #objects = new Map<string, NamedObject>();
  #described: Promise<ReadonlyMap<string, Logs>> | undefined;

  constructor(options: ObjectSourceOptions) {
    this.#options = options;
  }

  async list(pattern: string): Promise<Listing> {
    const known = this.#listings.get(pattern);
    if (known !== undefined) return known;
    const [limits, name, { extent = {} }] = [confinement(), displayName(pattern), this.#options];
    const { objects, note } = await (limits ? listWithin(limits, name, extent) : listPattern(pattern, extent));
    if (objects.length === 0) throw InputError.about("no-match", name, "matches no object.");
    const named = objects.map((object) => ({ ...object, path: displayName(object.url) }));
    for (const object of named) this.#objects.set(object.path, object);
    const paths = named.map(({ path }) => path);
    const listing = {
      files: new Map(paths.map((path) => [path, undefined])),
      problems: [note, noteOnCopies(paths)].flatMap((text) => (text ? new InputError("skipped", name, text) : [])),
      isCurrent: () => true,
    };
    this.#listings.set(pattern, listing);
    return listing;
  }

  /** The first call describes all objects, because the requests must overlap. */
  async describe(path: string): Promise<Logs> {
    this.#described ??= this.#describeAll([...this.#objects.values()]);
    return (await this.#described).get(path) ?? [];
  }

  open(): undefined {
    return undefined;
  }

  async #describeAll(objects: readonly NamedObject[]): Promise<ReadonlyMap<string, Logs>> {
    const { format, findsDoubts = true, estimates = false } = this.#options;
    holdTemporaryFiles();
    const spool = new Spool();
    const describe = (object: NamedObject): Promise<Logs> =>
      describeObject(object, object.path, {
        format,
        findsDoubts,
        spool,
        openArchive: (file) => openArchive(file, tmpdir()),
      });
    const results = await describeEach(objects, estimates ? estimating(describe) : describe);
    spool.finish();
    return new Map(objects.map(({ path }, index) => [path, results[index] ?? []]));
  }
}

function estimating(describe: (object: NamedObject) => Promise<Logs>): typeof describe {
  const exampleOf = exampleFinder<NamedObject>();
  const samples = new Map<NamedObject, Promise<Logs>>();
  return async (object) => {
    const example = exampleOf(object);
    const logs = samples.get(example) ?? describe(example);
    samples.set(example, logs);
    const { path, url, size, version, mtimeMs } = object;
    if (version === undefined) return example === object ? await logs : await describe(object);
    const own = { path, size, mtimeMs, locator: objectLocator({ url, size, version }) };
    return (await logs).slice(0, 1).map((log) => (log instanceof InputError ? log : { ...log, ...own }));
  };
}

async function listPattern(url: string, extent: Extent): Promise<ObjectListing> {
  const [name, problem] = [displayName(url), problemWithUrl(url)];
  if (problem !== undefined) throw InputError.about("none", name, `${problem}.`);
  prepareDownloads();
  return await listUrl(url, extent).catch((error: unknown) => {
    throw namingObject(error, name);
  });
}

/** Selects from the objects of the permitted URLs by name. The name never becomes part of a request. */
async function listWithin(limits: Confinement, name: string, extent: Extent): Promise<ObjectListing> {
  const permitted = limits.files.filter(isUrl);
  const given = permitted.find((url) => displayName(url) === name);
  if (given !== undefined) return await listPattern(given, extent);
  const globs = [name, `${name.replace(/\/$/, "")}/**`].map(compileGlob);
  const buckets = isS3Url(name) ? permitted.filter(isS3Url) : [];
  const listings = await Promise.all(buckets.map((url) => listPattern(url, extent)));
  const all = listings.flatMap(({ objects }) => objects);
  const exact = all.filter(({ url }) => url === name);
  const objects = exact.length > 0 ? exact : all.filter(({ url }) => globs.some(({ matches }) => matches(url)));
  if (objects.length === 0) throw forbiddenInput(name, limits);
  const note = listings.flatMap((listing) => listing.note ?? []).join(" ");
  return { objects, note };
}
