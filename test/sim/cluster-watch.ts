/**
 * Checks the cluster's internal invariants as it runs. Each vertex has the oracle's value, record states never regress,
 * and incarnations grow. Acknowledged replicas exist, and nothing accumulates.
 */

import type { JobId, NodeId } from "../../src/base/ids.js";
import type { JobRecord } from "../../src/cluster/job/job-record.js";
import { decodeRecord } from "../../src/cluster/job/record-codec.js";
import type { View } from "../../src/cluster/member.js";
import { isRetired } from "../../src/cluster/member.js";
import { isTerminal, JOB_STATES, type JobState } from "../../src/job/status.js";
import { LEAF_BYTES, vertexName } from "../../src/job/tree.js";
import type { DriverPorts } from "../../src/node/driver/driver-config.js";
import type { Exchange } from "../../src/ports/exchange.js";
import type { Store } from "../../src/ports/store.js";
import { InvariantError } from "./invariants.js";
import { Oracle } from "./oracle.js";
import type { SimulatedCluster, Watcher } from "./simulated-cluster.js";
import type { SimulatedNode } from "./simulated-node.js";
import type { Tally } from "./tally.js";
import type { ToyContent } from "./toy-content.js";

/** A node sends at most one request per member for each vertex of its jobs. */
const MAX_OPEN_PULLS = 2000;
/** Executor tasks, the driver's own timer, plans, and a shutdown announcement. */
const MAX_OPEN_TIMERS = 200;
/** An idle node has only the timer that drives it. */
const IDLE_TIMERS = 1;

/** Observations that other components react to. */
export interface Sightings {
  copySent(node: NodeId, id: JobId): void;
  ended(node: NodeId, id: JobId): void;
  letGo(id: JobId): void;
}

export class ClusterWatch implements Watcher {
  readonly oracle = new Oracle();
  readonly #tally: Tally;
  readonly #values = new Map<string, Uint8Array>();
  readonly #recordStates = new Map<string, JobState>();
  /** The manifest in each node's record of a job, including expired records. */
  readonly #manifests = new Map<string, string>();
  readonly #letGo = new Map<string, string | undefined>();
  readonly #decoded = new WeakMap<Uint8Array, JobRecord>();
  readonly #incarnations = new Map<string, number>();
  /** The last view checked for each node. */
  readonly #checked = new Map<NodeId, View>();
  readonly #leaves = new Set<string>();
  sightings: Sightings | undefined;
  /** Leaves scanned in total, and distinct leaves. */
  scannedLeaves = 0;

  constructor(tally: Tally) {
    this.#tally = tally;
  }

  get distinctLeaves(): number {
    return this.#leaves.size;
  }

  readonly onPlanned: NonNullable<Watcher["onPlanned"]> = (manifest, files) => this.oracle.planned(manifest, files);

  readonly onWidened: NonNullable<Watcher["onWidened"]> = (narrow, wide) => {
    this.#tally.add("lateTypes");
    this.oracle.widened(narrow, wide);
  };

  readonly onScanned = ({ name, generation }: ToyContent, start: number, end: number): void => {
    for (let at = start; at < end; at += LEAF_BYTES) {
      this.scannedLeaves += 1;
      this.#leaves.add(`${name}/${generation}/${at}/${Math.min(end, at + LEAF_BYTES)}`);
    }
  };

  watch(ports: DriverPorts, self: NodeId): DriverPorts {
    this.#forgetRecords(self);
    return {
      ...ports,
      exchange: this.#watchExchange(ports.exchange, self),
      store: this.#watchStore(ports.store, self),
    };
  }

  /** Called periodically while the cluster runs. */
  observe({ nodes }: SimulatedCluster): void {
    for (const node of nodes) {
      this.#checkIncarnations(node);
      if (node.openPulls > MAX_OPEN_PULLS) throw new InvariantError(`${node.id} has ${node.openPulls} pulls open`);
      const { openTimers } = node.process;
      if (openTimers > MAX_OPEN_TIMERS) throw new InvariantError(`${node.id} has ${openTimers} timers open`);
    }
  }

  /** Describes idle nodes that still have something open, or returns undefined if there are none. */
  describeLeaks({ nodes }: SimulatedCluster): string | undefined {
    const leaking = nodes.filter((node) => {
      if (node.openPulls === 0 && node.process.openTimers <= IDLE_TIMERS) return false;
      return node.driver?.jobs().every((job) => isTerminal(job.state)) === true;
    });
    if (leaking.length === 0) return undefined;
    return leaking.map((node) => `${node.id}: ${node.openPulls} pulls, ${node.process.openTimers} timers`).join("; ");
  }

  /** Describes a job whose outcome differs between nodes or is shown by only one, or returns undefined. */
  describeDispute({ nodes }: SimulatedCluster): string | undefined {
    const ends = new Map<JobId, string>();
    for (const node of nodes) {
      for (const { id, state, manifestDigest, coverage, missing, error } of node.driver?.jobs() ?? []) {
        const end = isTerminal(state) ? JSON.stringify({ state, manifestDigest, coverage, missing, error }) : state;
        const other = ends.get(id) ?? end;
        if (other !== end) return `job ${id}, which ended as ${other}, and on ${node.id} as ${end}`;
        ends.set(id, end);
      }
    }
    return undefined;
  }

