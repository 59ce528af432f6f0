/** Two nodes that keep the same sources in one directory. The owner has all the logs, and the peer may have other settings. */

import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { withNode } from "../../../src/client/remote/connect.js";
import { localNode } from "../../../src/client/remote/default-node.js";
import { segmentsIn } from "../../support/clusters/keep-cluster.js";
import type { NodeProcess, Processes } from "../../support/node-process.js";
import { runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { freeListeners, nodeFile } from "../../support/spawn-node.js";
import type { LogRecord, Storage } from "./scenario.js";

interface Source {
  readonly name: string;
  readonly input: string;
  readonly storage: Storage;
}

const POLL_MS = 500;

/** Polls less often than `until`, because each look costs a call or a process. */
const poll = (what: string, holds: () => Promise<boolean> | boolean): Promise<boolean> =>
  eventually(async () =>
    (await holds()) ? { found: true, seen: what } : await setTimeout(POLL_MS, { seen: `waiting for ${what}` }),
  );

const untilState = (observer: NodeProcess, member: NodeProcess, state: string): Promise<boolean> =>
  withNode(observer.grpc, (client) =>
    poll(`a member to be ${state}`, async () =>
      (await client.members()).some((seen) => seen.id === member.id && seen.state === state),
    ),
  );

export class NodePair {
  readonly owner: NodeProcess;
  readonly peer: NodeProcess;
  readonly #directory: string;

  private constructor(directory: string, owner: NodeProcess, peer: NodeProcess) {
    this.#directory = directory;
    this.owner = owner;
    this.peer = peer;
  }

  /** `build` is a built checkout, by default this one. With a restricted owner, every client uses the peer. */
  static async start(
    processes: Processes,
    sources: readonly Source[],
    build: string | undefined,
    isRestricted = false,
  ): Promise<NodePair> {
    const created = (name: string): string => {
      mkdirSync(join(processes.directory, name), { recursive: true });
      return join(processes.directory, name);
    };
    const start = (name: string, flags: readonly string[]): Promise<NodeProcess> =>
      processes.command(process.execPath, [
        ...[
          nodeFile(build),
          ...freeListeners(),
          "--name",
          name,
          "--threads",
          "1",
          ...flags,
          "--keep-delay",
          "1s",
          "--keep-min-free",
          "0",
        ],
        ...[
          "--data-dir",
          join(processes.directory, name),
          "--keep-in",
          isRestricted && name === "owner" ? "cluster" : created("kept"),
        ],
        ...sources.flatMap((source) => (source.storage.isKept ? ["--keep", `${source.name}=3650d`] : [])),
      ]);
    const offer = (name: string, input: string, zone: string): readonly string[] => [
      ...["--logs", `${name}=${input}`],
      ...(zone === "UTC" ? [] : ["--log-tz", `${name}=${zone}`]),
    ];
    const own = sources.flatMap(({ name, input, storage }) => offer(name, input, storage.zone));
    const empty = sources.flatMap(({ name, storage }) =>
      offer(name, created(`empty-${name}`), storage.sharesZone ? storage.zone : "Europe/Berlin"),
    );
    if (isRestricted) {
      const full = await start("peer", ["--new-cluster", ...empty]);
      const dataDir = join(processes.directory, "peer");
      const { stdout: token } = await runClient([
        "cluster",
        "token",
        "--restricted",
        "--sources",
        sources.map(({ name }) => name).join(),
        "--data-dir",
        dataDir,
      ]);
      const restricted = await start("owner", ["--join", full.listen, "--token", token.trim(), ...own]);
      const grpc = localNode(dataDir);
      await untilState({ ...full, grpc }, restricted, "alive");
      return new NodePair(processes.directory, { ...restricted, grpc }, { ...full, grpc });
    }
    const owner = await start("owner", own);
    const peer = await start("peer", ["--join", owner.listen, ...empty]);
    await Promise.all([untilState(owner, peer, "alive"), untilState(peer, owner, "alive")]);
    return new NodePair(processes.directory, owner, peer);
  }

  /** Waits until the segments have these records, according to `zstd`. */
  async untilKept(source: string, records: readonly LogRecord[]): Promise<void> {
    await poll(`the segments of ${source}`, () => {
      const segments = segmentsIn(join(this.#directory, "kept", source));
      const { stdout, error } = spawnSync("zstd", ["-dcq", ...segments], { encoding: "latin1", maxBuffer: 2 ** 28 });
      if (error !== undefined) throw error;
      const kept = new Set(stdout.match(/u\d+u/g));
      return records.every(({ values }) => kept.has(String(values.uid)));
    });
  }

  /** The number of files in which the owner stores columns. */
  get columnFiles(): number {
    const columns = join(this.#directory, "owner", "columns");
    const entries = existsSync(columns) ? readdirSync(columns, { recursive: true, withFileTypes: true }) : [];
    return entries.filter((entry) => entry.isFile()).length;
  }

  /** Resolves once the peer has noticed. */
  async killOwner(): Promise<void> {
    this.owner.process.kill("SIGKILL");
    await untilState(this.peer, this.owner, "dead");
  }

  async retireOwner(): Promise<void> {
    await withNode(this.peer.grpc, (client) => client.retire(this.owner.id));
  }
}
