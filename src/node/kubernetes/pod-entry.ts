/** Converts the metadata of a pod. Its workload follows from the name of its owner, so no other object has to be read. */

import type { PodEntry } from "../../sources/model/pod-table.js";
import type { ObjectMeta } from "./kubernetes-api.js";

/** The API has only a mirror of a static pod. This annotation has the UID under which the kubelet stores its logs. */
const MIRROR = "kubernetes.io/config.mirror";
/** A CronJob appends the scheduled time, in minutes since 1970, to the names of its Jobs. A date such as 20260302 is smaller. */
const SCHEDULED_TIME = /-(?:2[5-9]|3\d)\d{6}$/;

export function podEntry(pod: ObjectMeta): PodEntry {
  const { uid = "", namespace, name, labels = {}, annotations = {} } = pod;
  return {
    uid: annotations[MIRROR] ?? uid,
    name: `${namespace}/${name}`,
    metadata: { workload: workloadOf(pod), labels },
  };
}

function workloadOf({ name = "", labels = {}, ownerReferences = [] }: ObjectMeta): string {
  const owner = ownerReferences.find(({ controller }) => controller === true);
  switch (owner?.kind) {
    case undefined:
      return name;
    case "ReplicaSet":
      return withoutSuffix(owner?.name ?? name, labels["pod-template-hash"] ?? labels["rollouts-pod-template-hash"]);
    case "Job":
      return (owner?.name ?? name).replace(SCHEDULED_TIME, "");
    case "Node":
      return withoutSuffix(name, owner?.name);
    default:
      return owner?.name ?? name;
  }
}

const withoutSuffix = (name: string, suffix: string | undefined): string =>
  suffix !== undefined && name.endsWith(`-${suffix}`) ? name.slice(0, -suffix.length - 1) : name;
