/** Measures what many restricted nodes cost three full ones. The links are real, and their far ends are mocks in this process. Needs /proc. */

import { setTimeout } from "node:timers/promises";
import { assert } from "../../src/base/assert.js";
import { deflateJson } from "../../src/base/deflated-json.js";
import { digestOf } from "../../src/base/digest.js";
import { getOrCreate } from "../../src/base/get-or-create.js";
import { nodeId } from "../../src/base/ids.js";
import { issueRestrictedCertificate, newUserKey } from "../../src/credentials/certificates.js";
import { emptyPartial } from "../../src/engine/partial/vet-partial.js";
import type { LinkCall } from "../../src/generated/logmr/v1/link.js";
import type { ScanHeader } from "../../src/job/manifest.js";
import type { ListingReply } from "../../src/node/adapters/links/link-protocol.js";
import type { Replying } from "../../src/node/adapters/links/restricted/answer-call.js";
import { Uplinks } from "../../src/node/adapters/links/restricted/uplinks.js";
import { readClusterFile } from "../../src/node/security/trust.js";
import { compileStage } from "../../src/planner/compile-stage.js";
import { stateOf } from "../../src/planner/manifest-state.js";
import { holderRequestFromBytes } from "../../src/wire/holder-messages.js";
import type { ListedMember } from "../../src/wire/wire-cluster.js";
import { MixedCluster } from "../../test/support/clusters/mixed-cluster.js";
import { cpuSecondsOf, memoryBytesOf } from "../../test/support/process-usage.js";
import { readFlags, run, wholeNumber } from "../command-line.js";

const HELP = `Usage: npm run tool -- bench-links [options]

  --nodes N      restricted nodes, each with three links (default 500)
  --searches N   searches to measure (default 9)
  --seconds N    seconds of idle time to measure (default 30)
`;

const FULL_NODES = ["a", "b", "c"];
const LINE = '10.0.0.1 - - [02/Mar/2026:10:00:00 +0000] "GET /needle HTTP/1.1" 200 5 "-" "curl/8"\n';
const KIND = { source: "web", format: "combined", listedAs: digestOf("combined"), paths: ["access.log"] };
const partials = new Map<string, Uint8Array>();
const ignore = (): undefined => undefined;

const partialOf = (header: ScanHeader): Uint8Array =>
  getOrCreate(partials, JSON.stringify(header), () =>
    emptyPartial(
      header.compiledMap ? JSON.parse(header.compiledMap) : compileStage(stateOf({ ...header, files: [] })).plan.map,
    ),
  );

/** Answers a small query like a node with one access log and no match. */
async function answer(name: string, { request: call }: LinkCall, { send }: Replying): Promise<void> {
  const request = call?.$case === "ask" ? holderRequestFromBytes(call.value) : undefined;
  assert(request !== undefined, "the search is a small query");
  const list = {
    digest: digestOf(name),
    sampleFormat: "plain",
    fileCount: 1,
    scanSize: 1,
    seekOffset: 0,
    kinds: [KIND],
    notes: [],
    onDisk: [],
  };
  const listings = request.questions.map(({ glob }) => ({ files: [], lists: [{ ...list, glob }] }));
  const scanned = request.header && { partials: 1, ruledOutBytes: 0, skippedBytes: 0 };
  await send(deflateJson({ listings, scanned } satisfies ListingReply));
  if (request.header) await send(partialOf(request.header));
}

async function startMock(
  cluster: MixedCluster,
  name: string,
  { grpc, version = "", revisions = {}, semanticsVersion }: ListedMember,
): Promise<Uplinks> {
  const [file, { key, publicKey }] = [readClusterFile(cluster.path("a", "trust", "cluster.json")), newUserKey()];
  const certificate = await issueRestrictedCertificate(
    file,
    { id: nodeId(digestOf(name)), name, sources: ["web"] },
    publicKey,
  );
  const sources = [{ name: "web", isJournal: false, isKeptInCluster: false }];
  return new Uplinks({
    enrollment: { credential: { certificate, key, issuer: file.issuer }, contact: async () => grpc },
    seeds: async () => [grpc],
    ...{
      store: { getState: ignore, putState: ignore },
      log: { info: ignore, warn: ignore, error: ignore },
      onRetired: ignore,
      onRemoved: ignore,
    },
    describe: () => ({ incarnation: 1, threads: 1, zone: "", version, revisions, semanticsVersion, sources }),
    onCall: (call, reply) => answer(name, call, reply),
  });
}

async function measure(cluster: MixedCluster, label: string, searches: number, seconds: number): Promise<void> {
  const pids = Object.values(cluster.nodes).map((node) => node.process.pid);
  const cpuSeconds = (): number => pids.reduce<number>((sum, pid) => sum + cpuSecondsOf(pid).own, 0) / pids.length;
  const search = async (): Promise<number> => {
    const startedMs = performance.now();
    const { code, stdout, stderr } = await cluster.run(["search", "needle", "web:"]);
    assert(code === 0 && stdout.split("/needle").length === FULL_NODES.length + 1, `the search is exact: ${stderr}`);
    return performance.now() - startedMs;
  };
  await search();
  const [times, before]: [number[], number] = [[], cpuSeconds()];
  while (times.length < searches) times.push(await search());
  const searched = cpuSeconds();
  await setTimeout(seconds * 1000);
  const medianMs = times.sort((left, right) => left - right)[times.length >> 1] ?? 0;
  const peakMb = Math.max(...pids.map((pid) => memoryBytesOf(pid, "VmHWM"))) / 1e6;
  const [cpuMs, idle] = [(1000 * (searched - before)) / searches, (100 * (cpuSeconds() - searched)) / seconds];
  console.log(
    `${label}: a search takes ${medianMs.toFixed(0)} ms, and ${cpuMs.toFixed(0)} ms of CPU time per full node; idle ${idle.toFixed(1)}% of a core; peak ${peakMb.toFixed(0)} MB`,
  );
}

await run("bench-links", async () => {
  const flags = readFlags(HELP, {
    nodes: { type: "string", default: "500" },
    searches: { type: "string", default: "9" },
    seconds: { type: "string", default: "30" },
  });
  const [nodes, searches, seconds] = [
    wholeNumber("--nodes", flags.nodes, 1),
    wholeNumber("--searches", flags.searches, 1),
    wholeNumber("--seconds", flags.seconds, 1),
  ];
  const [cluster, mocks]: [MixedCluster, Uplinks[]] = [new MixedCluster(), []];
  try {
    for (const name of FULL_NODES) {
      cluster.append(name, "web/access.log", LINE);
      await cluster.addFull(name, ["web"]);
    }
    const seed = (await cluster.members())?.a;
    assert(seed !== undefined, "the first node is a member");
    await measure(cluster, "no restricted node", searches, seconds);
    while (mocks.length < nodes) mocks.push(await startMock(cluster, `edge-${mocks.length}`, seed));
    await cluster.members(
      (all) => Object.values(all).filter(({ gateways }) => gateways?.length === FULL_NODES.length).length === nodes,
    );
    await measure(cluster, `${nodes} restricted nodes`, searches, seconds);
  } finally {
    for (const mock of mocks) mock.stop();
    await cluster.processes.close();
  }
});
