/** Recognizes a restricted node, and says what each setting means on one. */

import { existsSync } from "node:fs";
import { orElse } from "../../base/or-else.js";
import { RESTRICTED_ZONE } from "../../credentials/restricted-identity.js";
import { enrollmentFile, readSecret } from "../../credentials/secret-files.js";
import { RESTRICTED_PREFIX } from "../../credentials/tokens.js";
import { isS3Url } from "../../sources/model/object-url.js";
import { type Given, SETTING_NAMES, type SettingName } from "./node-settings.js";

/** A string other than these is the reason why the setting is refused. */
type Verdict = "applies" | "ignored" | `because ${string}`;

const NO_QUEUE = "because the queue has the queries of all nodes";
const NO_CONSUL = "because it could register false members; use --join";
const NO_ISSUER = "because only full nodes issue certificates";
const NO_CLUSTER = "because it would hold the cluster's key";

export const ON_RESTRICTED_NODE: Readonly<Record<SettingName, Verdict>> = {
  ...{ join: "applies", "peers-file": "applies", token: "applies", "token-file": "applies", "new-identity": "applies" },
  ...{ name: "applies", zone: "applies", "data-dir": "applies", http: "applies", "back-within": "applies" },
  ...{ logs: "applies", exclude: "applies", "log-tz": "applies", "follow-links": "applies" },
  ...{ keep: "applies", "keep-in": "applies", "keep-delay": "applies", "keep-min-free": "applies" },
  ...{ "encryption-key-file": "applies", "old-encryption-key-file": "applies", "age-identity": "applies" },
  ...{ "cache-size": "applies", "index-size": "applies", threads: "applies", memory: "applies" },
  ...{ "part-size": "applies", "max-result": "applies", "log-level": "applies", "log-format": "applies" },
  ...{ "kubernetes-node": "applies", "kubernetes-api": "applies", "kubernetes-account": "applies" },
  ...{ "kubernetes-token-file": "applies", "issuer-fingerprint": "applies" },
  ...{ "kubernetes-enroll": NO_ISSUER, "kubernetes-enroll-sources": NO_ISSUER },
  ...{ listen: "ignored", grpc: "ignored", advertise: "ignored", "gone-after": "ignored", "replace-dead": "ignored" },
  ...{ "max-jobs": "ignored", "proxy-receivers": "ignored", "kubernetes-retire-after": "ignored" },
  ...{
    "keep-sse": "because its gateways write to the bucket",
    "keep-sse-key": "because its gateways write to the bucket",
  },
  ...{
    queue: NO_QUEUE,
    "queue-sources": NO_QUEUE,
    "queue-user": NO_QUEUE,
    "queue-name": NO_QUEUE,
    "queue-credentials": NO_QUEUE,
  },
  ...{ consul: NO_CONSUL, "consul-service": NO_CONSUL, "consul-token-file": NO_CONSUL },
  ...{ "new-cluster": NO_CLUSTER, trust: NO_CLUSTER, insecure: "because it always has credentials" },
  "shared-logs": "because it could then forge the rows of other nodes; use --logs",
  "allow-code": "because full nodes cannot check the output of user code",
  metrics: "because it has no port that Prometheus could scrape",
  ephemeral: "because it has only private logs",
};

/** Whether the node has enrolled with a restricted token, or is about to. A token file that is no longer needed may be gone. */
export function isRestrictedNode(given: Given, dataDir: string): boolean {
  const token =
    given("token")[0] ?? orElse(() => given("token-file").map((path) => readSecret(path).trim())[0], undefined);
  if (token?.startsWith(RESTRICTED_PREFIX) || given("kubernetes-token-file").length > 0) return true;
  return existsSync(enrollmentFile(dataDir)) && !(given("new-identity")[0] === "true" && token !== undefined);
}

const namesWith = (given: Given, test: (verdict: Verdict) => boolean): readonly SettingName[] =>
  SETTING_NAMES.filter((name) => test(ON_RESTRICTED_NODE[name]) && given(name).some((value) => value !== "false"));

export const ignoredOnRestrictedNode = (given: Given): readonly string[] =>
  namesWith(given, (verdict) => verdict === "ignored").map((name) => `--${name} has no effect on a restricted node`);

export function problemOnRestrictedNode(given: Given): string | undefined {
  const [refused] = namesWith(given, (verdict) => verdict.startsWith("because"));
  if (refused !== undefined) return `a restricted node cannot use --${refused}, ${ON_RESTRICTED_NODE[refused]}`;
  const [zone = ""] = given("zone");
  if (!RESTRICTED_ZONE.test(zone))
    return `the zone of a restricted node can have up to 64 letters, digits, spaces and . : / _ -; replace --zone ${JSON.stringify(zone)}`;
  return given("keep-in").some(isS3Url)
    ? "a restricted node cannot write to a bucket itself, because its keys could open the logs of other nodes; use --keep-in cluster"
    : undefined;
}