  #watchExchange(exchange: Exchange, self: NodeId): Exchange {
    return {
      start: (handlers) => exchange.start(handlers),
      describe: (from, question, done) => exchange.describe(from, question, done),
      ask: (holder, request, events) => exchange.ask(holder, request, events),
      fetchRecord: (from, id, done) => exchange.fetchRecord(from, id, done),
      replicate: (to, record, done) => {
        const decoded = this.#decode(record);
        if (decoded !== undefined) this.sightings?.copySent(self, decoded.manifest.jobId);
        exchange.replicate(to, record, done);
      },
      pull: (from, request, events) =>
        exchange.pull(from, request, {
          ...events,
          onProgress: (progress) => events.onProgress(progress),
          onLocations: (...given) => events.onLocations?.(...given),
          onFailure: (failure, detail) => events.onFailure(failure, detail),
          onPartial: (...given) => {
            const [partial] = given;
            // Preview partials have no other use, so previews are checked when they are shown.
            if (request.previewMs !== undefined) return events.onPartial(...given);
            const { manifestDigest, vertex, want } = request;
            const isPart = want !== undefined && want.kind !== "value";
            const names = want?.kind === "slices" ? want.finished.map((each) => vertexName(each.vertex)) : [vertex];
            const right = isPart
              ? this.oracle.part(manifestDigest, names, want.part)
              : this.oracle.vertex(manifestDigest, vertex);
            if (right === undefined || !(partial instanceof Uint8Array) || !isEqual(partial, right)) {
              throw new InvariantError(`${self} accepts a wrong value of ${vertex} from ${from.id}`);
            }
            this.#tally.add("vertices");
            if (isPart) this.#tally.add(want.kind === "part" ? "parts" : "slices");
            events.onPartial(...given);
          },
        }),
    };
  }

  #watchStore(store: Store, self: NodeId): Store {
    return {
      ...store,
      putVertex: (key, partial) => {
        const known = this.#values.get(key);
        if (known !== undefined && !isEqual(known, partial)) {
          throw new InvariantError(`${self} has a conflicting value for vertex ${key}`);
        }
        this.#values.set(key, partial);
        store.putVertex(key, partial);
      },
      putRecord: (id, bytes, done) => {
        const record = this.#decode(bytes);
        if (record === undefined) throw new InvariantError(`${self} stores a record of job ${id} that does not decode`);
        const { state, manifestDigest } = record;
        this.#checkRecordState(self, id, state);
        this.#manifests.set(`${self}/${id}`, manifestDigest);
        if (isTerminal(state) && this.#letGo.get(`${self}/${id}`) === manifestDigest) {
          throw new InvariantError(`${self} resurrected job ${id} after it expired`);
        }
        store.putRecord(id, bytes, (durable) => {
          done(durable);
          if (durable && isTerminal(state)) this.sightings?.ended(self, id);
        });
      },
      deleteRecord: (id) => {
        this.#recordStates.delete(`${self}/${id}`);
        this.#letGo.set(`${self}/${id}`, this.#manifests.get(`${self}/${id}`));
        this.sightings?.letGo(id);
        store.deleteRecord(id);
      },
    };
  }

  /** The same bytes go to several nodes. */
  #decode(bytes: Uint8Array): JobRecord | undefined {
    const known = this.#decoded.get(bytes);
    if (known !== undefined) return known;
    const record = decodeRecord(bytes);
    if (record !== undefined) this.#decoded.set(bytes, record);
    return record;
  }

  /** A job's stored state only advances, unless an earlier write was lost. */
  #checkRecordState(self: NodeId, id: JobId, state: JobState): void {
    const key = `${self}/${id}`;
    const before = this.#recordStates.get(key) ?? "RUNNING";
    if (JOB_STATES.indexOf(state) < JOB_STATES.indexOf(before)) {
      throw new InvariantError(`${self} stores job ${id} as ${state} after ${before}`);
    }
    this.#recordStates.set(key, state);
  }

  /** A new generation may have lost the writes of the previous one. */
  #forgetRecords(self: NodeId): void {
    for (const known of [this.#recordStates, this.#letGo]) {
      for (const key of known.keys()) if (key.startsWith(`${self}/`)) known.delete(key);
    }
  }

  #checkIncarnations(node: SimulatedNode): void {
    const view = node.driver?.view();
    if (view === undefined || this.#checked.get(node.id) === view) return;
    this.#checked.set(node.id, view);
    for (const member of view.members) {
      const { id, incarnation } = member;
      if (member.state === "left" && !isRetired(member)) {
        throw new InvariantError(`${node.id} excludes ${id}, which was never retired`);
      }
      // Under one issuer, a node's own incarnation grows across restarts. Those of other members grow within each run.
      const key = `${node.issuer}/${id === node.id ? id : `${node.id}/${node.lives}/${id}`}`;
      const before = this.#incarnations.get(key) ?? 0;
      if (incarnation < before)
        throw new InvariantError(`${node.id} saw ${id} at ${before} and then at ${incarnation}`);
      this.#incarnations.set(key, incarnation);
    }
  }
}

const isEqual = (left: Uint8Array, right: Uint8Array): boolean => Buffer.compare(left, right) === 0;
