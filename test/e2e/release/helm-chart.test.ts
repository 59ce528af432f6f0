/** The pods that the Helm chart renders. */

import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const hasHelm = spawnSync("helm", ["version"]).status === 0;

function render(values: object) {
  const input = JSON.stringify({ console: { enabled: true }, workers: { enabled: true }, ...values });
  const flags = ["template", "deploy/helm/logmr", "--kube-version=1.30.0", "--values=-"];
  const documents = parseAllDocuments(execFileSync("helm", flags, { input, encoding: "utf8", stdio: "pipe" }));
  return documents.flatMap((document) => document.toJS() ?? []);
}

const podsWith = (values: object): object[] => render(values).flatMap(({ spec }) => spec?.template?.spec ?? []);

describe.skipIf(!hasHelm)(`The nodes, the workers and the console${hasHelm ? "" : " (needs helm)"}`, () => {
  test("have a priority class", () => {
    const pod = { priorityClassName: expect.stringContaining("logmr") };
    expect(podsWith({})).toMatchObject([pod, pod, pod]);
  });

  test("run as an unprivileged user by default", () => {
    const container = { securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } } };
    const pod = { securityContext: { runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532 }, containers: [container] };
    expect(podsWith({})).toMatchObject([pod, pod, pod]);
  });

  test("take their security contexts from values, including zero and false", () => {
    const podSecurityContext = { runAsUser: 0, runAsGroup: 1000680000, seLinuxOptions: { type: "spc_t" } };
    const own = { enabled: true, podSecurityContext, securityContext: { readOnlyRootFilesystem: false } };
    const { enabled: _, ...nodes } = own;
    const pods = podsWith({ nodes, workers: own, console: own });
    const pod = {
      securityContext: { ...podSecurityContext, runAsNonRoot: false, seccompProfile: { type: "RuntimeDefault" } },
      containers: [{ securityContext: { readOnlyRootFilesystem: false, allowPrivilegeEscalation: false } }],
    };
    expect(pods).toMatchObject([pod, pod, pod]);
    expect(JSON.stringify(pods)).toContain("fs.chownSync(data, 0, 1000680000)");
  });

  test.each([
    [{ securityContext: { runAsUser: 1000, runAsGroup: 7 }, podSecurityContext: { runAsUser: 0 } }, true, "1000, 7"],
    [{ securityContext: { runAsUser: 0 } }, false, "0, 65532"],
    [{ podSecurityContext: { runAsUser: null, runAsGroup: null } }, true, "65532, 65532"],
  ])("own their data as the user that %j selects", (nodes, runAsNonRoot, owner) => {
    const pod = podsWith({ nodes }).find((one) => "initContainers" in one);
    expect(pod).toMatchObject({ securityContext: { runAsNonRoot } });
    expect(JSON.stringify(pod)).toContain(`fs.chownSync(data, ${owner})`);
  });

  test.each([{ privileged: true }, { capabilities: { add: ["CAP_SYS_ADMIN"] } }])(
    "may escalate with %j",
    (securityContext) => {
      const pod = podsWith({ nodes: { securityContext } }).find((one) => "initContainers" in one);
      expect(pod).toMatchObject({ containers: [{ securityContext: { allowPrivilegeEscalation: true } }] });
    },
  );

  test("get the extra variables and volumes", () => {
    const extraEnv = [{ name: "NODE_EXTRA_CA_CERTS", value: "/ca/ca.crt" }];
    const extraVolumes = [{ name: "ca", configMap: { name: "ca" } }];
    const extraVolumeMounts = [{ name: "ca", mountPath: "/ca" }];
    const container = {
      env: expect.arrayContaining(extraEnv),
      volumeMounts: expect.arrayContaining(extraVolumeMounts),
    };
    const pod = { containers: [container], volumes: expect.arrayContaining(extraVolumes) };
    expect(podsWith({ extraEnv, extraVolumes, extraVolumeMounts })).toMatchObject([pod, pod, pod]);
  });
});

