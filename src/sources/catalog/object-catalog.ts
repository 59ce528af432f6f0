/** Serves an S3 prefix or an HTTP URL. A manifest has the version of each object, so opening one needs no request. */

import type { CacheSizes } from "../../base/cache.js";
import { isEncoding, type ManifestFile } from "../../job/manifest.js";
import { permittedGlobs } from "../../job/source-rights.js";
import type { Log } from "../../ports/log.js";
import type { DescribeRequest, Listing, OpenOutcome, SourceCatalog } from "../../ports/source-catalog.js";
import { displayName, isS3Url, problemWithUrl } from "../model/object-url.js";
import { unreadableFile } from "../model/unreadable-file.js";
import { objectLocator } from "../reading/open-reader.js";
import { FileInspector } from "./file-inspector.js";
import { ObjectLocation, parseGeneration } from "./object-location.js";

/** Returns why a URL cannot be a source, as the end of a sentence that starts with the source's name. */
export function problemWithObjects(url: string, isShared: boolean): string | undefined {
  if (isS3Url(url) && !isShared) return "is a bucket, which each node would count again; use --shared-logs";
  const problem =
    problemWithUrl(url) ??
    (isS3Url(url)
      ? /[*?{]/.test(url) && "has a wildcard; declare a prefix, and put the glob in the query"
      : new URL(url).pathname.endsWith("/") && "is not a file; HTTP directories cannot be listed");
  return problem === false ? undefined : `is ${displayName(url)}, which ${problem}`;
}

export class ObjectCatalog implements SourceCatalog {
  readonly #location: ObjectLocation;
  readonly #wallMs: () => number;
  /** A thread of its own, so that a slow server does not delay the other sources. */
  readonly #inspector: FileInspector;

  constructor(url: string, wallMs: () => number, dataDir: string, log?: Log) {
    this.#location = new ObjectLocation(url);
    this.#wallMs = wallMs;
    this.#inspector = new FileInspector(dataDir, log);
  }

  describe({ source, submitter, ...rest }: DescribeRequest, done: (listing: Listing) => void): void {
    const permitted = permittedGlobs(submitter?.sources, source);
    const request = { ...rest, permitted, location: this.#location.root, wallMs: this.#wallMs() };
    void this.#inspector.call("describeObjects", request).then((files) => {
      const crash = "sampling an object crashed; narrow the glob to find the object";
      done({ files: files instanceof Error ? [unreadableFile(rest.glob, crash)] : files });
    });
  }

  open(
    { path, generation, encoding, holeSize }: ManifestFile,
    done: (outcome: OpenOutcome) => void,
    isCheck = false,
  ): void {
    const pinned = parseGeneration(generation);
    const url = pinned && this.#location.urlOf(path.slice(0, pinned.pathLength));
    if (pinned === undefined || url === undefined || (encoding !== undefined && !isEncoding(encoding))) {
      done("not-holder");
      return;
    }
    const { size, version, pathLength } = pinned;
    const object = { url, size, version };
    // A cached result must not cause the download of an archive.
    if (pathLength === path.length || isCheck) {
      const within = holeSize === undefined ? undefined : { start: holeSize, end: size };
      done({ locator: { ...objectLocator(object), ...(within && { within }) }, ...(encoding && { encoding }) });
      return;
    }
    const request = { archive: object, member: path.slice(pathLength + 1), wallMs: this.#wallMs() };
    void this.#inspector.call("objectMember", request).then((found) => {
      if (found instanceof Error) done("not-holder");
      else done(typeof found === "string" ? found : { locator: found, ...(encoding && { encoding }) });
    });
  }

  cacheSizes(): Promise<CacheSizes> {
    return this.#inspector.cacheSizes();
  }

  close(): Promise<void> {
    return this.#inspector.close();
  }
}
