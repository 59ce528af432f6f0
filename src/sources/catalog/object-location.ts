/** Maps the paths of a node's source to URLs. Nothing else on a node builds the URL of an object. */

import { isContainerMetadata } from "../../base/container-metadata.js";
import { compileGlob } from "../../base/glob.js";
import { isS3Url, type ListedObject, splitS3Url } from "../model/object-url.js";

export class ObjectLocation {
  /** An S3 prefix that ends in a slash, or the URL of the source's only file. */
  readonly root: string;
  /** The path of that file. */
  readonly #only: string | undefined;

  /** `location` is a valid URL. */
  constructor(location: string) {
    this.root = isS3Url(location) && !location.endsWith("/") ? `${location}/` : location;
    this.#only = isS3Url(location) ? undefined : (new URL(location).pathname.split("/").at(-1) ?? "");
  }

  /** Returns undefined for a path outside the source. A server or proxy may resolve `..`, although S3 does not. */
  urlOf(path: string): string | undefined {
    if (this.#only !== undefined) return path === this.#only ? this.root : undefined;
    return path === "" || /(?:^|[/\\])\.\.?(?:[/\\]|$)/.test(path) ? undefined : this.root + path;
  }

  /** Adds the paths to the objects that were listed for `glob`. */
  select(objects: readonly ListedObject[], glob: string): readonly (ListedObject & { readonly path: string })[] {
    const only = this.#only;
    if (only !== undefined)
      return compileGlob(glob).matches(only) ? objects.map((one) => ({ ...one, path: only })) : [];
    const { length } = splitS3Url(this.root).key;
    const logs = objects.filter(({ url }) => !isContainerMetadata(url));
    return logs.map((object) => ({ ...object, path: splitS3Url(object.url).key.slice(length) }));
  }
}

/** What any node needs to request a file's object. For a member of an archive, that is the archive. */
interface ObjectGeneration {
  readonly size: number;
  /** The length of the object's path, with which the file's path starts. */
  readonly pathLength: number;
  readonly version: string;
}

/** Returns `ManifestFile.generation`. */
export const generationOf = ({ path, size, version }: ListedObject & { readonly path: string }): string =>
  `object ${size} ${path.length} ${version}`;

/** Returns undefined if a directory's holder described the file. */
export function parseGeneration(generation = ""): ObjectGeneration | undefined {
  const [, size, pathLength, version] = /^object (\d+) (\d+) ([ -~]+)$/.exec(generation) ?? [];
  return version === undefined ? undefined : { size: Number(size), pathLength: Number(pathLength), version };
}
