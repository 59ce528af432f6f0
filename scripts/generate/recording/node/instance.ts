/** One Node.js process of the shop. Its standard output and standard error go to one file, as under a process manager. */

import { join } from "node:path";
import { acceptsConnections, type Service } from "../harness/service.js";
import type { Workspace } from "../harness/workspace.js";
import { type Release, writeRelease } from "../shop/release.js";

export class Instance {
  readonly name: string;
  readonly port: number;
  readonly log: string;
  readonly service: Service;
  readonly #workspace: Workspace;
  readonly #settings: Readonly<Record<string, string>>;

  constructor(workspace: Workspace, name: string, port: number, settings: Readonly<Record<string, string>>) {
    this.name = name;
    this.port = port;
    this.log = `shop/${name}.log`;
    this.#workspace = workspace;
    this.#settings = { ...settings, NODE_ENV: "production", INSTANCE: name, PORT: String(port) };
    const directory = workspace.directory(`srv/${name}`);
    this.service = workspace.service({
      command: process.execPath,
      args: [`--env-file=${join(directory, ".env")}`, join(directory, "server.cjs")],
      outputFile: workspace.logFile(this.log),
    });
  }

  /** Replaces the files. They take effect at the next start. */
  install(release: Release): void {
    writeRelease("node", release, this.#workspace.directory(`srv/${this.name}`));
    const settings = { ...this.#settings, VERSION: release.version, ...release.settings };
    const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`);
    this.#workspace.write(`srv/${this.name}/.env`, lines.join(""));
  }

  /** Stops the process gracefully if it is running, starts it, and waits until it listens. */
  async restart(): Promise<void> {
    await this.service.stop();
    await this.service.startUntil(() => acceptsConnections(this.port));
  }
}
