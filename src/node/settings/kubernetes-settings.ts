/** Parses and validates the settings for the Kubernetes API, and for enrolling pods as restricted nodes. */

import { resolve } from "node:path";
import { durationMs } from "../../base/duration.js";
import { MAX_RESTRICTED_SOURCES } from "../../cluster/member.js";
import type { Given, SettingName } from "./node-settings.js";

export interface KubernetesSettings {
  /** The name of the Kubernetes node that this process runs on. */
  readonly node: string;
  /** Undefined for the API server of the pod's own cluster. */
  readonly url: string | undefined;
  /** The directory with the files `token` and `ca.crt` of a service account. */
  readonly account: string;
  readonly retireAfterMs: number;
  readonly enrolls?: PodGrant;
}

/** The pods that a full node enrolls, and the sources that they may offer. */
export interface PodGrant {
  /** `NAMESPACE:NAME` of their service account. */
  readonly account: string;
  readonly sources: readonly string[];
}

/** What a pod has instead of a restricted token. */
export interface PodCredentials {
  /** A projected service account token. */
  readonly tokenFile: string;
  /** The `fingerprintOf` the cluster's issuer. */
  readonly fingerprint: string;
}

export function kubernetesOf(given: Given): KubernetesSettings | undefined {
  const [[node], [account]] = [given("kubernetes-node"), given("kubernetes-enroll")];
  if (node === undefined) return undefined;
  return {
    node,
    url: given("kubernetes-api")[0],
    account: resolve(given("kubernetes-account")[0] ?? "/var/run/secrets/kubernetes.io/serviceaccount"),
    retireAfterMs: durationMs(given("kubernetes-retire-after")[0] ?? "") ?? 120_000,
    ...(account !== undefined && { enrolls: { account, sources: [...new Set(given("kubernetes-enroll-sources"))] } }),
  };
}

export function podCredentialsOf(given: Given): PodCredentials | undefined {
  const [[tokenFile], [fingerprint = ""]] = [given("kubernetes-token-file"), given("issuer-fingerprint")];
  return tokenFile === undefined ? undefined : { tokenFile, fingerprint };
}

export function problemWithPodEnrollment(given: Given): string | undefined {
  const [pod, grant] = [podCredentialsOf(given), kubernetesOf(given)?.enrolls];
  const has = (...names: SettingName[]): boolean => names.flatMap(given).length > 0;
  if (pod && !/^[\da-f]{32}$/.test(pod.fingerprint))
    return "--kubernetes-token-file requires --issuer-fingerprint with 32 hex digits; see docs/install.md#restricted-pods";
  if (pod && has("token", "token-file")) return "--kubernetes-token-file cannot be used with --token or --token-file";
  if (pod && !has("join", "peers-file"))
    return "--kubernetes-token-file requires --join with the address of a full node";
  if (grant === undefined) return undefined;
  if (!/^[a-z\d-]+:[a-z\d.-]+$/.test(grant.account))
    return `--kubernetes-enroll is "${grant.account}"; expected NAMESPACE:ACCOUNT, such as logmr:logmr-node`;
  return grant.sources.length === 0 || grant.sources.length > MAX_RESTRICTED_SOURCES
    ? `--kubernetes-enroll requires --kubernetes-enroll-sources, with 1 to ${MAX_RESTRICTED_SOURCES} sources that the pods may offer`
    : undefined;
}
