/**
 * A secured cluster with the namespaces `shop` and `treasury`. Every name and text of the latter contains {@link HIDDEN}, and
 * sorts after those of `shop`, so that a symlink in `shop` is found before its target.
 */

import { appendFileSync, mkdirSync, readFileSync, renameSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Credential } from "../../../src/credentials/certificates.js";
import { QUICKLY } from "../../support/clusters/keep-cluster.js";
import { type SecuredCluster, startSecuredCluster } from "../../support/console-process.js";
import { type Finished, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { KubernetesServer } from "../../support/servers/kubernetes-server.js";
import { ObjectServer } from "../../support/servers/object-server.js";

export const HIDDEN = /treasury/i;
const RIGHTS = "pods:shop_*/**,web,links:*_shop_*,bucket:{shop,store}/**";

const UID = "0d1f6c2e-7b1a-4c57-9a3e-00000000000";
export const SHOP = `shop_cart-v1-x2k9p_${UID}1`;
export const TREASURY = `treasury_treasury-v1-x2k9p_${UID}2`;
export const LINES = 20;

/** By default, the lines precede a rule's first tick. */
export const linesOf = (word: string, count = LINES, ageMs = 180_000): string =>
  Array.from({ length: count }, (_, index) => {
    const time = new Date(Date.now() - ageMs - (count - index) * 1000).toISOString();
    const fields = { level: index % 2 ? "info" : "error", msg: `${word} paid`, [`${word}_id`]: index, duration_ms: 5 };
    return `${time} stdout F ${JSON.stringify(fields)}\n`;
  }).join("");

export const ruleOf = (name: string, sources: string): string =>
  `rules: [{name: ${name}, sql: "SELECT _file, count(*) AS value GROUP BY 1", sources: ["${sources}"], every: 1m, window: 1h}]`;
export const savedOf = (name: string, sources: string): string =>
  ["dashboards", "views"].map((kind) => `${kind}: [{name: ${name}, sources: ["${sources}"]}]\n`).join("");

export class LimitedCluster {
  readonly processes = new Processes();
  readonly #kubernetes = new KubernetesServer();
  readonly #objects = new ObjectServer();
  #cluster: SecuredCluster | undefined;
  /** The environments of the limited user, and of one with the same name who may read everything. */
  limited: NodeJS.ProcessEnv = {};
  wide: NodeJS.ProcessEnv = {};

  get nodes(): SecuredCluster["nodes"] {
    return this.#cluster?.nodes ?? {};
  }

  at(path: string): string {
    return join(this.processes.directory, path);
  }

  write(path: string, text: string): string {
    mkdirSync(dirname(this.at(path)), { recursive: true });
    appendFileSync(this.at(path), text);
    return this.at(path);
  }

  #link(path: string, target: string): void {
    mkdirSync(dirname(this.at(path)), { recursive: true });
    symlinkSync(target, this.at(path));
  }

  readonly asLimited = (...words: readonly string[]): Promise<Finished> => runClient(words, this.limited);
  readonly asWide = (...words: readonly string[]): Promise<Finished> => runClient(words, this.wide);

  signIn(user: string, ...flags: readonly string[]): Promise<NodeJS.ProcessEnv> {
    return this.#cluster?.signIn(user, ...flags);
  }

  /** Signs in with files, for a client of gRPC or HTTP. */
  async credential(user = "ada", rights = ["--sources", RIGHTS]): Promise<Credential> {
    const flags = ["--data-dir", this.at("data-a"), "--user", user, ...rights];
    const token = (await runClient(["cluster", "token", ...flags])).stdout.trim();
    await this.asLimited("login", this.nodes.a.listen, "--token", token, "--files", this.at("files"));
    const read = (name: string): string => readFileSync(this.at(`files/${name}.pem`), "utf8");
    return { certificate: read("cert"), key: read("key"), issuer: read("ca") };
  }

  async start(): Promise<void> {
    const api = await this.#kubernetes.listen();
    await this.#objects.start();
    for (const word of ["shop", "treasury"]) this.#objects.put(`logs/${word}/app.log`, linesOf(word));
    this.#objects.put("logs/treasury/old.log", "x", "<StorageClass>GLACIER</StorageClass>");
    this.write("account/token", this.#kubernetes.token);
    this.write("account/ca.crt", "unused without TLS");
    const flagsOf = (node: string): readonly string[] => {
      this.#writeLogs(node);
      return [
        ...["pods", "web", "links"].flatMap((source) => ["--logs", `${source}=${this.at(`${node}/${source}`)}`]),
        ...["--follow-links", this.at(`${node}/runtime`), "--shared-logs", "bucket=s3://logs/"],
        ...["--kubernetes-node", node, "--kubernetes-api", api, "--kubernetes-account", this.at("account")],
        ...["--keep", "pods=1d", "--keep-in", this.at("kept"), ...QUICKLY],
      ];
    };
    mkdirSync(this.at("kept"));
    const flags = { a: flagsOf("a"), b: flagsOf("b") };
    const cluster = await startSecuredCluster(this.processes, flags, this.#objects.environment);
    this.#cluster = cluster;
    // Signing in again replaces a certificate, so the first one is moved away.
    const wide = await cluster.signIn("ada");
    renameSync(this.at("ada"), this.at("wide"));
    this.wide = { ...wide, XDG_CONFIG_HOME: this.at("wide") };
    this.limited = await cluster.signIn("ada", "--sources", RIGHTS);
  }

  /** Waits until the output of a command matches. */
  until(run: () => Promise<Finished>, pattern: RegExp): Promise<Finished> {
    return eventually(async () => {
      const seen = await run();
      return { ...(pattern.test(seen.stdout + seen.stderr) && { found: seen }), seen };
    });
  }

  async close(): Promise<void> {
    await this.processes.close();
    this.#kubernetes.close();
    this.#objects.close();
  }

  #writeLogs(node: string): void {
    this.#kubernetes.nodes.add(node);
    for (const [directory, word] of [
      [SHOP, "shop"],
      [TREASURY, "treasury"],
    ]) {
      const [namespace, name, uid] = directory.split("_");
      this.#kubernetes.change("ADDED", node, { namespace, name, uid, labels: { team: word, [word]: "yes" } });
      this.write(`${node}/pods/${directory}/app/0.log`, linesOf(word));
      this.write(`${node}/pods/${directory}/gone/0.log`, linesOf(`${word}_old`));
      // As with Docker, the container runtime has the file.
      this.#link(
        `${node}/pods/${directory}/docker/0.log`,
        this.write(`${node}/runtime/${uid}.log`, linesOf(`${word}_docker`)),
      );
      this.#link(`${node}/links/app_${word}_1.log`, `../pods/${directory}/app/0.log`);
    }
    this.write(`${node}/pods/${TREASURY}/app/.treasury.log`, linesOf("treasury_dot"));
    this.write(`${node}/web/access.log`, '10.0.0.1 - - [02/Mar/2026:10:00:00 +0000] "GET /shop HTTP/1.1" 200 5\n');
    this.#link(`${node}/pods/${TREASURY}/treasury-outside`, "/");
    this.#link(`${node}/pods/${TREASURY}/treasury-loop.log`, "missing/treasury.log");
    for (const [name, target] of Object.entries({
      [`pods/${SHOP}/link/file.log`]: `../../${TREASURY}/app/0.log`,
      [`pods/${SHOP}/link/dot.log`]: `../../${TREASURY}/app/.treasury.log`,
      [`pods/${SHOP}/link/chain.log`]: `../../${TREASURY}/docker/0.log`,
      [`pods/${SHOP}/link/directory`]: `../../${TREASURY}`,
      [`pods/${SHOP}/link/root`]: "../..",
      "web/link.log": `../pods/${TREASURY}/app/0.log`,
      "web/pods": "../pods",
      "links/fake_shop_1.log": `../pods/${TREASURY}/app/0.log`,
    }))
      this.#link(`${node}/${name}`, target);
  }
}
