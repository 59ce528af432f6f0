/** One application server: PHP-FPM with Debian's php.ini, and a directory of releases with a `current` symlink. */

import { renameSync, symlinkSync } from "node:fs";
import { acceptsConnections, type Service } from "../harness/service.js";
import type { Workspace } from "../harness/workspace.js";
import { type Release, writeRelease } from "../shop/release.js";

export class Instance {
  readonly name: string;
  readonly port: number;
  readonly logs: { readonly laravel: string; readonly php: string; readonly fpm: string };
  readonly invoiceDirectory: string;
  readonly service: Service;
  readonly #workspace: Workspace;
  readonly #settings: Readonly<Record<string, string>>;
  #releaseCount = 0;

  constructor(workspace: Workspace, name: string, port: number, settings: Readonly<Record<string, string>>) {
    this.name = name;
    this.port = port;
    this.logs = { laravel: `${name}/laravel.log`, php: `${name}/php-error.log`, fpm: `${name}/php8.2-fpm.log` };
    this.invoiceDirectory = workspace.directory(`srv/${name}/shared/invoices`);
    this.#workspace = workspace;
    this.#settings = {
      ...settings,
      LOG_PATH: workspace.logFile(this.logs.laravel),
      INVOICE_PATH: this.invoiceDirectory,
    };
    this.service = workspace.service({
      command: "php-fpm8.2",
      args: ["--nodaemonize", "--fpm-config", workspace.write(`etc/${name}-fpm.conf`, this.#configuration())],
      outputFile: workspace.file(`run/${name}.out`),
      stopSignal: "SIGQUIT",
    });
  }

  /** Switches `current` to a new release. OPcache serves the previous one until the next reload. */
  install(release: Release): void {
    this.#releaseCount += 1;
    const relative = `srv/${this.name}/releases/${this.#releaseCount}`;
    const directory = this.#workspace.directory(relative);
    writeRelease("php", release, directory);
    this.#workspace.directory(`${relative}/bootstrap/cache`);
    const settings = { ...this.#settings, APP_VERSION: release.version, ...release.settings };
    const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`);
    this.#workspace.write(`${relative}/.env`, lines.join(""));

    const current = this.#workspace.file(`srv/${this.name}/current`);
    symlinkSync(directory, `${current}.new`);
    renameSync(`${current}.new`, current);
  }

  reload(): void {
    this.service.signal("SIGUSR2");
  }

  /** Stops PHP-FPM gracefully if it is running, starts it, and waits until it listens. */
  async restart(): Promise<void> {
    await this.service.stop();
    await this.service.startUntil(() => acceptsConnections(this.port));
  }

  #configuration(): string {
    return `[global]
error_log = ${this.#workspace.logFile(this.logs.fpm)}
process_control_timeout = 10s

[www]
listen = 127.0.0.1:${this.port}
pm = dynamic
pm.max_children = 8
pm.start_servers = 2
pm.min_spare_servers = 1
pm.max_spare_servers = 3
request_terminate_timeout = 30s
php_admin_value[error_log] = ${this.#workspace.logFile(this.logs.php)}
`;
  }
}
