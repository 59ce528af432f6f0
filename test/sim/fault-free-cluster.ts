/** A simulated cluster without faults, for tests that observe the behavior of its nodes. */

import { nodeId } from "../../src/base/ids.js";
import { type Protocol, protocolWith } from "../../src/cluster/protocol.js";
import type { Cancel, Clock } from "../../src/ports/clock.js";
import { RandomStream } from "../support/random-stream.js";
import { replacing } from "./mutation.js";
import type { ExchangeServers } from "./simulated-exchange.js";
import { NO_NUISANCE, SimulatedNetwork } from "./simulated-network.js";
import { addressOf, type NodeSetup, SimulatedNode } from "./simulated-node.js";
import { SimulatedDisk } from "./simulated-store.js";
import { SimulatedTime } from "./simulated-time.js";
import { Tally } from "./tally.js";
import type { ToyFile } from "./toy-engine.js";
import { ToySources } from "./toy-sources.js";
import { Trace } from "./trace.js";

/** A scan that produced a value. */
interface Scan {
  readonly node: string;
  readonly range: string;
  readonly atMs: number;
}

/** Its scans are recorded. */
export class FaultFreeCluster {
  readonly time = new SimulatedTime();
  readonly scans: Scan[] = [];
  /** Includes the scans that were abandoned. */
  startedScans = 0;
  /** Thread time spent on scans that were abandoned because another node finished first. */
  wastedMs = 0;
  /** Every merge of a hash bucket and every finish that has started. */
  readonly merges: { readonly node: string; readonly name: string }[] = [];
  /** Set this before the first node starts. */
  hasRuns = false;
  /** Bytes of all scans, including those that were abandoned. */
  scannedBytes = 0;
  /** Added to the duration of each merge and finish. */
  mergeDelayMs = 0;
  /** Every job record that was sent to a peer. */
  readonly replicas: { readonly to: string; readonly record: Uint8Array }[] = [];
  readonly sources: ToySources;
  readonly #files: readonly ToyFile[];
  readonly #leafMs: number;
  readonly #protocol: Protocol;
  readonly #spanLevel: number;
  readonly #servers: ExchangeServers = new Map();
  readonly #trace = new Trace(this.time, undefined);
  readonly #network = new SimulatedNetwork(this.time, 1, NO_NUISANCE, this.#trace, new Tally());

  constructor(files: readonly ToyFile[], leafMs: number, changes: Partial<Protocol> = {}, spanLevel = 0) {
    this.#files = files;
    this.sources = new ToySources(files);
    this.#protocol = protocolWith(changes);
    this.#leafMs = leafMs;
    this.#spanLevel = spanLevel;
  }

  #delayed(clock: Clock, run: () => Cancel): Cancel {
    if (this.mergeDelayMs === 0) return run();
    let cancel = clock.setTimer(this.mergeDelayMs, () => {
      cancel = run();
    });
    return () => cancel();
  }

  start(name: string, seed?: string, changes: Partial<NodeSetup> = {}): SimulatedNode {
    const leafMs = this.#leafMs;
    const node = new SimulatedNode({
      id: nodeId(name),
      seeds: seed === undefined ? [] : [addressOf(nodeId(seed))],
      time: this.time,
      network: this.#network,
      disk: new SimulatedDisk(this.time, new RandomStream(1, name), { fsyncMs: 0, tornWrites: 0 }),
      servers: this.#servers,
      random: new RandomStream(1, `node ${name}`),
      lateness: new RandomStream(1, `lateness ${name}`),
      skewMs: 0,
      incarnationOf: (generation) => generation,
      protocol: this.#protocol,
      toy: {
        files: this.#files,
        sources: this.sources,
        spanLevel: { kind: "range", level: this.#spanLevel, ...(this.hasRuns && { hasRuns: true }) },
        taskMs: (leaves) => leafMs * leaves,
      },
      threads: 2,
      ...changes,
      decorate: (ports) => ({
        ...ports,
        exchange: replacing(ports.exchange, {
          replicate: (to, record, done) => {
            this.replicas.push({ to: to.id, record });
            ports.exchange.replicate(to, record, done);
          },
        }),
        executor: {
          threads: ports.executor.threads,
          slices: ports.executor.slices,
          merge: (map, partials, events, options) => {
            if (options?.first && options.part?.bits)
              this.merges.push({ node: name, name: `bucket ${options.part.prefix}` });
            return this.#delayed(ports.clock, () => ports.executor.merge(map, partials, events, options));
          },
          finish: (...given) => {
            this.merges.push({ node: name, name: "finish" });
            return this.#delayed(ports.clock, () => ports.executor.finish(...given));
          },
          scan: (task, events) => {
            const range = task.ranges.map(({ fileName, start }) => `${fileName}@${start}`).join();
            const atMs = this.time.nowMs;
            this.startedScans += 1;
            let countedBytes = 0;
            const count = (doneBytes: number): void => {
              this.scannedBytes += doneBytes - countedBytes;
              countedBytes = doneBytes;
            };
            const cancel = ports.executor.scan(task, {
              ...events,
              onProgress: (doneBytes) => {
                count(doneBytes);
                events.onProgress?.(doneBytes);
              },
              onDone: (partial) => {
                count(
                  task.ranges.slice(0, partial.stoppedAt?.spans).reduce((sum, { start, end }) => sum + end - start, 0),
                );
                this.scans.push({ node: name, range, atMs });
                events.onDone(partial);
              },
            });
            return () => {
              this.wastedMs += this.time.nowMs - atMs;
              cancel();
            };
          },
        },
      }),
    });
    node.start();
    return node;
  }
}
