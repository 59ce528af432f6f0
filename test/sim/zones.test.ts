/** Two zones with 100 ms between them, with production drivers over the simulated network. */

import { describe, expect, test } from "vitest";
import { nodeId } from "../../src/base/ids.js";
import { type Protocol, protocolWith } from "../../src/cluster/protocol.js";
import type { PulledWant } from "../../src/cluster/reduction/reduction-events.js";
import { DEFAULT_DEADLINE_MS, DEFAULT_MAX_RESULT_BYTES, jobIdOf } from "../../src/job/request.js";
import { inMemory } from "../../src/job/result.js";
import { LEAF_BYTES } from "../../src/job/tree.js";
import type { DriverPorts } from "../../src/node/driver/driver-config.js";
import type { FinishedJob } from "../../src/node/node-service.js";
import { idleNode } from "./idle-node.js";
import { oracleTable } from "./oracle.js";
import type { ExchangeServers } from "./simulated-exchange.js";
import { NO_NUISANCE, SimulatedNetwork } from "./simulated-network.js";
import { addressOf, type SimulatedNode } from "./simulated-node.js";
import { SimulatedTime } from "./simulated-time.js";
import { submitJob } from "./submit-job.js";
import { Tally } from "./tally.js";
import type { ToyFile } from "./toy-sources.js";
import { Trace } from "./trace.js";

const zoneOf = (index: number): string => (index % 2 === 0 ? "east" : "west");
const SHARED: readonly ToyFile[] = [{ source: "web", path: "access.log", node: null, sizeBytes: 48 * LEAF_BYTES }];
const privateFiles = (nodes: number): readonly ToyFile[] =>
  Array.from({ length: nodes }, (_, at) => ({
    source: "web",
    path: `${at}.log`,
    node: nodeId(`n${at}`),
    sizeBytes: 6 * LEAF_BYTES,
  }));

/** Starts `count` nodes that alternate between the zones, and records each partial that crosses between them. */
function startZones(count: number, files: readonly ToyFile[], changes: Partial<Protocol> = {}) {
  const time = new SimulatedTime();
  const network = new SimulatedNetwork(time, 1, NO_NUISANCE, new Trace(time, undefined), new Tally());
  network.zoneDelayMs = 50;
  const servers: ExchangeServers = new Map();
  const toy = { files, spanLevel: { kind: "range", level: 0 } as const, taskMs: (mib: number) => 200 * mib };
  const crossed: (PulledWant | undefined)[] = [];
  const nodes = Array.from({ length: count }, (_, index) => {
    const zone = zoneOf(index);
    const decorate = (ports: DriverPorts): DriverPorts => {
      const pull = ports.exchange.pull.bind(ports.exchange);
      ports.exchange.pull = (from, request, events) =>
        pull(from, request, {
          ...events,
          onPartial: (...partial) => {
            if (from.zone !== zone) crossed.push(request.want);
            events.onPartial(...partial);
          },
        });
      return ports;
    };
    const seeds = index === 0 ? [] : [addressOf(nodeId("n0"))];
    const setup = { time, network, servers, seeds, toy, decorate, protocol: protocolWith(changes) };
    return idleNode(nodeId(`n${index}`), 1, { ...setup, description: { zone } });
  });
  for (const node of nodes) node.start();
  time.runUntil(8000);
  const expectExact = (finished: () => FinishedJob | undefined): void => {
    time.runUntil(time.nowMs + 60_000, () => finished() !== undefined);
    const table = finished()?.table;
    expect(table && inMemory(table)).toEqual(oracleTable(files));
  };
  const [east, west] = nodes;
  if (east === undefined || west === undefined) throw new Error("each zone needs a node");
  return { time, nodes, east, west, crossed, expectExact };
}

function resultAt(node: SimulatedNode, key: string): () => FinishedJob | undefined {
  let finished: FinishedJob | undefined;
  node.driver?.result(jobIdOf(key), (job) => {
    finished = job;
  });
  return () => finished;
}

describe.each([2, 4])("with %i nodes per zone", (perZone) => {
  const count = 2 * perZone;

  describe.each([
    ["a shared source", SHARED],
    ["private sources", privateFiles(count)],
  ])("and %s", (_, files) => {
    test("one partial crosses between the zones", () => {
      const { east, crossed, expectExact } = startZones(count, files);
      expectExact(submitJob(east));
      expect(crossed).toMatchObject([{ kind: "value" }]);
    });

    test("one slice per hash bucket crosses, if the groups do not fit on one node", () => {
      const { east, crossed, expectExact } = startZones(count, files, { inlineBytes: 1, partBytes: 400 });
      expectExact(submitJob(east));
      const buckets = crossed.flatMap((want) => (want?.kind === "slice" || want?.kind === "slices" ? [want.part] : []));
      expect(buckets.length).toBeGreaterThan(1);
      expect(buckets.map(({ prefix }) => prefix).sort((left, right) => left - right)).toEqual([
        ...Array(2 ** (buckets[0]?.bits ?? 0)).keys(),
      ]);
    });
  });
});

const REQUEST = {
  sql: "SELECT key, count(*)",
  allowIncomplete: false,
  deadlineMs: DEFAULT_DEADLINE_MS,
  maxResultBytes: DEFAULT_MAX_RESULT_BYTES,
};
const KEYS = ["a", "b"];

type Zones = ReturnType<typeof startZones>;

/** Crashes the east. Returns whether a disk in the west has the job at that moment. */
function loseEast({ nodes }: Zones, key: string): boolean {
  for (const node of nodes) if (node.zone === "east") node.crash();
  return nodes.some(({ zone, disk }) => zone === "west" && disk.recordOf(jobIdOf(key)) !== undefined);
}

function acknowledged(key: string, changes: Partial<Protocol> = {}): Zones {
  const zones = startZones(8, SHARED, changes);
  let isAcknowledged = false;
  zones.east.driver?.submit(key, REQUEST, () => {
    isAcknowledged = true;
  });
  zones.time.runUntil(20_000, () => isAcknowledged);
  return zones;
}

test.each([
  [2, {}],
  [1, { zoneReplicaMs: 0, acknowledgeCopies: 1 }],
])("an acknowledgment reports %i confirmed zones", (zones, changes) => {
  const { time, east } = startZones(4, SHARED, changes);
  const outcomes: unknown[] = [];
  east.driver?.submit("a", REQUEST, (outcome) => outcomes.push(outcome));
  time.runUntil(20_000, () => outcomes.length > 0);
  expect(outcomes).toMatchObject([{ zones }]);
});

describe("the loss of a zone", () => {
  test.each(KEYS)("does not lose a job that was just acknowledged: %s", (key) => {
    const zones = acknowledged(key);
    expect(loseEast(zones, key)).toBe(true);
    zones.expectExact(resultAt(zones.west, key));
  });

  test("would find the job only in that zone, if acknowledgments did not wait for a second one", () => {
    expect(KEYS.map((key) => loseEast(acknowledged(key, { zoneReplicaMs: 0 }), key))).toContain(false);
  });

  test.each(KEYS)("does not lose a result that was just shown, even if its files are gone: %s", (key) => {
    const zones = startZones(8, privateFiles(8));
    zones.east.driver?.submit(key, REQUEST, () => undefined);
    const isShown = (): boolean => zones.nodes.some(({ driver }) => driver?.jobs()[0]?.state === "COMPLETED");
    zones.time.runUntil(60_000, isShown);
    loseEast(zones, key);
    zones.expectExact(resultAt(zones.west, key));
  });
});
