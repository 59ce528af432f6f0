/** The temporary directory and the processes of one run. */

import { execFile } from "node:child_process";
import { chownSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { ScriptError } from "../../../command-line.js";
import { SEARCH_PATH } from "./programs.js";
import { Service, type ServiceDefinition } from "./service.js";

/** Under root, servers run as `nobody`: some refuse to run as root, and root ignores file permissions. */
const ACCOUNT = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

const open = new Set<Workspace>();
let isShuttingDown = false;

export class Workspace {
  readonly root = mkdtempSync(join(tmpdir(), "shop-"));
  readonly #services: Service[] = [];
  readonly #commands: Promise<unknown>[] = [];
  readonly #cleanups: (() => unknown)[] = [];
  readonly #processOptions = {
    ...ACCOUNT,
    cwd: this.root,
    env: { PATH: SEARCH_PATH, HOME: this.root, TZ: "UTC", LANG: "C.UTF-8" },
  };
  #closed: Promise<void> | undefined;

  constructor() {
    open.add(this);
    if (ACCOUNT) chownSync(this.root, ACCOUNT.uid, ACCOUNT.gid);
  }

  /** Creates a directory that the servers can write to, and returns its absolute path. */
  directory(relative: string): string {
    this.#requireOpen();
    const path = join(this.root, relative);
    if (existsSync(path)) return path;
    this.directory(dirname(relative));
    mkdirSync(path);
    if (ACCOUNT) chownSync(path, ACCOUNT.uid, ACCOUNT.gid);
    return path;
  }

  /** Returns the absolute path of a file, after creating its directory. */
  file(relative: string): string {
    this.directory(dirname(relative));
    return join(this.root, relative);
  }

  /** Like `file`, for a log that belongs in the recording. */
  logFile(relative: string): string {
    return this.file(join("log", relative));
  }

  /** Writes a file, and returns its absolute path. */
  write(relative: string, text: string): string {
    const path = this.file(relative);
    writeFileSync(path, text);
    if (ACCOUNT) chownSync(path, ACCOUNT.uid, ACCOUNT.gid);
    return path;
  }

  /** Defines a service that is stopped when the workspace closes. It is not started yet. */
  service(definition: ServiceDefinition): Service {
    this.#requireOpen();
    const service = new Service(definition, this.#processOptions);
    this.#services.push(service);
    return service;
  }

  /** Runs a command to completion. Rejects if its exit code is not 0. */
  async run(command: string, args: readonly string[]): Promise<void> {
    const finished = promisify(execFile)(command, args, this.#processOptions);
    this.#commands.push(finished);
    await finished;
  }

  /** Registers a step that runs when the workspace closes, before the services stop. */
  onClose(cleanup: () => unknown): void {
    this.#cleanups.push(cleanup);
  }

  /** Stops the services and deletes the directory. Idempotent. */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  /** The last resort when the recorder exits on an uncaught error. */
  destroy(): void {
    for (const service of this.#services) void service.kill();
    rmSync(this.root, { recursive: true, force: true, maxRetries: 5 });
  }

  async #close(): Promise<void> {
    await Promise.allSettled(this.#cleanups.map(async (cleanup) => await cleanup()));
    for (const service of this.#services.toReversed()) await service.close();
    await Promise.allSettled(this.#commands);
    // Deleting a database takes seconds, and a blocking call would pause the traffic of the other runs.
    await rm(this.root, { recursive: true, force: true, maxRetries: 5 });
    open.delete(this);
  }

  #requireOpen(): void {
    if (isShuttingDown || this.#closed !== undefined) throw new ScriptError("the run was interrupted");
  }
}

/** Closes all workspaces, and prevents further runs from starting servers. */
export async function closeWorkspaces(): Promise<void> {
  isShuttingDown = true;
  await Promise.allSettled([...open].map((workspace) => workspace.close()));
}

process.once("exit", () => {
  for (const workspace of open) workspace.destroy();
});
