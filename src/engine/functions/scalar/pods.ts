/** The functions that compute the columns of Kubernetes pod logs. */

import { parsePodPath, workloadOfName } from "../../../job/pods.js";
import type { ScalarFunction } from "../scalar-function.js";
import { documented, stringFunction } from "./define-function.js";

export const PODS: readonly ScalarFunction[] = [
  documented(
    [
      "pod_workload(pod)",
      "Removes the suffixes that Kubernetes adds to a workload's name to name its pods.",
      "pod_workload('api-7d4b9c8f6d-x2k9p')",
      "api",
    ],
    stringFunction("pod_workload", "string", workloadOfName),
  ),
  stringFunction("pod_key", "string", (path) => parsePodPath(path)?.key ?? null),
];
