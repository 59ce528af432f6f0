/**
 * Kubernetes pods, as the paths of their logs and the Kubernetes API describe them. The kubelet uses two layouts:
 *
 *     /var/log/pods/NAMESPACE_POD_UID/CONTAINER/0.log
 *     /var/log/containers/POD_NAMESPACE_CONTAINER-ID.log
 */

/** What the path of a log says about its origin. */
export interface PodPath {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  /** Identifies the pod: its UID, or `NAMESPACE/POD` in the layout that has none. */
  readonly key: string;
}

/** What the Kubernetes API says about a pod, or Docker about a container. */
export interface PodMetadata {
  readonly workload: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Set for a Docker container. A value is empty if it is absent or unknown. */
  readonly container?: Readonly<Record<"name" | "project" | "image", string>> | undefined;
}

/** `unknown` means that the log's node reads the Kubernetes API, but has no record of the pod. */
export type FilePod = PodMetadata | "unknown";

/** The column `label.app` has the value of the label `app`. */
export const LABEL_PREFIX = "label.";

/** The fields of a plan that start with this have one value per file, which comes from the Kubernetes API or from Docker. */
export const POD_FIELD_PREFIX = "pod metadata ";

export const isPodField = (name: string): boolean => name.startsWith(POD_FIELD_PREFIX);

/** Returns the value of a pod column, given its name or that of its field. A label may be in any case. */
export function podValue(pod: FilePod | undefined, name: string): string | null {
  if (pod === undefined || pod === "unknown") return null;
  const column = isPodField(name) ? name.slice(POD_FIELD_PREFIX.length) : name;
  if (column === "workload") return pod.workload || null;
  if (column === "container") return pod.container?.name || null;
  if (column === "namespace") return pod.container?.project || null;
  if (column === "image") return pod.container?.image || null;
  if (column === "pod") return null;
  const [label, entries] = [column.slice(LABEL_PREFIX.length), Object.entries(pod.labels)];
  const exact = entries.find(([key]) => key === label);
  return (exact ?? entries.find(([key]) => key.toLowerCase() === label.toLowerCase()))?.[1] ?? null;
}

/** Rotated files have a suffix after `.log`. */
const IN_PODS = /(?:^|[/:])([^/:_]+)_([^/:_]+)_([0-9a-f-]+)\/([^/:_]+)\/\d+\.log[^/]*$/;
const IN_CONTAINERS = /(?:^|[/:])([^/:_]+)_([^/:_]+)_([^/:_]+)-[0-9a-f]{64}\.log[^/]*$/;

/** Returns undefined for a path in neither layout. The path may start with the name of a source. */
export function parsePodPath(path: string): PodPath | undefined {
  if (!path.includes("_")) return undefined;
  const inPods = IN_PODS.exec(path);
  if (inPods !== null) {
    const [, namespace = "", pod = "", key = "", container = ""] = inPods;
    return { namespace, pod, container, key };
  }
  const [match, pod = "", namespace = "", container = ""] = IN_CONTAINERS.exec(path) ?? [];
  return match === undefined ? undefined : { namespace, pod, container, key: `${namespace}/${pod}` };
}

/** Some of the pods of a namespace. An absent key stands for any value. */
export interface PodScope {
  readonly namespace: string;
  readonly workload?: string | undefined;
  readonly pod?: string | undefined;
}

/** Whether a path without a trailing slash is a pod's directory. Its UID must be complete, unlike the date in `db_backup_2026-03-02`. */
export const isPodDirectory = (path: string): boolean => /(?:^|\/)[^/:_]+_[^/:_]+_[0-9a-f-]{32,36}$/.test(path);

/** Returns the narrowest scope that includes both. Undefined stands for any log. */
export function commonScope(one: PodScope | undefined, other: PodScope | undefined): PodScope | undefined {
  if (one === undefined || one.namespace !== other?.namespace) return undefined;
  if (one.workload !== other.workload) return { namespace: one.namespace };
  return one.pod === other.pod ? one : { namespace: one.namespace, workload: one.workload };
}

/** Returns a name such as `shop/api`, or `shop/*` for a namespace. */
export const scopeName = ({ namespace, workload, pod }: PodScope): string => `${namespace}/${workload ?? pod ?? "*"}`;

/** Returns the pod of a log, if it has one. Without a `workload` from the API, it is guessed like the column. */
export function scopeOfPath(path: string, workload?: string): PodScope | undefined {
  const parsed = parsePodPath(path);
  return parsed && { namespace: parsed.namespace, workload: workload ?? workloadOfName(parsed.pod), pod: parsed.pod };
}

/** Kubernetes generates names without vowels and the digits that resemble them. */
const RANDOM = "[bcdfghjklmnpqrstvwxz2456789]";
/** In order. The first group is the workload. */
const POD_NAMES: readonly RegExp[] = [
  // A Deployment adds the hash of its template, and a CronJob the scheduled time in minutes.
  new RegExp(`^(.+)-(?:${RANDOM}{8,10}|[0-9a-f]{8,10}|[4-9bcdf]{6,7})-[0-9a-z]{5}$`),
  // A DaemonSet or a Job.
  new RegExp(`^(.+)-${RANDOM}{5}$`),
  // A StatefulSet.
  /^(.+)-\d+$/,
  // To fit a name into 63 characters, Kubernetes cuts what precedes the random suffix.
  new RegExp(`^(?=.{63}$)(.+?)(?:-[0-9bcdf]{1,10})?${RANDOM}{5}$`),
];

/** Guesses a workload from the suffixes that controllers add to its name. A pod without them is its own workload. */
export const workloadOfName = (pod: string): string =>
  POD_NAMES.map((pattern) => pattern.exec(pod)?.[1]).find((name) => name !== undefined) ?? pod;

/** Returns a number below `count` that depends only on the name, so that a pod has the same color in every run. */
export const podColor = (pod: string, count: number): number =>
  [...pod].reduce((hash, character) => (hash * 31 + character.charCodeAt(0)) % 65_521, 0) % count;