test.skipIf(!hasHelm)("Keeping leaves a fifth of the disk to the kubelet, unless the user sets another share", () => {
  const sharesWith = (values: object): readonly string[] => [
    ...new Set(JSON.stringify(podsWith(values)).match(/(?<=--keep-min-free=|LOGMR_KEEP_MIN_FREE","value":")[^"]+/g)),
  ];
  expect(sharesWith({})).toEqual(["20%"]);
  expect(sharesWith({ settings: { "keep-min-free": "30%" } })).toEqual(["30%"]);
  expect(sharesWith({ extraEnv: [{ name: "LOGMR_KEEP_MIN_FREE", value: "10%" }] })).toEqual(["10%"]);
  expect(sharesWith({ keep: { enabled: false } })).toEqual([]);
});

test.skipIf(!hasHelm)("Namespaces get their own rules, and a name precedes a pattern", () => {
  const namespaces = { audit: { age: "90d" }, "ci-*": { size: "64MiB" }, "ci-load": { enabled: false } };
  expect(JSON.stringify(podsWith({ keep: { namespaces } })).match(/(?<=--keep=)[^"]+/g)).toEqual([
    "pods=1d:2GiB",
    "pods:ci-load_*/**=off",
    "pods:ci-*_*/**=1d:64MiB",
    "pods:audit_*/**=90d:2GiB",
  ]);
});

test.skipIf(!hasHelm)("The chart's notes run commands on a terminal, where they print tables", () => {
  // Helm 3 needs a cluster to print notes, even in a dry run, so a copy of the chart renders them into a manifest.
  const chart = temporaryDirectory("chart");
  onTestFinished(() => removeDirectory(chart));
  cpSync("deploy/helm/logmr", chart, { recursive: true });
  renameSync(join(chart, "templates/NOTES.txt"), join(chart, "notes.txt"));
  writeFileSync(join(chart, "templates/notes.yaml"), 'notes: {{ tpl (.Files.Get "notes.txt") . | toJson }}');
  const flags = ["template", "logmr", chart, "--kube-version=1.30.0", "--show-only=templates/notes.yaml"];
  const { notes } = parse(execFileSync("helm", flags, { encoding: "utf8" }));
  expect(notes).toContain("logmr cluster init");
  expect(notes).toMatch(/kubectl exec -it .* logmr members/);
});

describe.skipIf(!hasHelm)(`With restricted.enabled${hasHelm ? "" : " (needs helm)"}`, () => {
  const restricted = { enabled: true, fingerprint: "ab".repeat(16) };

  test("only the full nodes have secrets, API rights and clients", () => {
    const all = render({
      restricted,
      keep: { bucket: "s3://secret-bucket", credentialsSecret: "keys" },
      queueCredentialsSecret: "queue",
      settings: { queue: "nats://secret-host", threads: 2 },
      extraEnv: [{ name: "https_proxy", value: "http://user:secret@proxy" }],
      extraVolumes: [{ name: "extra", secret: { secretName: "extra" } }],
    });
    const ofKind = (wanted: string) => all.filter(({ kind }) => kind === wanted);
    const [pod, full] = ["DaemonSet", "StatefulSet"].map((kind) => ofKind(kind)[0].spec.template.spec);
    expect(JSON.stringify(pod)).not.toMatch(/(?<!imagePull)secret|cluster\.json/i);
    expect(pod.automountServiceAccountToken).toBe(false);
    expect(pod.containers[0].args).toContain("--keep-in=cluster");
    expect(pod.containers[0].env).toContainEqual({ name: "LOGMR_THREADS", value: "2" });
    expect(pod.volumes.flatMap(({ projected }) => projected?.sources ?? [])).toMatchObject([
      { serviceAccountToken: { audience: "logmr" } },
    ]);
    const flags = [
      `--kubernetes-enroll=default:${pod.serviceAccountName}`,
      "--logs=pods=/logs/pods",
      "--keep=pods=1d",
      "--keep-in=s3://secret-bucket",
    ];
    expect(full.containers[0].args).toEqual(expect.arrayContaining(flags));
    expect(ofKind("ClusterRoleBinding")).toMatchObject([{ subjects: [{ name: full.serviceAccountName }] }]);
    const selected = ofKind("Service").map(({ spec }) => spec.selector["app.kubernetes.io/component"]);
    expect(selected.sort()).toEqual(["console", "full", "full"]);
  });

  test("a pod gets no log-tz for a source that only other pods serve", () => {
    const workers = { enabled: true, sharedLogs: { archive: { emptyDir: {} } } };
    const all = render({ restricted, workers, settings: { "log-tz": ["pods=Europe/Berlin", "archive=+02:00"] } });
    const zones = all.flatMap(({ spec }) =>
      (spec?.template?.spec.containers[0].env ?? [])
        .filter(({ name }: { name: string }) => name === "LOGMR_LOG_TZ")
        .map(({ value }: { value: string }) => [spec.selector.matchLabels["app.kubernetes.io/component"], value]),
    );
    expect(Object.fromEntries(zones)).toEqual({ node: "pods=Europe/Berlin", worker: "archive=+02:00" });
  });

  test.each([
    [{ restricted: { enabled: true } }, "set restricted.fingerprint"],
    [{ encryption: { secret: "key" } }, "every host would have the key"],
    [{ metrics: [{ name: "lines_total", sources: ["pods"] }] }, "cannot scrape"],
    [{ nodes: { serviceAccount: { annotations: { role: "keeper" } } } }, "every host a role"],
  ])("%j is refused", (values, message) => {
    expect(() => render({ restricted, ...values })).toThrow(message);
  });
});
