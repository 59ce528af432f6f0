/** A release of the Helm chart in a namespace of its own. */

import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { builtFile, packageRoot } from "../../../src/base/package-root.js";
import { Workspace } from "../../demo/lib/workspace.js";
import { eventually, expectEqual, Tool } from "./steps.js";

export const CHART = join(packageRoot(), "deploy/helm/logmr");
export const TIMEOUT = "--timeout=10m";

export class Release {
  readonly namespace = `logmr-check-${randomBytes(3).toString("hex")}`;
  readonly kubectl: Tool;
  readonly helm: Tool;
  /** The names of the Kubernetes nodes, sorted. Set by {@link prepare}. */
  hosts: readonly string[] = [];

  constructor(commands: { readonly kubectl?: string; readonly helm?: string }) {
    this.kubectl = new Tool(`${commands.kubectl ?? "kubectl"} --namespace ${this.namespace}`);
    this.helm = new Tool(`${commands.helm ?? "helm"} --namespace ${this.namespace}`);
  }

  /** Creates the namespace and the credentials. */
  async prepare(): Promise<void> {
    this.hosts = await this.list("nodes", ".metadata.name");
    await this.kubectl.run(["create", "namespace", this.namespace]);
    const { directory } = new Workspace(tmpdir());
    execFileSync(process.execPath, [builtFile("bin/logmr.js"), "cluster", "init"], { cwd: directory });
    await this.kubectl.run(["create", "secret", "generic", "logmr", `--from-file=${join(directory, "cluster.json")}`]);
  }

  async install(values: object): Promise<void> {
    await this.helm.run(["install", "logmr", CHART, "--values=-", "--wait", TIMEOUT], JSON.stringify(values));
  }

  async remove(): Promise<void> {
    await this.helm.run(["uninstall", "logmr"]);
    await this.kubectl.run(["delete", "namespace", this.namespace, "--wait=false"]);
  }

  /** Returns the sorted values at a JSONPath in each resource of a kind. */
  async list(kind: string, path: string, ...args: readonly string[]): Promise<string[]> {
    const values = await this.kubectl.run(["get", kind, `--output=jsonpath={.items[*]${path}}`, ...args]);
    return values.split(" ").filter(Boolean).sort();
  }

  apply(manifest: object): Promise<string> {
    return this.kubectl.run(["apply", "--filename=-"], JSON.stringify(manifest));
  }

  async podOn(host: string | undefined): Promise<string> {
    const selectors = ["--selector=app.kubernetes.io/component=node", `--field-selector=spec.nodeName=${host}`];
    return (await this.list("pods", ".metadata.name", ...selectors))[0] ?? "";
  }

  /** Returns the arguments of kubectl that run the client on the first host. */
  async logmr(...args: readonly string[]): Promise<string[]> {
    return ["exec", "--stdin", await this.podOn(this.hosts[0]), "--", "logmr", ...args];
  }

  /** Runs the client, and parses its JSON output. */
  async json<Output>(...args: readonly string[]): Promise<Output> {
    return JSON.parse(await this.kubectl.run(await this.logmr(...args, "--output=json")));
  }

  /** Waits until the cluster has exactly one live member with each of these versions, and no other member. */
  expectMembers(versions: readonly string[]): Promise<void> {
    return eventually(async () => {
      const members = await this.json<readonly { state: string; version: string }[]>("members");
      const found = members.map(({ state, version }) => `${state} ${version}`);
      expectEqual("members", found.sort(), versions.map((version) => `alive ${version}`).sort());
    });
  }
}
