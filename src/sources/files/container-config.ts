/** Reads a container's name, image and labels from the file beside its log. The rest, such as its environment, never leaves this module. */

import { constants, fstatSync, lstatSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { Cache } from "../../base/cache.js";
import { CACHES } from "../../base/cache-limits.js";
import { orElse } from "../../base/or-else.js";
import { isMaskable } from "../../engine/front/masking.js";
import { containerIdOf, UNKNOWN_CONTAINER } from "../../job/containers.js";
import type { PodMetadata } from "../../job/pods.js";
import { withFile } from "../../runtime/with-file.js";

const MAX_CONFIG_BYTES = 4 * 2 ** 20;
/** Every listing of a file repeats its labels. Beyond this many characters, the longest ones are omitted. */
const MAX_LABELS_LENGTH = 16 * 1024;
/** A symlink could lead out of the source, and a FIFO would wait for a writer. */
const OPEN_FLAGS = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;

/** Compose and podman-compose put these only on containers. An image has the project and the service too, and passes them on to `docker run`. */
const CONTAINER_LABELS = [
  "com.docker.compose.config-hash",
  "com.docker.compose.container-number",
  "com.docker.compose.oneoff",
];

/** It also supplies the names while a container is being removed. */
const known = new Cache<string, { readonly version: string; readonly pod: PodMetadata }>({
  ...CACHES.containerNames,
  bytesOf: (entry, key) => key.length + JSON.stringify(entry).length,
});

/**
 * Returns undefined unless `log` is the location of a Docker log, and {@link UNKNOWN_CONTAINER} if its metadata has never been
 * readable. The result is the same object until the names change.
 */
export function readContainer(log: string): PodMetadata | undefined {
  const id = containerIdOf(log);
  if (id === undefined) return undefined;
  const path = join(dirname(log), "config.v2.json");
  const last = known.get(id + path);
  const stats = orElse(() => lstatSync(path), undefined);
  const version = `${stats?.ino} ${stats?.size} ${stats?.ctimeMs}`;
  // The error of a parser would quote the file.
  const read =
    stats === undefined || version === last?.version
      ? undefined
      : orElse(() => parseConfig(withFile(path, readConfig, OPEN_FLAGS), id), undefined);
  if (read === undefined) return last?.pod ?? UNKNOWN_CONTAINER;
  const pod = last !== undefined && isDeepStrictEqual(read, last.pod) ? last.pod : read;
  known.set(id + path, { version, pod });
  return pod;
}

function readConfig(descriptor: number): string {
  const stats = fstatSync(descriptor);
  return stats.isFile() && stats.size <= MAX_CONFIG_BYTES ? readFileSync(descriptor, "utf8") : "";
}

const textOf = (value: unknown): string => (typeof value === "string" ? value : "");

/** Throws unless the text is a JSON object. */
function parseConfig(text: string, id: string): PodMetadata | undefined {
  const { ID: ownId = id, Name: path, Config: config } = JSON.parse(text);
  const labels = labelsOf(config?.Labels ?? {});
  const ofCompose: PodMetadata["labels"] = CONTAINER_LABELS.some((label) => label in labels) ? labels : {};
  const { "com.docker.compose.project": project = "", "com.docker.compose.service": service } = ofCompose;
  // While Compose replaces a container, the name has a short ID as a prefix.
  const name = textOf(path).replace(service === undefined ? /^\// : /^\/(?:[0-9a-f]{12}_)?/, "");
  if (ownId !== id || name === "") return undefined;
  return { workload: service || name, labels, container: { name, project, image: textOf(config?.Image) } };
}

/** Proxies such as Traefik take their configuration from labels, including the hashes of passwords. */
const withoutSecret = (name: string, value: string): string =>
  /(?:basic|digest)_?auth\.|auth\.basic/i.test(name) ||
  isMaskable(`${name}=${value.slice(0, MAX_LABELS_LENGTH)}`, { layers: ["secrets"] })
    ? "***"
    : value;

function labelsOf(all: object): PodMetadata["labels"] {
  const lengthOf = ([name, value]: readonly [string, string]): number => name.length + value.length;
  const entries = Object.entries(all).map(([name, value]) => [name, withoutSecret(name, textOf(value))] as const);
  let length = 0;
  const fits = (entry: readonly [string, string]): boolean => {
    length += lengthOf(entry);
    return length <= MAX_LABELS_LENGTH;
  };
  return Object.fromEntries(entries.sort((left, right) => lengthOf(left) - lengthOf(right)).filter(fits));
}
