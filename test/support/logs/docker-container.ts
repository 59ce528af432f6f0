/** Simulates a container's directory and the json-file driver, after `container/container.go` and `loggerutils/logfile.go` in Moby. */

import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { appendFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { gzipSync } from "node:zlib";

/** In the environment and the command line of every container, and in two labels of each service. */
export const CONTAINER_SECRET = "hunter2-canary";

export class DockerContainer {
  readonly id = randomBytes(32).toString("hex");
  readonly directory: string;
  readonly config: string;
  readonly log: string;
  readonly #service: string | undefined;

  /** With a `service`, it belongs to the Compose project `shop`. */
  constructor(root: string, name: string, service?: string) {
    this.directory = join(root, this.id);
    this.config = join(this.directory, "config.v2.json");
    this.log = join(this.directory, `${this.id}-json.log`);
    this.#service = service;
    mkdirSync(this.directory, { recursive: true });
    for (const file of ["hostconfig.json", "hostname", "hosts"])
      writeFileSync(join(this.directory, file), CONTAINER_SECRET);
    this.rename(name);
    writeFileSync(this.log, "");
  }

  rename(name: string): void {
    const service = this.#service;
    const labels = service && {
      "com.docker.compose.project": "shop",
      "com.docker.compose.service": service,
      "com.docker.compose.config-hash": "1f",
      tier: `${service}-tier`,
      "backup.url": `postgres://ann:${CONTAINER_SECRET}@db`,
      "traefik.http.middlewares.a.basicauth.users": `ann:${CONTAINER_SECRET}`,
    };
    const config = {
      Image: `${service ?? "busybox"}:1`,
      Env: [`PASSWORD=${CONTAINER_SECRET}`],
      Cmd: [CONTAINER_SECRET],
      Labels: labels ?? null,
    };
    const temporary = join(this.directory, ".tmp-config.v2.json123");
    writeFileSync(
      temporary,
      JSON.stringify({ ID: this.id, Name: `/${name}`, Image: "sha256:0", Args: [CONTAINER_SECRET], Config: config }),
    );
    renameSync(temporary, this.config);
  }

  write(line: string, timeMs = Date.now(), stream = "stdout"): void {
    appendFileSync(
      this.log,
      `${JSON.stringify({ log: `${line}\n`, stream, time: new Date(timeMs).toISOString().replace("Z", "000001Z") })}\n`,
    );
  }

  /** Logs the output of a program until it exits. */
  async run(command: string, ...flags: readonly string[]): Promise<void> {
    const child = spawn(command, flags);
    const copy = async (stream: "stdout" | "stderr"): Promise<void> => {
      for await (const line of createInterface(child[stream])) this.write(line, Date.now(), stream);
    };
    await Promise.all([copy("stdout"), copy("stderr")]);
  }

  /** As with `max-file: 3` and `compress: true`. */
  rotate(): void {
    const { log } = this;
    if (existsSync(`${log}.1.gz`)) renameSync(`${log}.1.gz`, `${log}.2.gz`);
    renameSync(log, `${log}.1`);
    writeFileSync(log, "");
    // Docker puts JSON in the header's extra field.
    const [plain, extra] = [gzipSync(readFileSync(`${log}.1`)), Buffer.from(JSON.stringify({ lastTime: new Date() }))];
    plain[3] = 4;
    writeFileSync(
      `${log}.1.gz`,
      Buffer.concat([plain.subarray(0, 10), Buffer.of(extra.length, 0), extra, plain.subarray(10)]),
    );
    rmSync(`${log}.1`);
  }

  remove(): void {
    rmSync(this.directory, { recursive: true });
  }
}
