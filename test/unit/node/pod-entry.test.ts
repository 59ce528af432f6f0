import { expect, test } from "vitest";
import { workloadOfName } from "../../../src/job/pods.js";
import { podEntry } from "../../../src/node/kubernetes/pod-entry.js";
import { PodTable } from "../../../src/sources/model/pod-table.js";

const LONG = "a-deployment-whose-name-is-too-long-for-both-suffixes";

test.each([
  ["api-7d4b9c8f6d-x2k9p", "api", "ReplicaSet", "api-7d4b9c8f6d"],
  ["api-gateway-7d4b9c8f6d-x2k9p", "api-gateway", "ReplicaSet", "api-gateway-7d4b9c8f6d"],
  [`${LONG}-7d4bx2k9p`, LONG, "ReplicaSet", `${LONG}-7d4b9c8f6d`],
  ["db-12", "db", "StatefulSet", "db"],
  ["node-exporter-4fj7z", "node-exporter", "DaemonSet", "node-exporter"],
  ["migrate-v2-4fj7z", "migrate-v2", "Job", "migrate-v2"],
  ["backup-29541615-4fj7z", "backup", "Job", "backup-29541615"],
  ["debug-shell", "debug-shell", undefined, ""],
])("the workload of %s is %s, by its name and by its owner", (name, workload, kind, owner) => {
  const ownerReferences = kind === undefined ? [] : [{ kind, name: owner, controller: true }];
  const { metadata } = podEntry({ name, ownerReferences, labels: { "pod-template-hash": "7d4b9c8f6d" } });
  expect([workloadOfName(name), metadata.workload]).toEqual([workload, workload]);
});

test("a static pod is found by the UID of its log directory, and under /var/log/containers by its name", () => {
  const table = new PodTable();
  const ownerReferences = [{ kind: "Node", name: "cp-1", controller: true }];
  const annotations = { "kubernetes.io/config.mirror": "0abc" };
  table.set(podEntry({ name: "etcd-cp-1", namespace: "kube-system", uid: "1111", annotations, ownerReferences }));
  const paths = ["kube-system_etcd-cp-1_0abc/etcd/0.log", `etcd-cp-1_kube-system_etcd-${"0a".repeat(32)}.log`];
  expect(paths.map((path) => table.podOf(path))).toMatchObject([{ workload: "etcd" }, { workload: "etcd" }]);
  expect(["kube-system_etcd-cp-1_2222/etcd/0.log", "syslog"].map((path) => table.podOf(path))).toEqual([
    "unknown",
    undefined,
  ]);
});

test("a date in the name of a Job is not the scheduled time of a CronJob", () => {
  const ownerReferences = [{ kind: "Job", name: "backup-20260302", controller: true }];
  expect(podEntry({ name: "backup-20260302-4fj7z", ownerReferences }).metadata.workload).toBe("backup-20260302");
});
