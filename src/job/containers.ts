/**
 * Docker's containers, which use the columns of pods. The layout is that of `container/container.go` in Moby:
 *
 *     /var/lib/docker/containers/ID/ID-json.log        also with .1, .2.gz and so on
 *     /var/lib/docker/containers/ID/config.v2.json
 */

import type { FilePod, PodMetadata } from "./pods.js";
import type { Value } from "./result.js";

/** How a record's container is shown. */
export interface ContainerNames {
  readonly name: string;
  /** The project under Compose, and otherwise empty. */
  readonly project: string;
  /** The service under Compose, and otherwise the name. */
  readonly service: string;
}

/** The pod of a Docker log whose metadata cannot be read. */
export const UNKNOWN_CONTAINER: PodMetadata = {
  workload: "",
  labels: {},
  container: { name: "", project: "", image: "" },
};

/** Returns undefined unless the file is named like a log of the json-file driver. The path may start with the name of a source. */
export const containerIdOf = (path: string): string | undefined =>
  path.includes("-json.log") ? /(?:^|[/:\\])([0-9a-f]{64})-json\.log[^/\\]*$/.exec(path)?.[1] : undefined;

export const containerOf = (pod: FilePod | undefined): PodMetadata["container"] =>
  pod === "unknown" ? undefined : pod?.container;

/** A hidden column that no key of a log replaces. The fields of a snapshot include it if a log is Docker's. */
export const CONTAINER_NAME = "docker name";
/** The hidden columns for {@link ContainerNames}, each with the pod column that it shows. */
export const NAME_COLUMNS = {
  [CONTAINER_NAME]: "container",
  "docker project": "namespace",
  "docker service": "workload",
} as const;
/** The select list for {@link namesOfRow}. */
export const NAMES_SQL = Object.keys(NAME_COLUMNS)
  .map((name) => `"${name}"`)
  .join(", ");

/** Returns undefined if the name is NULL or empty. */
export const namesOfRow = ([name, project, service]: readonly (Value | undefined)[]): ContainerNames | undefined =>
  name ? { name: String(name), project: String(project ?? ""), service: String(service) } : undefined;

export const namesOfPod = (pod: PodMetadata | undefined): ContainerNames | undefined =>
  namesOfRow([pod?.container?.name, pod?.container?.project, pod?.workload]);

/** Other drivers, such as syslog, write a cache in the same format. */
const BINARY_LOG = /(?:^|[/:])[0-9a-f]{64}\/(?:local-logs\/container|container-cached)\.log[^/]*$/;

/** Returns a note if the file is from Docker's `local` driver. It is the same for all such files. */
export const binaryLogNote = (path: string): string | undefined =>
  path.includes("/container") && BINARY_LOG.test(path)
    ? "Docker's local logging driver writes binary files (local-logs/container.log and container-cached.log), so their records are garbled. " +
      'Set "log-driver": "json-file" in /etc/docker/daemon.json and recreate the containers, or pipe docker logs into logmr.'
    : undefined;
